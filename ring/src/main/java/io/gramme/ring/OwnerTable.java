package io.gramme.ring;

import java.util.Arrays;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The replica set of every partition. Tables of consecutive epochs share unchanged replica sets, so each ring version
 * needs about Q references on the heap.
 */
public final class OwnerTable {
    private final ReplicaSet[] replicaSets;

    private OwnerTable(ReplicaSet[] replicaSets) {
        this.replicaSets = replicaSets;
    }

    /** Builds a table for the given number of partitions. */
    public static OwnerTable of(int partitions, IntFunction<ReplicaSet> replicaSetOf) {
        ReplicaSet[] replicaSets = new ReplicaSet[partitions];
        Arrays.setAll(replicaSets, replicaSetOf);
        return new OwnerTable(replicaSets);
    }

    /** A table in which every replica set is empty. */
    public static OwnerTable empty(int partitions) {
        return of(partitions, partition -> ReplicaSet.EMPTY);
    }

    public int partitionCount() {
        return replicaSets.length;
    }

    /** The owners of a partition. Allocates nothing. */
    public ReplicaSet replicaSet(int partition) {
        return replicaSets[partition];
    }

    /** A copy with the replica sets of some partitions replaced. */
    public OwnerTable with(Map<Integer, ReplicaSet> changed) {
        ReplicaSet[] copy = replicaSets.clone();
        changed.forEach((partition, replicaSet) -> copy[partition] = replicaSet);
        return new OwnerTable(copy);
    }

    /** The number of partitions that each node owns, as an array of length {@code indices}. */
    public int[] loads(int indices) {
        int[] loads = new int[indices];
        for (ReplicaSet replicaSet : replicaSets) {
            for (int slot = 0; slot < replicaSet.size(); slot++) {
                loads[replicaSet.owner(slot)]++;
            }
        }
        return loads;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OwnerTable table && Arrays.equals(replicaSets, table.replicaSets);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(replicaSets);
    }

    @Override
    public String toString() {
        return Arrays.toString(replicaSets);
    }
}
