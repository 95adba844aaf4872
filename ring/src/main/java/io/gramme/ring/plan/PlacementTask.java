package io.gramme.ring.plan;

import java.util.Arrays;

/**
 * A placement problem, with nodes and zones numbered densely.
 *
 * @param partitions the number of partitions
 * @param width the owners per replica set, at most the number of nodes
 * @param zones the distinct zones required per replica set, at most the width and the number of zones
 * @param weights the weight of each node
 * @param zoneOf the zone of each node, 0..zoneCount-1
 * @param before the data that each node already holds, as {@code [partition][node]}
 * @param seed breaks ties
 */
record PlacementTask(int partitions, int width, int zones, int[] weights, int[] zoneOf, Holding[][] before, long seed) {
    /** The data of a partition that a node holds before the plan. */
    enum Holding {
        /** All of it: the node is in the current replica set. */
        CURRENT,
        /** Possibly some of it: the node is in the target replica set of a move in progress. */
        TARGET,
        /** None of it. */
        NOTHING
    }

    int nodes() {
        return weights.length;
    }

    int zoneCount() {
        return Arrays.stream(zoneOf).max().orElse(-1) + 1;
    }

    /**
     * The cost of assigning a partition to a node. The number of transfers dominates. A transfer that has already begun
     * is cheaper by one, and one transfer outweighs all such discounts in a table.
     */
    long cost(int partition, int node) {
        long copy = (long) partitions * width + 1;
        return switch (before[partition][node]) {
            case CURRENT -> 0;
            case TARGET -> copy - 1;
            case NOTHING -> copy;
        };
    }

    /** The number of distinct zones among the first {@code size} nodes of a replica set. */
    int zonesIn(int[] row, int size) {
        int zonesSeen = 0;
        for (int i = 0; i < size; i++) {
            zonesSeen += firstOfItsZone(row, i) ? 1 : 0;
        }
        return zonesSeen;
    }

    private boolean firstOfItsZone(int[] row, int slot) {
        for (int i = 0; i < slot; i++) {
            if (zoneOf[row[i]] == zoneOf[row[slot]]) {
                return false;
            }
        }
        return true;
    }

    /** Whether a full replica set stays valid if {@code in}, which is not in it, replaces {@code out}. */
    boolean exchangeable(int[] row, int out, int in) {
        if (zoneOf[out] == zoneOf[in]) {
            return true;
        }
        int zonesSeen = 0;
        boolean zoneOfInSeen = false;
        for (int i = 0; i < row.length; i++) {
            int node = row[i];
            if (node == out) {
                continue;
            }
            zoneOfInSeen |= zoneOf[node] == zoneOf[in];
            zonesSeen += firstOfItsZoneWithout(row, i, out) ? 1 : 0;
        }
        return zonesSeen + (zoneOfInSeen ? 0 : 1) >= zones;
    }

    private boolean firstOfItsZoneWithout(int[] row, int slot, int out) {
        for (int i = 0; i < slot; i++) {
            if (row[i] != out && zoneOf[row[i]] == zoneOf[row[slot]]) {
                return false;
            }
        }
        return true;
    }
}
