package io.gramme.node.replication.repair;

import java.util.OptionalLong;

/**
 * What completed exchanges prove about the pairs of partition and peer that one shard initiates. The other owner cannot
 * observe the end of an exchange, so it leaves the pair out.
 *
 * @param uncompared the pairs without a complete exchange
 * @param oldestStartNanos the earliest start of the other pairs' last complete exchanges
 */
public record Agreement(int pairs, int uncompared, OptionalLong oldestStartNanos) {
    static final Agreement NONE = new Agreement(0, 0, OptionalLong.empty());

    Agreement plus(Agreement other) {
        boolean otherIsOlder = oldestStartNanos.isEmpty()
                || (other.oldestStartNanos.isPresent()
                        && other.oldestStartNanos.getAsLong() - oldestStartNanos.getAsLong() < 0);
        return new Agreement(
                pairs + other.pairs,
                uncompared + other.uncompared,
                otherIsOlder ? other.oldestStartNanos : oldestStartNanos);
    }
}
