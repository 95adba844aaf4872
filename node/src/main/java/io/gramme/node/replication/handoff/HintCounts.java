package io.gramme.node.replication.handoff;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts a shard's hints by target node and partition, so that delivery scans only partitions that have hints. Memory
 * grows with targets times partitions and with the number of minutes in which hints were created, not with the number
 * of hints. Confined to the shard's event loop.
 */
final class HintCounts {
    private static final long MINUTE_MILLIS = 60_000;

    private final TreeMap<Integer, Target> targets = new TreeMap<>();
    /** By partition, with each hint counted once. */
    private final TreeMap<Integer, PartitionCount> totals = new TreeMap<>();

    private final Runnable onChange;
    private long pending;
    private long bytes;

    /** @param onChange called before each change, so it must not read the counts at once */
    HintCounts(Runnable onChange) {
        this.onChange = onChange;
    }

    private static final class Target {
        private final TreeMap<Integer, PartitionCount> partitions = new TreeMap<>();
        private final TreeMap<Long, MinuteCount> minutes = new TreeMap<>();
        private long pending;
        private long bytes;
    }

    /** The number of hints created within one minute, and the creation time of the first. */
    private record MinuteCount(long hints, long firstMillis) {}

    /**
     * The number of hints in one partition, and the earliest creation time since it was last empty. Delivery empties a
     * partition before it continues, so this is almost always the oldest remaining hint.
     */
    private record PartitionCount(int hints, long bytes, long oldestMillis) {
        PartitionCount plus(PartitionCount other) {
            return new PartitionCount(
                    hints + other.hints, bytes + other.bytes, Math.min(oldestMillis, other.oldestMillis));
        }

        @Nullable
        PartitionCount without(int payloadBytes) {
            return hints == 1 ? null : new PartitionCount(hints - 1, bytes - payloadBytes, oldestMillis);
        }
    }

    /** The number of hints, each counted once. */
    long pending() {
        return pending;
    }

    /** Their payload bytes, each hint counted once. */
    long bytes() {
        return bytes;
    }

    /** The nodes with pending hints, ascending. A live view: do not iterate while hints change. */
    NavigableSet<Integer> targets() {
        return targets.navigableKeySet();
    }

    /** Returns the partitions with hints for a node, ordered by their oldest hint. */
    int[] oldestFirst(int node) {
        Target target = targets.get(node);
        if (target == null) {
            return new int[0];
        }
        return target.partitions.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> entry.getValue().oldestMillis))
                .mapToInt(Map.Entry::getKey)
                .toArray();
    }

    /** Whether a partition has hints for a node. */
    boolean hasHints(int node, int partition) {
        Target target = targets.get(node);
        return target != null && target.partitions.containsKey(partition);
    }

    /**
     * Returns the wall-clock creation time of a node's oldest hint, accurate to a minute, or {@code Long.MAX_VALUE} if
     * it has none.
     */
    long oldestCreatedMillis(int node) {
        Target target = targets.get(node);
        if (target == null) {
            return Long.MAX_VALUE;
        }
        // Both are lower bounds. The minutes still include the hints of a partition that was cleared.
        long byPartition = target.partitions.values().stream()
                .mapToLong(PartitionCount::oldestMillis)
                .min()
                .orElse(0);
        return Math.max(byPartition, target.minutes.firstEntry().getValue().firstMillis);
    }

    void add(int partition, HintDeliveryState state, int payloadBytes) {
        onChange.run();
        pending++;
        bytes += payloadBytes;
        long createdMillis = state.createdMillis();
        PartitionCount added = new PartitionCount(1, payloadBytes, createdMillis);
        totals.merge(partition, added, PartitionCount::plus);
        for (int node : state.owners().toArray()) {
            Target target = targets.computeIfAbsent(node, ignored -> new Target());
            target.pending++;
            target.bytes += payloadBytes;
            target.partitions.merge(partition, added, PartitionCount::plus);
            target.minutes.merge(
                    createdMillis / MINUTE_MILLIS,
                    new MinuteCount(1, createdMillis),
                    (first, other) ->
                            new MinuteCount(first.hints + other.hints, Math.min(first.firstMillis, other.firstMillis)));
        }
    }

    void remove(int partition, HintDeliveryState state, int payloadBytes) {
        onChange.run();
        if (!totals.containsKey(partition)) {
            return;
        }
        totals.computeIfPresent(partition, (ignored, total) -> total.without(payloadBytes));
        pending--;
        bytes -= payloadBytes;
        for (int node : state.owners().toArray()) {
            Target target = targets.get(node);
            if (target == null || !target.partitions.containsKey(partition)) {
                continue;
            }
            target.pending--;
            target.bytes -= payloadBytes;
            target.partitions.computeIfPresent(partition, (ignored, count) -> count.without(payloadBytes));
            target.minutes.computeIfPresent(
                    state.createdMillis() / MINUTE_MILLIS,
                    (ignored, minute) ->
                            minute.hints == 1 ? null : new MinuteCount(minute.hints - 1, minute.firstMillis));
            if (target.pending == 0) {
                targets.remove(node);
            }
        }
    }

    /** Forgets a partition's hints before they are counted again. */
    void clear(int partition) {
        onChange.run();
        PartitionCount total = totals.remove(partition);
        if (total != null) {
            pending -= total.hints;
            bytes -= total.bytes;
        }
        for (Target target : targets.values()) {
            PartitionCount count = target.partitions.remove(partition);
            if (count != null) {
                target.pending -= count.hints;
                target.bytes -= count.bytes;
            }
        }
        targets.values().removeIf(target -> target.pending == 0);
    }

    /** Every target, by ascending node index. */
    List<HintTarget> totalsByTarget(long nowMillis) {
        List<HintTarget> totalsByTarget = new ArrayList<>();
        targets.forEach((node, target) -> {
            long ageMillis = Math.max(0, nowMillis - oldestCreatedMillis(node));
            totalsByTarget.add(new HintTarget(node, target.pending, target.bytes, ageMillis / 1000));
        });
        return totalsByTarget;
    }
}
