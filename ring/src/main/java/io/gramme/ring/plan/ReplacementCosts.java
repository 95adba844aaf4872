package io.gramme.ring.plan;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Tracks the cheapest exchange for each pair of nodes: the partition in which {@code to} can replace {@code from} at
 * the lowest cost. The table is updated as replica sets change. With 64 nodes it has 4096 entries, regardless of the
 * number of partitions.
 */
final class ReplacementCosts {
    /** No partition allows the exchange. */
    static final long NONE = Long.MAX_VALUE / 4;

    private final PlacementTask task;
    private final int nodeCount;
    private final int[][] replicaSets;
    private final BitSet[] partitionsOf;
    private final long[] cost;
    private final int[] partition;

    /** Takes ownership of the replica sets, which afterwards change only through {@link #apply}. */
    ReplacementCosts(PlacementTask task, int[][] replicaSets) {
        this.task = task;
        this.nodeCount = task.nodeCount();
        this.replicaSets = replicaSets;
        this.partitionsOf = new BitSet[nodeCount];
        Arrays.setAll(partitionsOf, node -> new BitSet(replicaSets.length));
        this.cost = new long[nodeCount * nodeCount];
        this.partition = new int[nodeCount * nodeCount];
        Arrays.fill(cost, NONE);
        Arrays.fill(partition, -1);
        for (int p = 0; p < replicaSets.length; p++) {
            for (int node : replicaSets[p]) {
                partitionsOf[node].set(p);
            }
            updateCosts(p);
        }
    }

    /** The cost of the cheapest exchange, or {@link #NONE}. */
    long cost(int from, int to) {
        return cost[from * nodeCount + to];
    }

    /** The partition of the cheapest exchange, or -1. */
    int partition(int from, int to) {
        return partition[from * nodeCount + to];
    }

    int load(int node) {
        return partitionsOf[node].cardinality();
    }

    /** Applies exchanges, each given as {partition, from, to}. Together, they must leave all replica sets valid. */
    void apply(int[][] steps) {
        for (int[] step : steps) {
            int[] replicaSet = replicaSets[step[0]];
            replicaSet[slotOf(replicaSet, step[1])] = step[2];
        }
        for (int[] step : steps) {
            checkReplicaSet(step[0]);
            partitionsOf[step[1]].clear(step[0]);
            partitionsOf[step[2]].set(step[0]);
        }
        for (int[] step : steps) {
            for (int node : replicaSets[step[0]]) {
                partitionsOf[node].set(step[0]);
            }
        }
        for (int[] step : steps) {
            updateCosts(step[0]);
        }
        for (int[] step : steps) {
            searchAgain(step[0], step[1]);
            for (int node : replicaSets[step[0]]) {
                searchAgain(step[0], node);
            }
        }
    }

    private static int slotOf(int[] replicaSet, int node) {
        for (int slot = 0; slot < replicaSet.length; slot++) {
            if (replicaSet[slot] == node) {
                return slot;
            }
        }
        throw new IllegalStateException("node " + node + " is not in replica set " + Arrays.toString(replicaSet));
    }

    private void checkReplicaSet(int p) {
        int[] replicaSet = replicaSets[p];
        boolean distinct = Arrays.stream(replicaSet).distinct().count() == replicaSet.length;
        if (!distinct || task.zonesIn(replicaSet, replicaSet.length) < task.requiredZones()) {
            throw new IllegalStateException("an exchange path produced an invalid replica set for partition " + p + ": "
                    + Arrays.toString(replicaSet));
        }
    }

    /** Records each exchange in this partition that is cheaper than the best known one. */
    private void updateCosts(int p) {
        for (int from : replicaSets[p]) {
            for (int to = 0; to < nodeCount; to++) {
                int entry = from * nodeCount + to;
                if (from == to || partitionsOf[to].get(p)) {
                    continue;
                }
                long candidateCost = task.cost(p, to) - task.cost(p, from);
                if (candidateCost < cost[entry] && task.isExchangeable(replicaSets[p], from, to)) {
                    cost[entry] = candidateCost;
                    partition[entry] = p;
                }
            }
        }
    }

    /** Searches again for each of the node's exchanges in {@code p} that is no longer allowed. */
    private void searchAgain(int p, int from) {
        for (int to = 0; to < nodeCount; to++) {
            int entry = from * nodeCount + to;
            if (partition[entry] == p && !stillAllowed(p, from, to)) {
                search(from, to);
            }
        }
    }

    private boolean stillAllowed(int p, int from, int to) {
        return partitionsOf[from].get(p) && !partitionsOf[to].get(p) && task.isExchangeable(replicaSets[p], from, to);
    }

    private void search(int from, int to) {
        int entry = from * nodeCount + to;
        long previousCost = cost[entry];
        cost[entry] = NONE;
        partition[entry] = -1;
        BitSet candidates = partitionsOf[from];
        for (int p = candidates.nextSetBit(0); p >= 0; p = candidates.nextSetBit(p + 1)) {
            if (partitionsOf[to].get(p)) {
                continue;
            }
            long candidateCost = task.cost(p, to) - task.cost(p, from);
            if (candidateCost < cost[entry] && task.isExchangeable(replicaSets[p], from, to)) {
                cost[entry] = candidateCost;
                partition[entry] = p;
                if (candidateCost <= previousCost) {
                    return;
                }
            }
        }
    }
}
