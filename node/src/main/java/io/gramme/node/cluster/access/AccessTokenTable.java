package io.gramme.node.cluster.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the access tokens that this node knows. */
public final class AccessTokenTable {
    private final Map<AccessTokenHash, Entry> entries;
    private final boolean open;
    private final boolean stale;

    /** The status of a token. */
    public enum AccessTokenStatus {
        /** The token is valid. */
        VALID,
        /** No node has reported this token. */
        UNKNOWN,
        REVOKED,
        EXPIRED,
        /** A token of the same name in this node's configuration overrides it. */
        REPLACED,
        /** This node has just started and has not yet received the token's current status. */
        NOT_YET_KNOWN
    }

    /**
     * The result of a token lookup.
     *
     * @param token {@code null} if the token is unknown
     */
    public record LookupResult(
            AccessTokenStatus status, @Nullable AccessTokenState token) {}

    /** A current or former token. */
    record Entry(AccessTokenState token, AccessTokenStatus status) {}

    /**
     * @param open no token has ever been created, so all requests are allowed
     * @param stale peers may have newer state, so only configured tokens can be trusted
     */
    AccessTokenTable(Map<AccessTokenHash, Entry> entries, boolean open, boolean stale) {
        this.entries = entries;
        this.open = open;
        this.stale = stale;
    }

    /** Whether requests need no token. */
    public boolean allowsAnonymous() {
        return open && !stale;
    }

    /** Whether this node is still waiting for the current tokens from its peers. */
    public boolean isStale() {
        return stale;
    }

    public LookupResult check(AccessTokenHash hash, long wallMillis) {
        Entry entry = entries.get(hash);
        if (entry == null) {
            return new LookupResult(stale ? AccessTokenStatus.NOT_YET_KNOWN : AccessTokenStatus.UNKNOWN, null);
        }
        AccessTokenState token = entry.token();
        if (entry.status() != AccessTokenStatus.VALID) {
            return new LookupResult(entry.status(), token);
        }
        return new LookupResult(
                token.isExpired(wallMillis) ? AccessTokenStatus.EXPIRED : AccessTokenStatus.VALID, token);
    }
}
