package io.gramme.chaos.linear;

import java.util.List;

/** The checker's result for a history. */
public sealed interface Finding {
    /** A single copy could have produced these responses. */
    record Linearizable() implements Finding {}

    /**
     * No order of this key's operations explains the responses.
     *
     * @param explained the longest valid order that was found
     * @param stuck the completed operations that cannot follow it
     */
    record NotLinearizable(String key, List<? extends Operation<?>> explained, List<? extends Operation<?>> stuck)
            implements Finding {
        @Override
        public String toString() {
            return "key " + key + " is not linearizable: after " + explained + " nothing explains " + stuck;
        }
    }

    /** The search reached its limit without a result. */
    record Undecided(String key, long configurations) implements Finding {}
}
