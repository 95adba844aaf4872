package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.NumberHash;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.plan.PlacementTask.ExistingCopy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates between the ring's members, zones and replica sets and the dense numbers of a {@link PlacementTask}. */
final class OwnerTableBuilder {
    private final RingShape shape;
    private final List<Member> active;
    private final @Nullable Ring previousRing;
    private final Map<Integer, Integer> replaced;
    private final long seed;

    OwnerTableBuilder(RingShape shape, Members members, Ring previousRing, Map<Integer, Integer> replaced) {
        this(
                shape,
                members.activeIn(previousRing.region().id()),
                previousRing,
                replaced,
                previousRing.epoch().packed());
    }

    private OwnerTableBuilder(
            RingShape shape,
            List<Member> active,
            @Nullable Ring previousRing,
            Map<Integer, Integer> replaced,
            long seed) {
        this.shape = shape;
        this.active = active;
        this.previousRing = previousRing;
        this.replaced = replaced;
        this.seed = NumberHash.of(seed, shape.cluster().high(), shape.cluster().low());
    }

    static OwnerTableBuilder initial(RingShape shape, List<Member> active) {
        return new OwnerTableBuilder(shape, active, null, Map.of(), 0);
    }

    /** Computes the optimal table that satisfies all placement rules. */
    OwnerTable build() {
        PlacementTask task = task();
        int[][] replicaSets = Placement.find(task, FairShares.of(task));
        ShardLevelling.apply(task, replicaSets);
        return OwnerTable.of(task.partitions(), p -> order(p, indices(replicaSets[p])));
    }

    /** The intended table with each replaced node swapped for its replacement, or null if that breaks a rule. */
    @Nullable
    OwnerTable tableWithReplacements() {
        Ring ring = previousRing;
        if (ring == null) {
            return null;
        }
        Map<Integer, Integer> replacementOf = new TreeMap<>();
        replaced.forEach((joiningNode, old) -> replacementOf.put(old, joiningNode));
        PlacementTask task = task();
        Map<Integer, Integer> dense = denseNumbers();
        ReplicaSet[] replicaSets = new ReplicaSet[task.partitions()];
        for (int p = 0; p < replicaSets.length; p++) {
            int[] replicaSet = ring.ownership().targetOrCurrent(p).toArray();
            Arrays.setAll(replicaSet, slot -> replacementOf.getOrDefault(replicaSet[slot], replicaSet[slot]));
            boolean allActive = Arrays.stream(replicaSet).allMatch(dense::containsKey);
            if (!allActive || replicaSet.length != task.replicas() || lacksZone(task, dense, replicaSet)) {
                return null;
            }
            replicaSets[p] = order(p, replicaSet);
        }
        return OwnerTable.of(replicaSets.length, p -> replicaSets[p]);
    }

    private static boolean lacksZone(PlacementTask task, Map<Integer, Integer> dense, int[] replicaSet) {
        int[] numbers = Arrays.stream(replicaSet).map(dense::get).toArray();
        return task.zonesIn(numbers, numbers.length) < task.requiredZones();
    }

    PlacementTask task() {
        List<String> zones = active.stream().map(Member::zone).distinct().toList();
        int width = Math.min(shape.replicas(), active.size());
        int requiredZones = Math.min(Math.min(shape.zones(), width), zones.size());
        int[] weights = active.stream().mapToInt(Member::weight).toArray();
        int[] zoneOf =
                active.stream().mapToInt(member -> zones.indexOf(member.zone())).toArray();
        return new PlacementTask(
                shape.partitions().count(), width, requiredZones, weights, zoneOf, existingCopies(), seed);
    }

    private ExistingCopy[][] existingCopies() {
        ExistingCopy[][] copies = new ExistingCopy[shape.partitions().count()][active.size()];
        for (int p = 0; p < copies.length; p++) {
            for (int node = 0; node < active.size(); node++) {
                copies[p][node] = existingCopy(p, active.get(node).index());
            }
        }
        return copies;
    }

    private ExistingCopy existingCopy(int partition, int index) {
        Ring ring = previousRing;
        if (ring == null) {
            return ExistingCopy.NOTHING;
        }
        if (ring.isOwner(partition, index)) {
            return ExistingCopy.CURRENT;
        }
        int predecessor = replaced.getOrDefault(index, index);
        return ring.ownership().targetOrCurrent(partition).contains(predecessor)
                ? ExistingCopy.TARGET
                : ExistingCopy.NOTHING;
    }

    private Map<Integer, Integer> denseNumbers() {
        Map<Integer, Integer> dense = new TreeMap<>();
        for (int node = 0; node < active.size(); node++) {
            dense.put(active.get(node).index(), node);
        }
        return dense;
    }

    private int[] indices(int[] replicaSet) {
        return Arrays.stream(replicaSet).map(node -> active.get(node).index()).toArray();
    }

    /** Orders a replica set. Remaining owners keep their slots; new owners fill the rest in pseudorandom order. */
    private ReplicaSet order(int partition, int[] nodes) {
        List<Integer> incomingNodes = Arrays.stream(nodes)
                .boxed()
                .filter(node -> previousRing == null || !previousRing.isOwner(partition, node))
                .sorted((a, b) -> Long.compare(NumberHash.of(seed, partition, a), NumberHash.of(seed, partition, b)))
                .collect(Collectors.toList());
        int[] ordered = new int[nodes.length];
        Arrays.fill(ordered, -1);
        for (int node : nodes) {
            int slot =
                    previousRing == null ? -1 : previousRing.current(partition).slotOf(node);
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
