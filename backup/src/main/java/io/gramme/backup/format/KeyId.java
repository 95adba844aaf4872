package io.gramme.backup.format;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a plain key, an item or a strong key. A strong key is distinct from the plain key of the same name.
 *
 * @param sort the sort key of an item
 */
@SuppressWarnings("ArrayRecordComponent") // equality compares the contents, which are never modified
public record KeyId(byte[] bucket, byte[] key, byte @Nullable [] sort, boolean strong) {
    @Override
    public boolean equals(Object other) {
        return other instanceof KeyId id
                && strong == id.strong
                && Arrays.equals(key, id.key)
                && Arrays.equals(sort, id.sort)
                && Arrays.equals(bucket, id.bucket);
    }

    @Override
    public int hashCode() {
        int hash = 31 * (31 * Arrays.hashCode(bucket) + Arrays.hashCode(key)) + Arrays.hashCode(sort);
        return 2 * hash + (strong ? 1 : 0);
    }
}
