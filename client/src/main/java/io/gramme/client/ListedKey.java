package io.gramme.client;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A plain key or an item in the list of a bucket. Immutable. */
public final class ListedKey<K> {
    private final K key;
    private final byte[] sort;

    /** @param sort empty for a plain key */
    ListedKey(K key, byte[] sort) {
        this.key = key;
        this.sort = sort;
    }

    /** Returns the plain key, or the key of the item's collection. */
    public K key() {
        return key;
    }

    /** Returns whether this is an item of a collection. */
    public boolean isItem() {
        return sort.length > 0;
    }

    /** Decodes the item's sort key; empty for a plain key. */
    public <S> Optional<S> sort(Codec<S> codec) {
        return isItem() ? Optional.of(codec.decode(sort.clone(), "")) : Optional.empty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ListedKey<?> listed && key.equals(listed.key) && Arrays.equals(sort, listed.sort);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, Arrays.hashCode(sort));
    }

    @Override
    public String toString() {
        return "ListedKey[key=" + key + (isItem() ? ", sort=" + Paths.encodeBytes(sort) : "") + "]";
    }
}
