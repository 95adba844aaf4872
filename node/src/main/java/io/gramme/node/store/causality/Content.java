package io.gramme.node.store.causality;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of a write: a value with its content type and metadata, or a deletion.
 *
 * @param tombstone whether this is a deletion, in which case the value, type and metadata are empty
 * @param value the bytes; the client API limits them to 8 MiB
 * @param contentType as sent by the client, or empty for none; at most 255 bytes of UTF-8
 * @param metadata sorted by name. The client API limits it to 8 KiB in total; the format allows 64 KiB per name or
 *     value
 * @param lastModifiedMillis the coordinator's wall clock; informational only
 * @param expiryMillis the wall-clock time at which the value expires, or 0 for never
 * @param emptied whether the value has expired and was discarded with its type and metadata, to free their space
 */
public record Content(
        boolean tombstone,
        ValueBytes value,
        String contentType,
        SortedMap<String, String> metadata,
        long lastModifiedMillis,
        long expiryMillis,
        boolean emptied) {
    static final SortedMap<String, String> NO_METADATA = java.util.Collections.emptySortedMap();

    /** @throws IllegalArgumentException if a tombstone or an emptied value has content, or a time is negative */
    public Content {
        if (tombstone && (value.length() > 0 || !contentType.isEmpty() || !metadata.isEmpty() || expiryMillis != 0)) {
            throw new IllegalArgumentException("a tombstone must not have a value, content type, metadata or expiry");
        }
        if (emptied && (value.length() > 0 || !contentType.isEmpty() || !metadata.isEmpty() || expiryMillis == 0)) {
            throw new IllegalArgumentException("an emptied value must have an expiry and no content");
        }
        if (lastModifiedMillis < 0 || expiryMillis < 0) {
            throw new IllegalArgumentException(
                    "times before 1970: modified " + lastModifiedMillis + " ms, expiry " + expiryMillis + " ms");
        }
    }

    /** A value that does not expire. */
    public static Content value(ValueBytes value, String contentType, long nowMillis) {
        return new Content(false, value, contentType, NO_METADATA, nowMillis, 0, false);
    }

    /** A deletion. */
    public static Content deletion(long nowMillis) {
        return new Content(true, ValueBytes.EMPTY, "", NO_METADATA, nowMillis, 0, false);
    }

    /** Returns this content with the given metadata. */
    public Content withMetadata(Map<String, String> newMetadata) {
        SortedMap<String, String> sorted = newMetadata.isEmpty()
                ? NO_METADATA
                : java.util.Collections.unmodifiableSortedMap(new TreeMap<>(newMetadata));
        return new Content(tombstone, value, contentType, sorted, lastModifiedMillis, expiryMillis, emptied);
    }

    /** Returns this content with an expiry time in wall-clock milliseconds, or 0 for never. */
    public Content expiringAt(long millis) {
        return new Content(tombstone, value, contentType, metadata, lastModifiedMillis, millis, emptied);
    }

    /** Returns the emptied form of a value with a TTL. It keeps the times, which determine when it is purged. */
    public Content asEmptied() {
        return new Content(false, ValueBytes.EMPTY, "", NO_METADATA, lastModifiedMillis, expiryMillis, true);
    }

    /** Whether both are equal, or one is the emptied form of the other. */
    public boolean isSameOrEmptied(Content other) {
        if (emptied == other.emptied) {
            return equals(other);
        }
        return expiryMillis == other.expiryMillis && lastModifiedMillis == other.lastModifiedMillis;
    }

    /** Whether this is a value that has not expired at the given wall-clock time. An emptied value never is. */
    public boolean isLiveAt(long nowMillis) {
        return !tombstone && !emptied && (expiryMillis == 0 || nowMillis < expiryMillis);
    }
}
