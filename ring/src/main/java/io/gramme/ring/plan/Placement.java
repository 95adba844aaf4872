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
 * one vertex per node. The arc from a to b is the cheapest partition in which b can replace a ({@link Exchanges}).
 *
 * <p>The algorithm starts with the cheapest replica sets, ignoring balance ({@link InitialPlacement}). It then moves one unit
 * at a time along a cheapest path from a node above its share to a node below it. Successive cheapest paths never
 * create a negative cycle, so the result is optimal. A cheapest path with the fewest arcs keeps every replica set valid
 * (the exchange argument of weighted matroid intersection); the code still checks this.
 *
 * <p>An extra slack vertex models the rounding: at no cost, a node below its upper bound may keep a unit, and a node
 * above its lower bound may give one up.
 *
 * <p>Each path takes a few scans that are quadratic in the number of nodes. Two alternatives were rejected: a flow over
 * explicit (partition, zone) vertices has a hundred times as many arcs, and local search over swaps has no bound.
 */
public final class Placement {
    private static final long ARC = 1;
    /** One unit of cost outweighs any number of arcs, so path length only breaks ties. */
    private static final long UNIT = 1 << 14;

    private final int nodes;
    private final int slack;
    private final int[] low;
    private final int[] high;
    private final int[] loads;
    private final Exchanges exchanges;
    private final long[] distance;
    private final int[] previous;
    private long lastCost;

    private Placement(PlacementTask task, double[] shares, int[][] rows) {
        this.nodes = task.nodes();
        this.slack = nodes;
        this.low = Arrays.stream(shares)
                .mapToInt(share -> (int) Math.floor(share + 1e-6))
                .toArray();
        this.high = Arrays.stream(shares)
                .mapToInt(share -> (int) Math.ceil(share - 1e-6))
                .toArray();
        this.exchanges = new Exchanges(task, rows);
        this.loads = new int[nodes];
        Arrays.setAll(loads, exchanges::load);
        this.distance = new long[nodes + 1];
        this.previous = new int[nodes + 1];
    }

    /** Returns the owners as {@code [partition][slot]}, with the slots in no particular order. */
    static int[][] find(PlacementTask task, double[] shares) {
        int[][] rows = InitialPlacement.of(task, shares);
        Placement placement = new Placement(task, shares, rows);
        while (placement.unbalanced()) {
            placement.moveOne();
            placement.repeatDirectly();
        }
        return rows;
    }

    /**
     * Applies direct exchanges without a search. Path costs never decrease, so a single exchange that costs as much as
     * the last path is also a cheapest path. Most moves of a join or leave are of this kind. Pairs take turns, so that
     * each joining node receives partitions from many nodes.
     */
    private void repeatDirectly() {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (int pair = 0; pair < nodes * nodes; pair++) {
                int from = pair / nodes;
                int to = pair % nodes;
                if (loads[from] > high[from] && loads[to] < low[to] && exchanges.cost(from, to) == lastCost) {
                    exchanges.apply(new int[][] {{exchanges.partition(from, to), from, to}});
                    loads[from]--;
                    loads[to]++;
                    moved = true;
                }
            }
        }
    }

    private boolean unbalanced() {
        for (int node = 0; node < nodes; node++) {
            if (loads[node] > high[node] || loads[node] < low[node]) {
                return true;
            }
        }
        return false;
    }

    /** The excess over upper bounds minus the deficit to lower bounds: the units that the slack must absorb. */
    private int slackDemand() {
        int demand = 0;
        for (int node = 0; node < nodes; node++) {
            demand += Math.max(0, loads[node] - high[node]) - Math.max(0, low[node] - loads[node]);
        }
        return demand;
    }

    private void moveOne() {
        int demand = slackDemand();
        Arrays.fill(distance, Exchanges.NONE);
        Arrays.fill(previous, -1);
        for (int node = 0; node < nodes; node++) {
            if (loads[node] > high[node]) {
                distance[node] = 0;
            }
        }
        if (demand < 0) {
            distance[slack] = 0;
        }
        relax();
        int end = demand > 0 ? slack : -1;
        for (int node = 0; node < nodes; node++) {
            if (loads[node] < low[node] && (end < 0 || distance[node] < distance[end])) {
                end = node;
            }
        }
        if (end < 0 || distance[end] >= Exchanges.NONE) {
            throw new IllegalStateException("no path balances loads " + Arrays.toString(loads) + " within "
                    + Arrays.toString(low) + ".." + Arrays.toString(high));
        }
        walk(end);
    }

    /** Queue-based Bellman-Ford. Arcs may be negative, but cycles never are. */
    private void relax() {
        Deque<Integer> queue = new ArrayDeque<>();
        boolean[] queued = new boolean[nodes + 1];
        for (int v = 0; v <= nodes; v++) {
            if (distance[v] == 0) {
                queue.add(v);
                queued[v] = true;
            }
        }
        int turns = 0;
        while (!queue.isEmpty()) {
            // Without a negative cycle, no vertex is dequeued more often than there are vertices.
            if (turns++ > distance.length * distance.length) {
                throw new IllegalStateException(
                        "a negative cycle among the exchanges, loads " + Arrays.toString(loads));
            }
            int from = queue.remove();
            queued[from] = false;
            for (int to = 0; to <= nodes; to++) {
                long arc = arc(from, to);
                if (arc < Exchanges.NONE && distance[from] + arc < distance[to]) {
                    distance[to] = distance[from] + arc;
                    previous[to] = from;
                    if (!queued[to]) {
                        queued[to] = true;
                        queue.add(to);
                    }
                }
            }
        }
    }

    private long arc(int from, int to) {
        if (from == to) {
            return Exchanges.NONE;
        }
        if (to == slack) {
            return loads[from] < high[from] ? ARC : Exchanges.NONE;
        }
        if (from == slack) {
            return loads[to] > low[to] ? ARC : Exchanges.NONE;
        }
        long cost = exchanges.cost(from, to);
        return cost >= Exchanges.NONE ? Exchanges.NONE : cost * UNIT + ARC;
    }

    private void walk(int end) {
        List<int[]> steps = new ArrayList<>();
        lastCost = Math.floorDiv(distance[end], UNIT);
        for (int to = end; previous[to] >= 0; to = previous[to]) {
            int from = previous[to];
            if (from != slack && to != slack) {
                steps.add(new int[] {exchanges.partition(from, to), from, to});
            }
        }
        exchanges.apply(steps.toArray(int[][]::new));
        Arrays.setAll(loads, exchanges::load);
    }
}
