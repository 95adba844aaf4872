package io.gramme.ring;

import java.util.Arrays;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The replica set of every partition. Tables of consecutive epochs share unchanged replica sets, so each ring version
 * needs about Q references on the heap.
 */
public final class OwnerTable {
    private final ReplicaSet[] rows;

    private OwnerTable(ReplicaSet[] rows) {
        this.rows = rows;
    }

    /** Builds a table for the given number of partitions. */
    public static OwnerTable of(int partitions, IntFunction<ReplicaSet> rowOf) {
        ReplicaSet[] rows = new ReplicaSet[partitions];
        Arrays.setAll(rows, rowOf);
        return new OwnerTable(rows);
    }

    /** A table in which every replica set is empty. */
    public static OwnerTable empty(int partitions) {
        return of(partitions, partition -> ReplicaSet.EMPTY);
    }

    public int partitions() {
        return rows.length;
    }

    /** The owners of a partition. Allocates nothing. */
    public ReplicaSet row(int partition) {
        return rows[partition];
    }

    /** A copy with the replica sets of some partitions replaced. */
    public OwnerTable with(Map<Integer, ReplicaSet> changed) {
        ReplicaSet[] copy = rows.clone();
        changed.forEach((partition, row) -> copy[partition] = row);
        return new OwnerTable(copy);
    }

    /** The number of partitions that each node owns, as an array of length {@code indices}. */
    public int[] loads(int indices) {
        int[] loads = new int[indices];
        for (ReplicaSet row : rows) {
            for (int slot = 0; slot < row.size(); slot++) {
                loads[row.owner(slot)]++;
            }
        }
        return loads;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OwnerTable table && Arrays.equals(rows, table.rows);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(rows);
    }

    @Override
    public String toString() {
        return Arrays.toString(rows);
    }
}
