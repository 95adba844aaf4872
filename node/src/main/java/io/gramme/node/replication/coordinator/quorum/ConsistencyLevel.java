package io.gramme.node.replication.coordinator.quorum;

import io.gramme.ring.ReplicaSet;

/**
 * The quorum that a request must reach: R and PR for a read, W and PW for a write.
 *
 * @param count responses or acknowledgements from distinct nodes and slots; at least 1
 * @param owners how many of them must come from owners
 * @param sloppy whether fallbacks may replace unreachable owners
 * @param majority whether {@code count} stands for a majority of the replica set, and so depends on its size
 */
public record ConsistencyLevel(int count, int owners, boolean sloppy, boolean majority) {
    /** A level with a fixed count. */
    public ConsistencyLevel(int count, int owners, boolean sloppy) {
        this(count, owners, sloppy, false);
    }

    /**
     * Returns the level for a replica set that may have another size than the one for which it was resolved: a target
     * replica set, or that of a newer ring. Allocates nothing if the level is unchanged.
     */
    public ConsistencyLevel in(ReplicaSet replicas) {
        if (!majority) {
            return this;
        }
        int ownersThere = Math.min(owners, replicas.size());
        int countThere = Math.max(replicas.size() / 2 + 1, ownersThere);
        return countThere == count && ownersThere == owners
                ? this
                : new ConsistencyLevel(countThere, ownersThere, sloppy, true);
    }
}
