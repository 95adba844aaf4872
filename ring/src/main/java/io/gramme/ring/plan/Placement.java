package io.gramme.ring.plan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Computes the replica sets. Among all valid tables in which each node's load is its fair share rounded up or down, it
 * finds one with minimum cost.
 *
 * <p>As in Garage, this is a minimum-cost flow from partitions through (partition, zone) pairs to nodes. A partition's
 * valid replica sets are the bases of a matroid, so the table itself can represent the flow, and single exchanges can
 * represent the residual graph. A unit that arrives at a node may leave it in any partition, so the graph shrinks to
 * one vertex per node. The arc from a to b is the cheapest partition in which b can replace a ({@link
 * ReplacementCosts}).
 *
 * <p>The algorithm starts with the cheapest replica sets, ignoring balance ({@link InitialPlacement}). It then moves
 * one unit at a time along a cheapest path from a node above its share to a node below it. Successive cheapest paths
 * never create a negative cycle, so the result is optimal. A cheapest path with the fewest arcs keeps every replica set
 * valid (the exchange argument of weighted matroid intersection); the code still checks this.
 *
 * <p>An extra slack vertex models the rounding: at no cost, a node below its upper bound may keep a unit, and a node
 * above its lower bound may give one up.
 *
 * <p>Each path takes a few scans that are quadratic in the number of nodes. Two alternatives were rejected: a flow over
 * explicit (partition, zone) vertices has a hundred times as many arcs, and local search over swaps has no bound.
 */
public final class Placement {
    private static final long ARC_WEIGHT = 1;
    /** One unit of cost outweighs any number of arcs, so path length only breaks ties. */
    private static final long COST_WEIGHT = 1 << 14;

    private final int nodeCount;
    private final int slackVertex;
    private final int[] minLoad;
    private final int[] maxLoad;
    private final int[] loads;
    private final ReplacementCosts costs;
    private final long[] distance;
    private final int[] previous;
    private long lastCost;

    private Placement(PlacementTask task, double[] shares, int[][] replicaSets) {
        this.nodeCount = task.nodeCount();
        this.slackVertex = nodeCount;
        this.minLoad = Arrays.stream(shares)
                .mapToInt(share -> (int) Math.floor(share + 1e-6))
                .toArray();
        this.maxLoad = Arrays.stream(shares)
                .mapToInt(share -> (int) Math.ceil(share - 1e-6))
                .toArray();
        this.costs = new ReplacementCosts(task, replicaSets);
        this.loads = new int[nodeCount];
        Arrays.setAll(loads, costs::load);
        this.distance = new long[nodeCount + 1];
        this.previous = new int[nodeCount + 1];
    }

    /** Returns the owners as {@code [partition][slot]}, with the slots in no particular order. */
    static int[][] find(PlacementTask task, double[] shares) {
        int[][] replicaSets = InitialPlacement.of(task, shares);
        Placement placement = new Placement(task, shares, replicaSets);
        while (placement.isUnbalanced()) {
            placement.moveAlongCheapestPath();
            placement.applyDirectExchanges();
        }
        return replicaSets;
    }

    /**
     * Applies direct exchanges without a search. Path costs never decrease, so a single exchange that costs as much as
     * the last path is also a cheapest path. Most moves of a join or leave are of this kind. Pairs take turns, so that
     * each joining node receives partitions from many nodes.
     */
    private void applyDirectExchanges() {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (int pair = 0; pair < nodeCount * nodeCount; pair++) {
                int from = pair / nodeCount;
                int to = pair % nodeCount;
                if (loads[from] > maxLoad[from] && loads[to] < minLoad[to] && costs.cost(from, to) == lastCost) {
                    costs.apply(new int[][] {{costs.partition(from, to), from, to}});
                    loads[from]--;
                    loads[to]++;
                    moved = true;
                }
            }
        }
    }

    private boolean isUnbalanced() {
        for (int node = 0; node < nodeCount; node++) {
            if (loads[node] > maxLoad[node] || loads[node] < minLoad[node]) {
                return true;
            }
        }
        return false;
    }

    /** The excess over upper bounds minus the deficit to lower bounds: the units that the slack must absorb. */
    private int slackDemand() {
        int demand = 0;
        for (int node = 0; node < nodeCount; node++) {
            demand += Math.max(0, loads[node] - maxLoad[node]) - Math.max(0, minLoad[node] - loads[node]);
        }
        return demand;
    }

    private void moveAlongCheapestPath() {
        int demand = slackDemand();
        Arrays.fill(distance, ReplacementCosts.NONE);
        Arrays.fill(previous, -1);
        for (int node = 0; node < nodeCount; node++) {
            if (loads[node] > maxLoad[node]) {
                distance[node] = 0;
            }
        }
        if (demand < 0) {
            distance[slackVertex] = 0;
        }
        relax();
        int end = demand > 0 ? slackVertex : -1;
        for (int node = 0; node < nodeCount; node++) {
            if (loads[node] < minLoad[node] && (end < 0 || distance[node] < distance[end])) {
                end = node;
            }
        }
        if (end < 0 || distance[end] >= ReplacementCosts.NONE) {
            throw new IllegalStateException("no path balances loads " + Arrays.toString(loads) + " within "
                    + Arrays.toString(minLoad) + ".." + Arrays.toString(maxLoad));
        }
        applyPath(end);
    }

    /** Queue-based Bellman-Ford. Arcs may be negative, but cycles never are. */
    private void relax() {
        Deque<Integer> queue = new ArrayDeque<>();
        boolean[] queued = new boolean[nodeCount + 1];
        for (int v = 0; v <= nodeCount; v++) {
            if (distance[v] == 0) {
                queue.add(v);
                queued[v] = true;
            }
        }
        int dequeued = 0;
        while (!queue.isEmpty()) {
            // Without a negative cycle, no vertex is dequeued more often than there are vertices.
            if (dequeued++ > distance.length * distance.length) {
                throw new IllegalStateException(
                        "a negative cycle among the exchanges, loads " + Arrays.toString(loads));
            }
            int from = queue.remove();
            queued[from] = false;
            for (int to = 0; to <= nodeCount; to++) {
                long weight = arcWeight(from, to);
                if (weight < ReplacementCosts.NONE && distance[from] + weight < distance[to]) {
                    distance[to] = distance[from] + weight;
                    previous[to] = from;
                    if (!queued[to]) {
                        queued[to] = true;
                        queue.add(to);
                    }
                }
            }
        }
    }

    private long arcWeight(int from, int to) {
        if (from == to) {
            return ReplacementCosts.NONE;
        }
        if (to == slackVertex) {
            return loads[from] < maxLoad[from] ? ARC_WEIGHT : ReplacementCosts.NONE;
        }
        if (from == slackVertex) {
            return loads[to] > minLoad[to] ? ARC_WEIGHT : ReplacementCosts.NONE;
        }
        long cost = costs.cost(from, to);
        return cost >= ReplacementCosts.NONE ? ReplacementCosts.NONE : cost * COST_WEIGHT + ARC_WEIGHT;
    }

    private void applyPath(int end) {
        List<int[]> steps = new ArrayList<>();
        lastCost = Math.floorDiv(distance[end], COST_WEIGHT);
        for (int to = end; previous[to] >= 0; to = previous[to]) {
            int from = previous[to];
            if (from != slackVertex && to != slackVertex) {
                steps.add(new int[] {costs.partition(from, to), from, to});
            }
        }
        costs.apply(steps.toArray(int[][]::new));
        Arrays.setAll(loads, costs::load);
    }
}
