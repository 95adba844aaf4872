package io.gramme.client;

import io.gramme.ring.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Identifies a plain key or an item of a collection. Immutable. */
final class Address {
    private final Key key;
    private final byte @Nullable [] sort;

    private Address(Key key, byte @Nullable [] sort) {
        this.key = key;
        this.sort = sort;
    }

    static Address plain(Key key) {
        return new Address(key, null);
    }

    /** @throws IllegalArgumentException if the sort key is empty or too long */
    static Address item(Key collection, byte[] sort) {
        if (sort.length == 0) {
            throw new IllegalArgumentException("the sort key is empty, but it needs at least 1 byte");
        }
        if (collection.name().length + sort.length > Key.MAX_KEY_BYTES) {
            throw new IllegalArgumentException("the key has " + collection.name().length + " bytes and the sort key "
                    + sort.length + ", but together they may have at most " + Key.MAX_KEY_BYTES
                    + "; shorten one of them");
        }
        return new Address(collection, sort.clone());
    }

    /** Returns the bucket and key, which determine the replica set. */
    Key key() {
        return key;
    }

    /** Returns the sort key of an item, or {@code null} for a plain key. */
    byte @Nullable [] sort() {
        return sort;
    }

    String path() {
        return sort == null ? Paths.of("/v1/kv/", key) : Paths.of(Paths.ITEMS, key) + "/" + Paths.segment(sort);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Address address && key.equals(address.key) && Arrays.equals(sort, address.sort);
    }

    @Override
    public int hashCode() {
        return 31 * key.hashCode() + Arrays.hashCode(sort);
    }
}
