package io.gramme.ring.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The planner's rules by brute force: every possible replica set, every subset of nodes, every combination of replica
 * sets. For up to eight nodes; nodes are bits.
 */
final class NaiveRules {
    private final PlacementTask task;
    private final List<Integer> replicaSets = new ArrayList<>();
    /** For every set of nodes: the maximum number of them in one replica set. */
    private final int[] ranks;

    private final double[] shares;

    NaiveRules(PlacementTask task) {
        this.task = task;
        for (int candidate = 0; candidate < 1 << task.nodeCount(); candidate++) {
            if (Integer.bitCount(candidate) == task.replicas() && zones(candidate) >= task.requiredZones()) {
                replicaSets.add(candidate);
            }
        }
        this.ranks = new int[1 << task.nodeCount()];
        for (int set = 0; set < ranks.length; set++) {
            for (int replicaSet : replicaSets) {
                ranks[set] = Math.max(ranks[set], Integer.bitCount(replicaSet & set));
            }
        }
        this.shares = fairShares();
    }

    /** Every set of nodes that is a valid replica set. */
    List<Integer> replicaSets() {
        return replicaSets;
    }

    double[] shares() {
        return shares;
    }

    int minLoad(int node) {
        return (int) Math.floor(shares[node] + 1e-6);
    }

    int maxLoad(int node) {
        return (int) Math.ceil(shares[node] - 1e-6);
    }

    int zones(int replicaSet) {
        int seen = 0;
        for (int node = 0; node < task.nodeCount(); node++) {
            seen |= (replicaSet >> node & 1) << task.zoneOf()[node];
        }
        return Integer.bitCount(seen);
    }

    /**
     * Loads rise in proportion to weight. A subset of nodes can take at most Q times the maximum number of its nodes in
     * one replica set. The first subset to reach this limit stops, and the others continue.
     */
    private double[] fairShares() {
        double[] fixed = new double[task.nodeCount()];
        int saturated = 0;
        int all = (1 << task.nodeCount()) - 1;
        while (saturated != all) {
            double level = Double.MAX_VALUE;
            for (int set = 1; set <= all; set++) {
                level = Math.min(level, levelOf(set, saturated, fixed));
            }
            int newlySaturated = 0;
            for (int set = 1; set <= all; set++) {
                newlySaturated |= levelOf(set, saturated, fixed) <= level * (1 + 1e-12) ? set : 0;
            }
            for (int node = 0; node < task.nodeCount(); node++) {
                if ((newlySaturated & ~saturated & 1 << node) != 0) {
                    fixed[node] = level * task.weights()[node];
                }
            }
            saturated |= newlySaturated;
        }
        return fixed;
    }

    private double levelOf(int set, int saturated, double[] fixed) {
        double capacity = (double) task.partitions() * ranks[set];
        double weight = 0;
        for (int node = 0; node < task.nodeCount(); node++) {
            if ((set >> node & 1) != 0) {
                capacity -= (saturated >> node & 1) != 0 ? fixed[node] : 0;
                weight += (saturated >> node & 1) != 0 ? 0 : task.weights()[node];
            }
        }
        return weight == 0 ? Double.MAX_VALUE : capacity / weight;
    }

    /** The fewest copies any table within the rules and bounds needs: all tables, by the loads they lead to. */
    int minMoves(int[] currentReplicaSets) {
        Map<List<Integer>, Integer> movesByLoads = new HashMap<>();
        movesByLoads.put(Collections.nCopies(task.nodeCount(), 0), 0);
        for (int current : currentReplicaSets) {
            Map<List<Integer>, Integer> next = new HashMap<>();
            movesByLoads.forEach((loads, moves) -> {
                for (int replicaSet : replicaSets) {
                    extend(loads, replicaSet)
                            .ifPresent(
                                    to -> next.merge(to, moves + Integer.bitCount(replicaSet & ~current), Math::min));
                }
            });
            movesByLoads = next;
        }
        int fewest = Integer.MAX_VALUE;
        for (Map.Entry<List<Integer>, Integer> end : movesByLoads.entrySet()) {
            boolean belowMinimum = false;
            for (int node = 0; node < task.nodeCount(); node++) {
                belowMinimum |= end.getKey().get(node) < minLoad(node);
            }
            fewest = belowMinimum ? fewest : Math.min(fewest, end.getValue());
        }
        return fewest;
    }

    private Optional<List<Integer>> extend(List<Integer> loads, int replicaSet) {
        List<Integer> extended = new ArrayList<>(loads);
        for (int node = 0; node < task.nodeCount(); node++) {
            int load = loads.get(node) + (replicaSet >> node & 1);
            if (load > maxLoad(node)) {
                return Optional.empty();
            }
            extended.set(node, load);
        }
        return Optional.of(extended);
    }
}
