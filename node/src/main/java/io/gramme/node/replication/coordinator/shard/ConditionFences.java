package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.store.causality.HybridClock;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * An owner's promises to the coordinators of conditional writes, as in the first phase of Paxos. Pure; one per shard.
 *
 * <p>A coordinator reads a majority of the owners with a ballot, which becomes the write's timestamp. Each of them then
 * refuses to count another coordinator's write with a lower ballot. Of two coordinators that check the same condition,
 * one therefore sees the other's write, or the other misses its majority and has the earlier timestamp. The writes of
 * one coordinator need no fence between them, because it checks each against its own copy.
 *
 * <p>Promises are kept in memory. One ballot, the floor, stands for those that were evicted or precede the start.
 */
public final class ConditionFences {
    static final int MAX_KEYS = 4_096;

    private final SequencedMap<Key, Promise> promises = new LinkedHashMap<>();
    private final int maxKeys;
    private long floor;

    /** @param otherBallot the highest ballot of any other coordinator */
    private record Promise(NodeId coordinator, long ballot, long otherBallot) {}

    ConditionFences(int maxKeys, long startMillis) {
        this.maxKeys = maxKeys;
        this.floor = HybridClock.of(startMillis);
    }

    /** The ballot that a coordinator's must exceed. */
    public long highestRival(Key key, NodeId coordinator) {
        Promise promise = promises.get(key);
        if (promise == null) {
            return floor;
        }
        return promise.coordinator.equals(coordinator) ? promise.otherBallot : promise.ballot;
    }

    /** Whether a write with this ballot may count on this owner. */
    public boolean admits(Key key, NodeId coordinator, long ballot) {
        return ballot > highestRival(key, coordinator);
    }

    /** Promises a ballot, and returns {@code true}, unless another coordinator has a higher one. */
    boolean promise(Key key, NodeId coordinator, long ballot, long nowMillis) {
        long rival = highestRival(key, coordinator);
        if (ballot <= rival) {
            return false;
        }
        Promise previous = promises.get(key);
        promises.putLast(
                key, new Promise(coordinator, Math.max(ballot, previous == null ? 0 : previous.ballot), rival));
        if (promises.size() > maxKeys) {
            // One key's ballot from a wrong clock must not block all other keys.
            long evicted = promises.pollFirstEntry().getValue().ballot;
            floor = Math.max(floor, Math.min(evicted, HybridClock.of(nowMillis + 1)));
        }
        return true;
    }
}
