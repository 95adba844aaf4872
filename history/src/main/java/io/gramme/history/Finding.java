package io.gramme.history;

import java.util.List;

/** The checker's result for a history. */
public sealed interface Finding {
    /** A single copy could have produced these responses. */
    record Linearizable() implements Finding {}

    /**
     * No order of this key's operations explains the responses.
     *
     * @param explained the longest valid order that was found
     * @param stuck the completed operations that were in flight at that point, by the time of their responses
     */
    record NotLinearizable(String key, List<? extends Operation<?>> explained, List<? extends Operation<?>> stuck)
            implements Finding {
        private static final int MAX_REPORTED = 6;

        /** Returns the last few operations of the longest valid order. */
        public List<? extends Operation<?>> lastExplained() {
            return explained.subList(Math.max(0, explained.size() - MAX_REPORTED), explained.size());
        }

        @Override
        public String toString() {
            return "key " + key + " is not linearizable: after " + lastExplained() + " nothing explains " + stuck;
        }
    }

    /**
     * The search reached its limit without a result. This is never a pass.
     *
     * @param furthest how far the search came, which is probably a violation
     */
    record Undecided(long configurations, NotLinearizable furthest) implements Finding {}
}
