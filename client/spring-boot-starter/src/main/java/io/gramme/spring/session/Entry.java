package io.gramme.spring.session;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One field or attribute of a session: a last-writer-wins register.
 *
 * @param stamp the timestamp in wall-clock milliseconds, but always later than any that the writer had seen
 * @param value the encoded value, or {@code null} if it was removed
 */
record Entry(long stamp, byte @Nullable [] value) {
    /** Returns the length of the value in bytes. */
    int size() {
        return value == null ? 0 : value.length;
    }

    static boolean same(@Nullable Entry one, @Nullable Entry other) {
        return one != null && other != null && one.stamp == other.stamp && Arrays.equals(one.value, other.value);
    }

    /** Returns the later entry. Ties are broken deterministically by value. */
    static Entry later(Entry one, Entry other) {
        if (one.stamp != other.stamp) {
            return one.stamp > other.stamp ? one : other;
        }
        return Arrays.compare(one.value, other.value) >= 0 ? one : other;
    }
}
