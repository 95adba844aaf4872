package io.gramme.node.replication.repair;

import org.jspecify.annotations.Nullable;

/**
 * The result of an exchange.
 *
 * @param pulled keys whose records changed on this node
 * @param pushed keys whose records changed on the peer
 * @param bytes the size of all messages in both directions, including records
 * @param complete whether all differences were examined; {@code false} after a failure, if there were too many for one
 *     exchange, or if the peer was busy with another owner
 * @param treeSuspect whether leaves differed twice although their keys did not, so that a Merkle tree may be wrong
 * @param failure a short reason, or {@code null}
 */
public record ExchangeResult(
        long pulled,
        long pushed,
        long bytes,
        boolean complete,
        boolean treeSuspect,
        @Nullable String failure) {
    static ExchangeResult failed(String reason) {
        return new ExchangeResult(0, 0, 0, false, false, reason);
    }

    /** The peer is comparing the partition with another owner. Nothing was done, and this is not a failure. */
    static ExchangeResult postponed(long bytes) {
        return new ExchangeResult(0, 0, bytes, false, false, null);
    }

    /** Whether the exchange was deferred without moving anything. */
    boolean isPostponed() {
        return !complete && failure == null && repaired() == 0;
    }

    /** Whether the exchange completed without finding a difference. */
    public boolean isEqual() {
        return complete && pulled == 0 && pushed == 0;
    }

    /** Keys whose records changed on either side. */
    public long repaired() {
        return pulled + pushed;
    }
}
