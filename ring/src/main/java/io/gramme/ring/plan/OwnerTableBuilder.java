package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.Mix;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.plan.PlacementTask.Holding;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates between the ring's members, zones and replica sets and the dense numbers of a {@link PlacementTask}. */
final class OwnerTableBuilder {
    private final RingShape shape;
    private final List<Member> activeInRing;
    private final @Nullable Ring before;
    private final Map<Integer, Integer> replaced;
    private final long seed;

    OwnerTableBuilder(RingShape shape, Members members, Ring before, Map<Integer, Integer> replaced) {
        this(
                shape,
                members.activeIn(before.region().id()),
                before,
                replaced,
                before.epoch().packed());
    }

    private OwnerTableBuilder(
            RingShape shape,
            List<Member> activeInRing,
            @Nullable Ring before,
            Map<Integer, Integer> replaced,
            long seed) {
        this.shape = shape;
        this.activeInRing = activeInRing;
        this.before = before;
        this.replaced = replaced;
        this.seed = Mix.of(seed, shape.cluster().high(), shape.cluster().low());
    }

    static OwnerTableBuilder founding(RingShape shape, List<Member> activeInRing) {
        return new OwnerTableBuilder(shape, activeInRing, null, Map.of(), 0);
    }

    /** Computes the optimal table that satisfies all placement rules. */
    OwnerTable make() {
        PlacementTask task = task();
        int[][] rows = Placement.find(task, FairShares.of(task));
        ShardLevelling.apply(task, rows);
        return OwnerTable.of(task.partitions(), p -> order(p, indices(rows[p])));
    }

    /** The intended table with each replaced node swapped for its replacement, or null if that breaks a rule. */
    @Nullable
    OwnerTable substitute() {
        Ring ring = before;
        if (ring == null) {
            return null;
        }
        Map<Integer, Integer> replacementOf = new TreeMap<>();
        replaced.forEach((joiningNode, old) -> replacementOf.put(old, joiningNode));
        PlacementTask task = task();
        Map<Integer, Integer> dense = denseNumbers();
        ReplicaSet[] rows = new ReplicaSet[task.partitions()];
        for (int p = 0; p < rows.length; p++) {
            int[] row = ring.ownership().intended(p).toArray();
            Arrays.setAll(row, slot -> replacementOf.getOrDefault(row[slot], row[slot]));
            boolean allActive = Arrays.stream(row).allMatch(dense::containsKey);
            if (!allActive || row.length != task.width() || lacksZone(task, dense, row)) {
                return null;
            }
            rows[p] = order(p, row);
        }
        return OwnerTable.of(rows.length, p -> rows[p]);
    }

    private static boolean lacksZone(PlacementTask task, Map<Integer, Integer> dense, int[] row) {
        int[] numbers = Arrays.stream(row).map(dense::get).toArray();
        return task.zonesIn(numbers, numbers.length) < task.zones();
    }

    PlacementTask task() {
        List<String> zones = activeInRing.stream().map(Member::zone).distinct().toList();
        int width = Math.min(shape.replicas(), activeInRing.size());
        int requiredZones = Math.min(Math.min(shape.zones(), width), zones.size());
        int[] weights = activeInRing.stream().mapToInt(Member::weight).toArray();
        int[] zoneOf = activeInRing.stream()
                .mapToInt(member -> zones.indexOf(member.zone()))
                .toArray();
        return new PlacementTask(shape.partitions().count(), width, requiredZones, weights, zoneOf, holdings(), seed);
    }

    private Holding[][] holdings() {
        Holding[][] holdings = new Holding[shape.partitions().count()][activeInRing.size()];
        for (int p = 0; p < holdings.length; p++) {
            for (int node = 0; node < activeInRing.size(); node++) {
                holdings[p][node] = holding(p, activeInRing.get(node).index());
            }
        }
        return holdings;
    }

    private Holding holding(int partition, int index) {
        Ring ring = before;
        if (ring == null) {
            return Holding.NOTHING;
        }
        if (ring.isOwner(partition, index)) {
            return Holding.CURRENT;
        }
        int inherited = replaced.getOrDefault(index, index);
        return ring.ownership().intended(partition).contains(inherited) ? Holding.TARGET : Holding.NOTHING;
    }

    private Map<Integer, Integer> denseNumbers() {
        Map<Integer, Integer> dense = new TreeMap<>();
        for (int node = 0; node < activeInRing.size(); node++) {
            dense.put(activeInRing.get(node).index(), node);
        }
        return dense;
    }

    private int[] indices(int[] row) {
        return Arrays.stream(row).map(node -> activeInRing.get(node).index()).toArray();
    }

    /** Orders a replica set. Remaining owners keep their slots; new owners fill the rest in pseudorandom order. */
    private ReplicaSet order(int partition, int[] nodes) {
        List<Integer> incomingNodes = Arrays.stream(nodes)
                .boxed()
                .filter(node -> before == null || !before.isOwner(partition, node))
                .sorted((a, b) -> Long.compare(Mix.of(seed, partition, a), Mix.of(seed, partition, b)))
                .collect(Collectors.toList());
        int[] ordered = new int[nodes.length];
        Arrays.fill(ordered, -1);
        for (int node : nodes) {
            int slot = before == null ? -1 : before.current(partition).slotOf(node);
            if (slot >= ordered.length) {
                incomingNodes.add(node);
            } else if (slot >= 0) {
                ordered[slot] = node;
            }
        }
        int next = 0;
        for (int slot = 0; slot < ordered.length; slot++) {
            ordered[slot] = ordered[slot] >= 0 ? ordered[slot] : incomingNodes.get(next++);
        }
        return ReplicaSet.of(ordered);
    }
}
