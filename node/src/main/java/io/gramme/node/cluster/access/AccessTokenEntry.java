package io.gramme.node.cluster.access;

/**
 * The mergeable state of a token that was created at runtime, stored under its hash. The only possible change is
 * revocation, which is permanent.
 *
 * @param createdBy the creator, as named in audit events
 * @param createdStamp hybrid logical clock timestamp
 * @param expiresMillis wall clock time, or 0 for never
 * @param revokedStamp hybrid logical clock timestamp, or 0 if not revoked
 */
public record AccessTokenEntry(
        AccessTokenSpec spec, String createdBy, long createdStamp, long expiresMillis, long revokedStamp) {
    public AccessTokenEntry {
        if (createdStamp <= 0 || expiresMillis < 0 || revokedStamp < 0) {
            throw new IllegalArgumentException(
                    "invalid token timestamps: " + createdStamp + ", " + expiresMillis + ", " + revokedStamp);
        }
    }

    /** Commutative, associative, idempotent. */
    AccessTokenEntry merge(AccessTokenEntry other) {
        long revoked = revokedStamp == 0 || other.revokedStamp == 0
                ? Math.max(revokedStamp, other.revokedStamp)
                : Math.min(revokedStamp, other.revokedStamp);
        return revoked == revokedStamp ? this : revoked(revoked);
    }

    AccessTokenEntry revoked(long stamp) {
        return new AccessTokenEntry(spec, createdBy, createdStamp, expiresMillis, stamp);
    }

    public boolean isRevoked() {
        return revokedStamp > 0;
    }

    public boolean isExpired(long nowMillis) {
        return expiresMillis > 0 && expiresMillis <= nowMillis;
    }

    boolean isLive(long nowMillis) {
        return !isRevoked() && !isExpired(nowMillis);
    }

    /** The creation time on the wall clock. */
    public long createdMillis() {
        return createdStamp >> 16;
    }
}
