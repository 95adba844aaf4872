package io.gramme.node.replication.coordinator.quorum;

import io.gramme.ring.ReplicaSet;

/**
 * The quorum that a request must reach: R and PR for a read, W and PW for a write. Replica sets differ in size while N
 * changes, so a level is applied to each of them with {@link #forReplicaSet}.
 *
 * @param count responses or acknowledgements from distinct nodes and slots; at least 1
 * @param ownersNeeded how many of them must come from owners
 * @param sloppy whether fallbacks may replace unreachable owners
 * @param majority whether {@code count} stands for a majority of the replica set, and so depends on its size
 * @param minimum the count that the request itself demands, which is never lowered; 0 if there is none
 */
public record ConsistencyLevel(int count, int ownersNeeded, boolean sloppy, boolean majority, int minimum) {
    /** A level with a fixed count. */
    public ConsistencyLevel(int count, int owners, boolean sloppy) {
        this(count, owners, sloppy, false, count);
    }

    /** A level that follows the size of the replica set. */
    public ConsistencyLevel(int count, int owners, boolean sloppy, boolean majority) {
        this(count, owners, sloppy, majority, 0);
    }

    /** Returns the level for one replica set. Allocates nothing if the level is unchanged. */
    public ConsistencyLevel forReplicaSet(ReplicaSet replicas) {
        int size = replicas.size();
        int regionOwners = Math.min(ownersNeeded, size);
        int countForSize = majority ? size / 2 + 1 : Math.min(count, size);
        int regionCount = Math.max(countForSize, Math.max(regionOwners, minimum));
        return regionCount == count && regionOwners == ownersNeeded
                ? this
                : new ConsistencyLevel(regionCount, regionOwners, sloppy, majority, minimum);
    }

    /** This level, with at least a majority of a replica set's owners. */
    public ConsistencyLevel withMajorityOf(ReplicaSet replicas) {
        int owners = Math.max(ownersNeeded, replicas.size() / 2 + 1);
        return new ConsistencyLevel(Math.max(count, owners), owners, sloppy, majority, minimum);
    }

    /** This level, with at least one owner among the replicas. */
    public ConsistencyLevel withAnOwner() {
        return new ConsistencyLevel(count, Math.max(1, ownersNeeded), sloppy, majority);
    }
}
