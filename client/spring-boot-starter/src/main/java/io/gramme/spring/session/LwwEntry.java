package io.gramme.spring.session;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One field or attribute of a session: a last-writer-wins register.
 *
 * @param stamp the timestamp in wall-clock milliseconds, but always later than any that the writer had seen
 * @param value the encoded value, or {@code null} if it was removed
 */
record LwwEntry(long stamp, byte @Nullable [] value) {
    /** Returns the length of the value in bytes. */
    int size() {
        return value == null ? 0 : value.length;
    }

    static boolean areEqual(@Nullable LwwEntry first, @Nullable LwwEntry second) {
        return first != null
                && second != null
                && first.stamp == second.stamp
                && Arrays.equals(first.value, second.value);
    }

    /** Returns the later entry. Ties are broken deterministically by value. */
    static LwwEntry later(LwwEntry first, LwwEntry second) {
        if (first.stamp != second.stamp) {
            return first.stamp > second.stamp ? first : second;
        }
        return Arrays.compare(first.value, second.value) >= 0 ? first : second;
    }
}
