package io.gramme.node.cluster.access;

import java.util.Map;

/** The book of a cluster without tokens, for tests of what stands behind it. */
public final class OpenBook {
    private OpenBook() {}

    public static AccessTokenTable get() {
        return new AccessTokenTable(Map.of(), true, false);
    }
}
