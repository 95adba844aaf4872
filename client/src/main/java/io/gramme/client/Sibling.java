package io.gramme.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One of a key's concurrent values.
 *
 * @param tag identifies this sibling; empty if it is the only one
 * @param lastModified the time of the write on its coordinator's clock, in whole seconds; for display, not for
 *     resolving conflicts
 * @param extras internal to the SDK; holds {@link #expires()}
 */
public record Sibling<V>(V value, String tag, String contentType, Instant lastModified, Extras extras) {
    static final String EXPIRY_EXTRAS_KEY = "expires";

    /** Creates a sibling that does not expire. */
    public Sibling(V value, String tag, String contentType, Instant lastModified) {
        this(value, tag, contentType, lastModified, Extras.NONE);
    }

    /** Returns the time at which the value expires, or {@code null} if it has no TTL. */
    public @Nullable Instant expires() {
        return extras.get(EXPIRY_EXTRAS_KEY, Instant.class);
    }
}
