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
 */
public record Content(
        boolean tombstone,
        ValueBytes value,
        String contentType,
        SortedMap<String, String> metadata,
        long lastModifiedMillis,
        long expiryMillis) {
    static final SortedMap<String, String> NO_METADATA = java.util.Collections.emptySortedMap();

    /** @throws IllegalArgumentException if a tombstone has content or a time is negative */
    public Content {
        if (tombstone && (value.length() > 0 || !contentType.isEmpty() || !metadata.isEmpty() || expiryMillis != 0)) {
            throw new IllegalArgumentException("a tombstone must not have a value, content type, metadata or expiry");
        }
        if (lastModifiedMillis < 0 || expiryMillis < 0) {
            throw new IllegalArgumentException(
                    "times before 1970: modified " + lastModifiedMillis + " ms, expiry " + expiryMillis + " ms");
        }
    }

    /** A value that does not expire. */
    public static Content value(ValueBytes value, String contentType, long nowMillis) {
        return new Content(false, value, contentType, NO_METADATA, nowMillis, 0);
    }

    /** A deletion. */
    public static Content deletion(long nowMillis) {
        return new Content(true, ValueBytes.EMPTY, "", NO_METADATA, nowMillis, 0);
    }

    /** Returns this content with the given metadata. */
    public Content withMetadata(Map<String, String> more) {
        SortedMap<String, String> sorted =
                more.isEmpty() ? NO_METADATA : java.util.Collections.unmodifiableSortedMap(new TreeMap<>(more));
        return new Content(tombstone, value, contentType, sorted, lastModifiedMillis, expiryMillis);
    }

    /** Returns this content with an expiry time in wall-clock milliseconds, or 0 for never. */
    public Content expiringAt(long millis) {
        return new Content(tombstone, value, contentType, metadata, lastModifiedMillis, millis);
    }

    /** Whether this is a value that has not expired at the given wall-clock time. */
    public boolean isLiveAt(long nowMillis) {
        return !tombstone && (expiryMillis == 0 || nowMillis < expiryMillis);
    }
}
