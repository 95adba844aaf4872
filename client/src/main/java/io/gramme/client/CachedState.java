package io.gramme.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The result of a read for a {@link NearCache}, with the values still encoded. Thread-safe. */
final class CachedState<V> {
    private final Siblings<byte[]> encoded;
    private volatile @Nullable Siblings<V> shared;

    CachedState(Siblings<byte[]> encoded) {
        this.encoded = encoded;
    }

    /** Decodes values that belong to the caller alone. */
    Siblings<V> decode(Codec<V> codec) {
        List<Sibling<V>> decoded = new ArrayList<>(encoded.all().size());
        for (Sibling<byte[]> sibling : encoded.all()) {
            // A codec may return the array itself, or modify it.
            V value = codec.decode(sibling.value().clone(), sibling.contentType());
            decoded.add(new Sibling<>(
                    value, sibling.tag(), sibling.contentType(), sibling.lastModified(), sibling.extras()));
        }
        return new Siblings<>(decoded, encoded.context(), encoded.etag());
    }

    /** Returns values that are decoded once. The first readers may each decode them if they are concurrent. */
    Siblings<V> decodeShared(Codec<V> codec) {
        Siblings<V> decoded = shared;
        if (decoded == null) {
            decoded = decode(codec);
            shared = decoded;
        }
        return decoded;
    }

    long bytes() {
        return encoded.all().stream()
                .mapToLong(sibling -> sibling.value().length)
                .sum();
    }

    /**
     * Returns the time from the read until the first sibling expires.
     *
     * @param ttl the time until the last sibling expires, if the node reported it; it does not depend on the client's
     *     clock
     * @param readMillis the client's wall clock when the read began
     */
    long lifetimeNanos(@Nullable Duration ttl, long readMillis) {
        List<Instant> expiries = encoded.all().stream()
                .map(Sibling::expires)
                .filter(Objects::nonNull)
                .sorted()
                .toList();
        if (expiries.isEmpty()) {
            return NearCacheCore.FOREVER;
        }
        long nowMillis =
                ttl == null ? readMillis : expiries.get(expiries.size() - 1).toEpochMilli() - ttl.toMillis();
        return TimeUnit.MILLISECONDS.toNanos(expiries.get(0).toEpochMilli() - nowMillis);
    }
}
