package io.gramme.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One version of a strong key, as read or written. Pass it to {@link StrongBucket#compareAndSet} to replace exactly
 * this version.
 *
 * @param version grows with every change of the key, but not in steps of one
 * @param etag identifies this version in conditions
 * @param extras internal to the SDK; holds {@link #expires()}
 */
public record StrongValue<V>(V value, long version, String etag, Extras extras) {
    /** Creates a value that does not expire. */
    public StrongValue(V value, long version, String etag) {
        this(value, version, etag, Extras.NONE);
    }

    /** Returns the time at which a value that was read expires; {@code null} without a TTL and after a write. */
    public @Nullable Instant expires() {
        return extras.get(Sibling.EXPIRY_EXTRAS_KEY, Instant.class);
    }
}
