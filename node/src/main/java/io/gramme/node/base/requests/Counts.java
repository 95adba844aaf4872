package io.gramme.node.base.requests;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Approximate request counts by item.
 *
 * @param items the items that are tracked individually
 * @param total the number of requests for all items
 * @param untrackedBound an upper bound on the requests for any untracked item
 */
public record Counts<T>(Map<T, Count> items, long total, long untrackedBound) {
    /**
     * The counts of one item since tracking began.
     *
     * @param error an upper bound on the requests before tracking began
     * @param bytes the size of the values read and written
     */
    public record Count(long reads, long writes, long error, long bytes) {
        public long requests() {
            return reads + writes;
        }

        private Count plus(Count other) {
            return new Count(reads + other.reads, writes + other.writes, error + other.error, bytes + other.bytes);
        }
    }

    static <T> Counts<T> none() {
        return new Counts<>(Map.of(), 0, 0);
    }

    /** Merges counts that may overlap. If one side does not track an item, its bound is added to the error. */
    Counts<T> plus(Counts<T> other) {
        Map<T, Count> merged = new HashMap<>();
        Count untrackedInThis = new Count(0, 0, untrackedBound, 0);
        Count untrackedInOther = new Count(0, 0, other.untrackedBound, 0);
        items.forEach((item, count) -> merged.put(item, count.plus(other.items.getOrDefault(item, untrackedInOther))));
        other.items.forEach((item, count) -> merged.computeIfAbsent(item, missing -> count.plus(untrackedInThis)));
        return new Counts<>(merged, total + other.total, untrackedBound + other.untrackedBound);
    }

    /** Merges counts of disjoint sets of items. */
    Counts<T> mergeDisjoint(Counts<T> other) {
        Map<T, Count> merged = new HashMap<>(items);
        merged.putAll(other.items);
        return new Counts<>(merged, total + other.total, Math.max(untrackedBound, other.untrackedBound));
    }

    /** Returns the first {@code limit} items in the given order. */
    public List<Map.Entry<T, Count>> top(int limit, Comparator<Count> order) {
        return items.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(order))
                .limit(limit)
                .toList();
    }
}
