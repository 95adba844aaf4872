package io.gramme.node.api.http.exchange;

import io.gramme.common.text.Units;
import org.jspecify.annotations.Nullable;

/** Parses durations in requests, following the rules of {@link Units}. */
public final class Durations {
    private static final int MAX_DIGITS = 15;

    private Durations() {}

    /**
     * Parses {@code 1500}, {@code 1500ms}, {@code 2 s}, {@code 1.5h} or {@code 7d} to milliseconds; returns
     * {@code null} if the text is invalid.
     */
    static @Nullable Long parseMillis(String text) {
        return isBareNumber(text) ? Long.valueOf(text) : parseTtlMillis(text);
    }

    /** Detects a bare number. This is the fast path, because every SDK request contains one. */
    private static boolean isBareNumber(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MAX_DIGITS;
    }

    /**
     * Parses a TTL, which must have a unit. In other systems a bare number means seconds, so a value meant to live for
     * an hour would expire after a few seconds.
     */
    public static @Nullable Long parseTtlMillis(String text) {
        try {
            return Units.parseMillis(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
