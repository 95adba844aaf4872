package io.gramme.node.cluster.access;

import java.util.Map;

/** The token table of a cluster without tokens, for tests that do not cover access control. */
public final class OpenAccess {
    private OpenAccess() {}

    public static AccessTokenTable get() {
        return new AccessTokenTable(Map.of(), true, false);
    }
}
