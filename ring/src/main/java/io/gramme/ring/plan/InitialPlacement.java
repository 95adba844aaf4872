package io.gramme.ring.plan;

import io.gramme.ring.NumberHash;
import io.gramme.ring.plan.PlacementTask.ExistingCopy;
import java.util.Arrays;

/**
 * Builds the cheapest valid replica sets, ignoring balance. Each keeps as many current owners as possible, then target
 * owners, and is filled with the nodes that are furthest below their share. The greedy choice is optimal for a matroid,
 * so {@link Placement} starts without a negative cycle.
 */
final class InitialPlacement {
    private final PlacementTask task;
    private final double[] shares;
    private final int[][] replicaSets;
    private final int[] sizes;
    private final int[] loads;

    private InitialPlacement(PlacementTask task, double[] shares) {
        this.task = task;
        this.shares = shares;
        this.replicaSets = new int[task.partitions()][task.replicas()];
        this.sizes = new int[task.partitions()];
        this.loads = new int[task.nodeCount()];
    }

    /** Returns the owners as {@code [partition][slot]}, with the slots in no particular order. */
    static int[][] of(PlacementTask task, double[] shares) {
        InitialPlacement placement = new InitialPlacement(task, shares);
        placement.keep(ExistingCopy.CURRENT);
        placement.keep(ExistingCopy.TARGET);
        for (int p = 0; p < task.partitions(); p++) {
            placement.fill(p);
        }
        return placement.replicaSets;
    }

    private void keep(ExistingCopy existingCopy) {
        for (int p = 0; p < task.partitions(); p++) {
            for (int node = 0; node < task.nodeCount(); node++) {
                if (task.existingCopies()[p][node] == existingCopy && fits(p, node)) {
                    add(p, node);
                }
            }
        }
    }

    private void fill(int partition) {
        while (sizes[partition] < task.replicas()) {
            int best = -1;
            for (int node = 0; node < task.nodeCount(); node++) {
                if (fits(partition, node) && (best < 0 || hasLargerDeficit(partition, node, best))) {
                    best = node;
                }
            }
            if (best < 0) {
                throw new IllegalStateException("no node fits replica set " + Arrays.toString(replicaSets[partition]));
            }
            add(partition, best);
        }
    }

    private boolean hasLargerDeficit(int partition, int node, int other) {
        double deficitDifference =
                (shares[node] - loads[node]) / shares[node] - (shares[other] - loads[other]) / shares[other];
        return deficitDifference != 0 ? deficitDifference > 0 : rank(partition, node) > rank(partition, other);
    }

    private long rank(int partition, int node) {
        return NumberHash.of(task.seed(), partition, node);
    }

    /**
     * Whether the replica set can still be completed with this node: enough slots must remain for the missing zones.
     */
    private boolean fits(int partition, int node) {
        int size = sizes[partition];
        int[] replicaSet = replicaSets[partition];
        if (size == task.replicas()) {
            return false;
        }
        for (int i = 0; i < size; i++) {
            if (replicaSet[i] == node) {
                return false;
            }
        }
        replicaSet[size] = node;
        return size + 1 - task.zonesIn(replicaSet, size + 1) <= task.replicas() - task.requiredZones();
    }

    private void add(int partition, int node) {
        replicaSets[partition][sizes[partition]++] = node;
        loads[node]++;
    }
}
