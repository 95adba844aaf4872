package io.gramme.node.replication.coordinator;

import java.util.List;

/**
 * The conditions that a key's current versions must meet for a write to proceed.
 *
 * @param ifMatch ETags of which one must match the current ETag; empty for no condition
 * @param ifNoneMatchAny the key must not exist ({@code If-None-Match: *})
 * @param rejectSiblings the write must not leave siblings
 */
public record Preconditions(List<String> ifMatch, boolean ifNoneMatchAny, boolean rejectSiblings) {
    public static final Preconditions NONE = new Preconditions(List.of(), false, false);

    public Preconditions {
        ifMatch = List.copyOf(ifMatch);
    }

    public boolean isEmpty() {
        return ifMatch.isEmpty() && !ifNoneMatchAny && !rejectSiblings;
    }

    /** Whether the conditions depend on which versions the key has, and not only on its existence. */
    public boolean namesVersion() {
        return rejectSiblings || !(ifMatch.isEmpty() || ifMatch.contains("*"));
    }
}
