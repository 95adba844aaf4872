package io.gramme.history;

import org.jspecify.annotations.Nullable;

/** An action on a register that holds at most one value. */
public sealed interface RegisterAction {
    /** A read that returned a value, or {@code null} for none. Pending reads can be omitted from a history. */
    record Read(@Nullable String value) implements RegisterAction {}

    /** A write that succeeded or is pending. */
    record Write(String value) implements RegisterAction {}

    /**
     * Replaces the value if it equals the expected one.
     *
     * @param expected {@code null} for an empty register
     * @param swapped the response, or {@code null} for a pending operation
     */
    record CompareAndSet(
            @Nullable String expected,
            String value,
            @Nullable Boolean swapped) implements RegisterAction {}
}
