package io.gramme.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A value together with the causal context needed to replace it.
 *
 * @param context the context to pass to the next put or delete of the key
 * @param lastModified the time of the newest sibling, in whole seconds
 * @param extras internal to the SDK; holds {@link #expires()} and {@link #regions()}
 */
public record Versioned<V>(V value, Context context, String etag, Instant lastModified, Extras extras) {
    /** Creates a value that does not expire. */
    public Versioned(V value, Context context, String etag, Instant lastModified) {
        this(value, context, etag, lastModified, Extras.NONE);
    }

    /** Returns the time at which the value, or the first of its siblings, expires; {@code null} if there is no TTL. */
    public @Nullable Instant expires() {
        return extras.get(Sibling.EXPIRY_EXTRAS_KEY, Instant.class);
    }

    /**
     * Returns the regions that responded to the read; {@code null} if the cluster has only one, or if this is not the
     * result of a read of one key.
     */
    public @Nullable RegionsReached regions() {
        return extras.get(RegionsReached.EXTRAS_KEY, RegionsReached.class);
    }
}
