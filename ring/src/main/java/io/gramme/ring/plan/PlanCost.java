package io.gramme.ring.plan;

import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * The estimated cost of a plan.
 *
 * @param moves the number of partition replicas to transfer
 * @param bytes the total size of these transfers
 * @param seconds the time that the busiest receiver or the average sender needs at the given rate, whichever is longer
 * @param pairs the moves between each pair of nodes, by descending number of partitions
 * @param loads the partitions of each member of the plan's region before and after, by node index
 */
public record PlanCost(long moves, long bytes, double seconds, List<PairMoves> pairs, List<Load> loads) {
    /** The {@code from} of a transfer that replaces no owner, because the replica set grows. */
    public static final int NO_SOURCE = -1;

    /**
     * The partitions that {@code to} takes over from {@code from} (or {@link #NO_SOURCE}). All live owners send data.
     */
    public record PairMoves(int from, int to, int partitions, long bytes) {}

    /** A member's partition count before and after the plan, and its fractional fair share. */
    public record Load(int node, String name, int before, int after, double fairShare) {}

    private record Pair(int from, int to) {}

    /**
     * Estimates the cost of a plan.
     *
     * @param partitionBytes the size of one replica of a partition
     * @param bytesPerSecond the rate at which one node sends or receives data, above 0
     */
    public static PlanCost of(Plan plan, IntToLongFunction partitionBytes, double bytesPerSecond) {
        if (!(bytesPerSecond > 0)) {
            throw new IllegalArgumentException("rate " + bytesPerSecond + ", must be above 0");
        }
        Map<Pair, PairMoves> pairs =
                new TreeMap<>(Comparator.comparingInt(Pair::from).thenComparingInt(Pair::to));
        Map<Integer, Long> received = new TreeMap<>();
        BitSet senders = new BitSet();
        for (int p = 0; p < plan.owners().partitionCount(); p++) {
            long bytes = partitionBytes.applyAsLong(p);
            for (Pair pair : pairsOf(plan.previousOwners(p), plan.owners().replicaSet(p))) {
                PairMoves move = new PairMoves(pair.from(), pair.to(), 1, bytes);
                pairs.merge(pair, move, PlanCost::sum);
                received.merge(pair.to(), bytes, Long::sum);
                Arrays.stream(plan.previousOwners(p).toArray()).forEach(senders::set);
            }
        }
        long maxReceived =
                received.values().stream().mapToLong(Long::longValue).max().orElse(0);
        List<PairMoves> sorted = pairs.values().stream()
                .sorted(Comparator.comparingInt(PairMoves::partitions).reversed())
                .toList();
        long totalBytes = sorted.stream().mapToLong(PairMoves::bytes).sum();
        long meanSent = totalBytes / Math.max(1, senders.cardinality());
        return new PlanCost(
                sorted.stream().mapToLong(PairMoves::partitions).sum(),
                totalBytes,
                Math.max(maxReceived, meanSent) / bytesPerSecond,
                sorted,
                loads(plan));
    }

    private static PairMoves sum(PairMoves a, PairMoves b) {
        return new PairMoves(a.from(), a.to(), a.partitions() + b.partitions(), a.bytes() + b.bytes());
    }

    /** Pairs the new owners with the departing owners, in slot order. */
    private static List<Pair> pairsOf(ReplicaSet before, ReplicaSet after) {
        List<Integer> departing = new ArrayList<>();
        for (int node : before.toArray()) {
            if (!after.contains(node)) {
                departing.add(node);
            }
        }
        List<Pair> pairs = new ArrayList<>();
        for (int node : after.toArray()) {
            if (!before.contains(node)) {
                int from = pairs.size() < departing.size() ? departing.get(pairs.size()) : NO_SOURCE;
                pairs.add(new Pair(from, node));
            }
        }
        return pairs;
    }

    private static List<Load> loads(Plan plan) {
        Members members = plan.members();
        OwnerTable current = OwnerTable.of(plan.owners().partitionCount(), plan::previousOwners);
        int[] before = current.loads(members.nextIndex());
        int[] after = plan.owners().loads(members.nextIndex());
        Map<Integer, Double> shares = new TreeMap<>();
        double[] fair = FairShares.of(
                OwnerTableBuilder.initial(plan.shape(), plan.activeMembers()).task());
        List<Member> active = plan.activeMembers();
        for (int i = 0; i < fair.length; i++) {
            shares.put(active.get(i).index(), fair[i]);
        }
        return members.inRegion(plan.region().id()).stream()
                .map(member -> new Load(
                        member.index(),
                        member.name(),
                        before[member.index()],
                        after[member.index()],
                        shares.getOrDefault(member.index(), 0.0)))
                .toList();
    }
}
