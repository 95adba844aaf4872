package io.gramme.node.cluster.access;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the access tokens that this node knows. */
public final class AccessTokenTable {
    private final Map<AccessTokenHash, Line> lines;
    private final boolean open;
    private final boolean behind;

    /** The status of a token. */
    public enum AccessTokenStatus {
        /** The token is valid. */
        GOOD,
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
    public record Verdict(
            AccessTokenStatus status, @Nullable AccessTokenState token) {}

    /** A current or former token. */
    record Line(AccessTokenState token, AccessTokenStatus status) {}

    /**
     * @param open no token has ever been created, so all requests are allowed
     * @param behind peers may have newer state, so only configured tokens can be trusted
     */
    AccessTokenTable(Map<AccessTokenHash, Line> lines, boolean open, boolean behind) {
        this.lines = lines;
        this.open = open;
        this.behind = behind;
    }

    /** Whether requests need no token. */
    public boolean isOpen() {
        return open && !behind;
    }

    /** Whether this node is still waiting for the current tokens from its peers. */
    public boolean isBehind() {
        return behind;
    }

    public Verdict check(AccessTokenHash hash, long wallMillis) {
        Line line = lines.get(hash);
        if (line == null) {
            return new Verdict(behind ? AccessTokenStatus.NOT_YET_KNOWN : AccessTokenStatus.UNKNOWN, null);
        }
        AccessTokenState token = line.token();
        if (line.status() != AccessTokenStatus.GOOD) {
            return new Verdict(line.status(), token);
        }
        return new Verdict(token.isExpired(wallMillis) ? AccessTokenStatus.EXPIRED : AccessTokenStatus.GOOD, token);
    }
}
