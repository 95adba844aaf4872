package io.gramme.node.cluster.access;

/**
 * The mergeable state of a token that was created at runtime, stored under its hash. The only possible change is
 * revocation, which is permanent.
 *
 * @param createdBy the creator, as named in audit events
 * @param createdTimestamp hybrid logical clock timestamp
 * @param expiresMillis wall clock time, or 0 for never
 * @param revokedTimestamp hybrid logical clock timestamp, or 0 if not revoked
 */
public record AccessTokenEntry(
        AccessTokenSpec spec, String createdBy, long createdTimestamp, long expiresMillis, long revokedTimestamp) {
    public AccessTokenEntry {
        if (createdTimestamp <= 0 || expiresMillis < 0 || revokedTimestamp < 0) {
            throw new IllegalArgumentException(
                    "invalid token timestamps: " + createdTimestamp + ", " + expiresMillis + ", " + revokedTimestamp);
        }
    }

    /** Commutative, associative, idempotent. */
    AccessTokenEntry merge(AccessTokenEntry other) {
        long mergedRevocation = revokedTimestamp == 0 || other.revokedTimestamp == 0
                ? Math.max(revokedTimestamp, other.revokedTimestamp)
                : Math.min(revokedTimestamp, other.revokedTimestamp);
        return mergedRevocation == revokedTimestamp ? this : withRevocation(mergedRevocation);
    }

    AccessTokenEntry withRevocation(long timestamp) {
        return new AccessTokenEntry(spec, createdBy, createdTimestamp, expiresMillis, timestamp);
    }

    public boolean isRevoked() {
        return revokedTimestamp > 0;
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis > 0 && expiresMillis <= nowMillis;
    }

    boolean isLive(long nowMillis) {
        return !isRevoked() && !isExpired(nowMillis);
    }

    /** The creation time on the wall clock. */
    public long createdMillis() {
        return createdTimestamp >> 16;
    }
}
