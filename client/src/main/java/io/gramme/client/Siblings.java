package io.gramme.client;

import java.util.List;

/**
 * All live values of a key.
 *
 * @param all the siblings in the server's order; empty if the key has no value
 * @param context the causal context that covers all siblings and earlier deletes
 * @param etag the ETag of the whole record; empty if the key has no value
 */
public record Siblings<V>(List<Sibling<V>> all, Context context, String etag) {
    public Siblings {
        all = List.copyOf(all);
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
