package io.gramme.client;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The possible effect of a failed write. */
public enum Outcome {
    /** The write was not applied on any replica. */
    NONE,
    /** Some replicas stored the write, so it may become visible. */
    PARTIAL,
    /** The effect is unknown: the write may have succeeded. */
    UNKNOWN;

    /** Returns the less certain of the two outcomes. */
    Outcome leastCertain(Outcome other) {
        return compareTo(other) >= 0 ? this : other;
    }

    static Outcome parse(@Nullable String text, Outcome defaultOutcome) {
        if (text == null) {
            return defaultOutcome;
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "none" -> NONE;
            case "partial" -> PARTIAL;
            case "unknown" -> UNKNOWN;
            default -> defaultOutcome;
        };
    }
}
