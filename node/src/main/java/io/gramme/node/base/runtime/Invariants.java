package io.gramme.node.base.runtime;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Assertions that are always enabled. A broken invariant stops the node, so stored data must never break one. */
public final class Invariants {
    private Invariants() {}

    /** @throws BrokenInvariant with the formatted message when the condition is false */
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new BrokenInvariant(String.format(Locale.ROOT, message, values));
        }
    }

    /**
     * Returns the value, which must not be null.
     *
     * @throws BrokenInvariant with the message if the value is {@code null}
     */
    public static <T> T checkNotNull(@Nullable T value, String messageWhenAbsent) {
        if (value == null) {
            throw new BrokenInvariant(messageWhenAbsent);
        }
        return value;
    }

    /** Signals a bug. It is caught only to stop the node. */
    public static final class BrokenInvariant extends IllegalStateException {
        public BrokenInvariant(String message) {
            super(message);
        }

        /** For an exception in the middle of a change to shared state. */
        public BrokenInvariant(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
