package io.gramme.node.store.storage;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the sorted runs to merge when a group has more than {@code maxRuns}. It finds the run that is smallest
 * relative to all newer runs together, and merges it with them. A run is therefore rewritten when the newer data has
 * grown to about its size. The number of runs is bounded, and so is the cost of a miss.
 *
 * <p>With 6 runs, a byte is rewritten 0.8, 1.8, 3.3 and 5.6 times after 16, 64, 256 and 1,000 equal flushes (simulated
 * in {@code MergePolicyTest}). Size tiers of four runs, with the cheapest neighbours merged beyond 6 runs, give 1.4,
 * 3.0, 5.8 and 13.
 *
 * @param maxRuns the maximum number of runs per group, at least 1
 */
public record MergePolicy(int maxRuns) {
    /** At most six runs. */
    public static final MergePolicy DEFAULT = new MergePolicy(6);

    private static final int MAX_ENTRIES_PER_REMOVAL = 16;

    public MergePolicy {
        if (maxRuns < 1) {
            throw new IllegalArgumentException(maxRuns + " runs, expected at least 1");
        }
    }

    /**
     * Chooses a merge that drops removals, from the oldest run to the newest that has droppable ones, if they make up
     * at least one in {@value #MAX_ENTRIES_PER_REMOVAL} of all entries. This bounds the entries rewritten per dropped
     * removal, and it ensures that an idle group retains few removals.
     *
     * @param entries the number of entries in each run, oldest first
     * @param removable the number of removals in each run that a merge including the oldest run would drop
     */
    @Nullable
    Range chooseForRemovals(long[] entries, long[] removable) {
        long totalEntries = 0;
        long totalRemovable = 0;
        int last = 0;
        for (int run = 0; run < entries.length; run++) {
            totalEntries += entries[run];
            totalRemovable += removable[run];
            last = removable[run] > 0 ? run : last;
        }
        return totalRemovable == 0 || totalRemovable * MAX_ENTRIES_PER_REMOVAL < totalEntries
                ? null
                : new Range(0, last);
    }

    /** Adjacent runs from {@code first} to {@code last} inclusive, counted from the oldest. */
    record Range(int first, int last) {}

    /**
     * @param sizes the size of each run in bytes, oldest first
     * @return the runs to merge, or {@code null} if no merge is needed
     */
    @Nullable
    Range choose(long[] sizes) {
        if (sizes.length <= maxRuns) {
            return null;
        }
        int newest = sizes.length - 1;
        int best = newest - 1;
        double bestProportion = Double.MAX_VALUE;
        long newerBytes = sizes[newest];
        for (int run = newest - 1; run >= 0; run--) {
            double proportion = sizes[run] / (double) Math.max(1, newerBytes);
            if (proportion <= bestProportion) {
                bestProportion = proportion;
                best = run;
            }
            newerBytes += sizes[run];
        }
        return new Range(best, newest);
    }
}
