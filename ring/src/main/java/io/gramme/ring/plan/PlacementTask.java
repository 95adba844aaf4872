package io.gramme.ring.plan;

import java.util.Arrays;

/**
 * A placement problem, with nodes and zones numbered densely.
 *
 * @param partitions the number of partitions
 * @param replicas the owners per replica set, at most the number of nodes
 * @param requiredZones the distinct zones required per replica set, at most the width and the number of zones
 * @param weights the weight of each node
 * @param zoneOf the zone of each node, 0..zoneCount-1
 * @param existingCopies the data that each node already holds, as {@code [partition][node]}
 * @param seed breaks ties
 */
record PlacementTask(
        int partitions,
        int replicas,
        int requiredZones,
        int[] weights,
        int[] zoneOf,
        ExistingCopy[][] existingCopies,
        long seed) {
    /** The data of a partition that a node holds before the plan. */
    enum ExistingCopy {
        /** All of it: the node is in the current replica set. */
        CURRENT,
        /** Possibly some of it: the node is in the target replica set of a move in progress. */
        TARGET,
        /** None of it. */
        NOTHING
    }

    int nodeCount() {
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
        long transferCost = (long) partitions * replicas + 1;
        return switch (existingCopies[partition][node]) {
            case CURRENT -> 0;
            case TARGET -> transferCost - 1;
            case NOTHING -> transferCost;
        };
    }

    /** The number of distinct zones among the first {@code size} nodes of a replica set. */
    int zonesIn(int[] replicaSet, int size) {
        int zonesSeen = 0;
        for (int i = 0; i < size; i++) {
            zonesSeen += isFirstInZone(replicaSet, i) ? 1 : 0;
        }
        return zonesSeen;
    }

    private boolean isFirstInZone(int[] replicaSet, int slot) {
        for (int i = 0; i < slot; i++) {
            if (zoneOf[replicaSet[i]] == zoneOf[replicaSet[slot]]) {
                return false;
            }
        }
        return true;
    }

    /** Whether a full replica set stays valid if {@code in}, which is not in it, replaces {@code out}. */
    boolean isExchangeable(int[] replicaSet, int out, int in) {
        if (zoneOf[out] == zoneOf[in]) {
            return true;
        }
        int zonesSeen = 0;
        boolean hasIncomingZone = false;
        for (int i = 0; i < replicaSet.length; i++) {
            int node = replicaSet[i];
            if (node == out) {
                continue;
            }
            hasIncomingZone |= zoneOf[node] == zoneOf[in];
            zonesSeen += isFirstInZoneWithout(replicaSet, i, out) ? 1 : 0;
        }
        return zonesSeen + (hasIncomingZone ? 0 : 1) >= requiredZones;
    }

    private boolean isFirstInZoneWithout(int[] replicaSet, int slot, int out) {
        for (int i = 0; i < slot; i++) {
            if (replicaSet[i] != out && zoneOf[replicaSet[i]] == zoneOf[replicaSet[slot]]) {
                return false;
            }
        }
        return true;
    }
}
