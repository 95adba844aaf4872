package io.gramme.node.replication.handoff;

/**
 * The hints that a shard, or a whole node, stores for one target node.
 *
 * @param node the target's node index
 * @param pending the number of hints
 * @param bytes their size; a hint with several targets counts in full for each
 * @param oldestAgeSeconds the age of the oldest hint by this node's wall clock, accurate to a minute
 */
public record HintTarget(int node, long pending, long bytes, long oldestAgeSeconds) {
    /** Returns the combined totals. */
    HintTarget plus(HintTarget other) {
        return new HintTarget(
                node, pending + other.pending, bytes + other.bytes, Math.max(oldestAgeSeconds, other.oldestAgeSeconds));
    }

    HintTarget olderBy(long seconds) {
        return new HintTarget(node, pending, bytes, oldestAgeSeconds + seconds);
    }
}
