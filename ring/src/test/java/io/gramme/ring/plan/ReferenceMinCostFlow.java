package io.gramme.ring.plan;

import io.gramme.ring.plan.PlacementTask.ExistingCopy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Computes the fewest moves by a textbook minimum-cost flow over the graph of Garage's report: for each partition a
 * source for its distinct zones (one unit per zone) and one for the rest, then (partition, zone), then nodes with their
 * bounds. It shares only the problem definition with {@link Placement}.
 */
final class ReferenceMinCostFlow {
    /** Outweighs all moves: the units that lift a node to its lower bound must flow. */
    private static final int REWARD = 1_000_000;

    private final List<int[]> arcs = new ArrayList<>();
    private final List<List<Integer>> outgoingArcs = new ArrayList<>();

    private ReferenceMinCostFlow() {}

    /**
     * Copies that the cheapest table with loads in {@code minLoad..maxLoad} needs. Throws when there is no such table.
     */
    static long minMoves(PlacementTask task, int[] minLoad, int[] maxLoad) {
        ReferenceMinCostFlow model = new ReferenceMinCostFlow();
        int source = model.addVertex();
        int sink = model.addVertex();
        int[] nodes = new int[task.nodeCount()];
        Arrays.setAll(nodes, node -> model.addVertex());
        for (int p = 0; p < task.partitions(); p++) {
            model.addPartition(task, p, source, nodes);
        }
        for (int node = 0; node < nodes.length; node++) {
            model.addArc(nodes[node], sink, minLoad[node], -REWARD);
            model.addArc(nodes[node], sink, maxLoad[node] - minLoad[node], 0);
        }
        int units = task.partitions() * task.replicas();
        long cost = model.minCost(source, sink, units)
                + (long) REWARD * Arrays.stream(minLoad).sum();
        if (cost >= REWARD) {
            throw new AssertionError("lower bounds " + Arrays.toString(minLoad) + " cannot be met");
        }
        return cost;
    }

    private void addPartition(PlacementTask task, int p, int source, int[] nodes) {
        int distinct = addVertex();
        int rest = addVertex();
        addArc(source, distinct, task.requiredZones(), 0);
        addArc(source, rest, task.replicas() - task.requiredZones(), 0);
        int[] zones = new int[task.zoneCount()];
        for (int zone = 0; zone < zones.length; zone++) {
            zones[zone] = addVertex();
            addArc(distinct, zones[zone], 1, 0);
            addArc(rest, zones[zone], task.replicas() - task.requiredZones(), 0);
        }
        for (int node = 0; node < nodes.length; node++) {
            int cost = task.existingCopies()[p][node] == ExistingCopy.CURRENT ? 0 : 1;
            addArc(zones[task.zoneOf()[node]], nodes[node], 1, cost);
        }
    }

    private int addVertex() {
        outgoingArcs.add(new ArrayList<>());
        return outgoingArcs.size() - 1;
    }

    /** Adds an arc {from, to, capacity, cost}, followed by its reverse. */
    private void addArc(int from, int to, int capacity, int cost) {
        outgoingArcs.get(from).add(arcs.size());
        arcs.add(new int[] {from, to, capacity, cost});
        outgoingArcs.get(to).add(arcs.size());
        arcs.add(new int[] {to, from, 0, -cost});
    }

    private long minCost(int source, int sink, int units) {
        long total = 0;
        for (int sent = 0; sent < units; ) {
            int[] incomingArc = cheapestPath(source);
            if (incomingArc[sink] < 0) {
                throw new AssertionError("only " + sent + " of " + units + " units fit");
            }
            int capacity = units - sent;
            for (int v = sink; v != source; v = arcs.get(incomingArc[v])[0]) {
                capacity = Math.min(capacity, arcs.get(incomingArc[v])[2]);
            }
            for (int v = sink; v != source; v = arcs.get(incomingArc[v])[0]) {
                arcs.get(incomingArc[v])[2] -= capacity;
                arcs.get(incomingArc[v] ^ 1)[2] += capacity;
                total += (long) capacity * arcs.get(incomingArc[v])[3];
            }
            sent += capacity;
        }
        return total;
    }

    private int[] cheapestPath(int source) {
        long[] distance = new long[outgoingArcs.size()];
        Arrays.fill(distance, Long.MAX_VALUE / 2);
        int[] incomingArc = new int[outgoingArcs.size()];
        Arrays.fill(incomingArc, -1);
        boolean[] queued = new boolean[outgoingArcs.size()];
        Deque<Integer> queue = new ArrayDeque<>(List.of(source));
        distance[source] = 0;
        while (!queue.isEmpty()) {
            int from = queue.remove();
            queued[from] = false;
            for (int arcIndex : outgoingArcs.get(from)) {
                int[] arc = arcs.get(arcIndex);
                if (arc[2] > 0 && distance[from] + arc[3] < distance[arc[1]]) {
                    distance[arc[1]] = distance[from] + arc[3];
                    incomingArc[arc[1]] = arcIndex;
                    if (!queued[arc[1]]) {
                        queued[arc[1]] = true;
                        queue.add(arc[1]);
                    }
                }
            }
        }
        return incomingArc;
    }
}
