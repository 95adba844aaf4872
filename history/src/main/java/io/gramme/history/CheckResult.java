package io.gramme.history;

import java.util.List;

/** The checker's result for a history. */
public sealed interface CheckResult {
    /** A single copy could have produced these responses. */
    record Linearizable() implements CheckResult {}

    /**
     * No order of this key's operations explains the responses.
     *
     * @param longestOrder the longest valid order that was found
     * @param unexplained the completed operations that were in flight at that point, by the time of their responses
     */
    record NotLinearizable(
            String key, List<? extends Operation<?>> longestOrder, List<? extends Operation<?>> unexplained)
            implements CheckResult {
        private static final int MAX_REPORTED = 6;

        /** Returns the last few operations of the longest valid order. */
        public List<? extends Operation<?>> longestOrderTail() {
            return longestOrder.subList(Math.max(0, longestOrder.size() - MAX_REPORTED), longestOrder.size());
        }

        @Override
        public String toString() {
            return "key " + key + " is not linearizable: after " + longestOrderTail() + " nothing explains "
                    + unexplained;
        }
    }

    /**
     * The search reached its limit without a result. This is never a pass.
     *
     * @param furthest how far the search came, which is probably a violation
     */
    record Undecided(long configurations, NotLinearizable furthest) implements CheckResult {}
}
