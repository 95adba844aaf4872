package io.gramme.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All live values of a key.
 *
 * @param all the siblings in the server's order; empty if the key has no value
 * @param context the causal context that covers all siblings and earlier deletes
 * @param etag the ETag of the whole record; empty if the key has no value
 * @param extras internal to the SDK; holds {@link #regions()}
 */
public record Siblings<V>(List<Sibling<V>> all, Context context, String etag, Extras extras) {
    public Siblings {
        all = List.copyOf(all);
    }

    /** Creates the result of a read in a cluster of one region. */
    public Siblings(List<Sibling<V>> all, Context context, String etag) {
        this(all, context, etag, Extras.NONE);
    }

    /**
     * Returns the regions that responded to the read; {@code null} if the cluster has only one, or if this is not the
     * result of a read of one key.
     */
    public @Nullable RegionsReached regions() {
        return extras.get(RegionsReached.EXTRAS_KEY, RegionsReached.class);
    }

    /** Returns whether the key has no value. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns whether the key has more than one value. */
    public boolean isConflict() {
        return all.size() > 1;
    }
}
