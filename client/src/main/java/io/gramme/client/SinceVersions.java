package io.gramme.client;

import io.gramme.ring.Key;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Supplies the {@code Gramme-Since} of changes of strong keys. Any number is safe for a new change, and a recent
 * version of any key saves a round trip. A change that an application sends again under its own request id must keep
 * its first number, so that a node rejects it once its receipt may have been dropped. Thread-safe.
 */
final class SinceVersions {
    /** The number of request ids that are remembered. */
    static final int MAX_CLAIMS = 10_000;

    /** A version is a time in milliseconds, followed by a counter of this many bits. */
    private static final int COUNTER_BITS = 16;
    /** Keeps a version from the local clock behind those of the nodes, although clocks differ a little. */
    private static final long CLOCK_MARGIN_MILLIS = 5_000;

    private record ChangeId(Key key, String requestId) {}

    private final Map<ChangeId, SharedSince> claims = new LinkedHashMap<>();
    private final LongSupplier wallMillis;
    /** Updated without a lock, because a lost update only leaves a slightly older version. */
    private volatile long recentVersion = 1;

    private volatile boolean isClockAhead;

    SinceVersions(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Uses the clock too, because a new or idle client's version would be too old to retry a failed first attempt. */
    long recentVersion() {
        return isClockAhead ? recentVersion : Math.max(recentVersion, versionFromClock());
    }

    private long versionFromClock() {
        return (wallMillis.getAsLong() - CLOCK_MARGIN_MILLIS) << COUNTER_BITS;
    }

    void onSeen(long version) {
        if (version > recentVersion) {
            recentVersion = version;
        }
    }

    /** Adopts the version that a node named in a {@code too-late} response, even if it is lower. */
    void onTooLate(long version) {
        recentVersion = version;
        isClockAhead = version < versionFromClock();
    }

    /** Registers a call with an application's request id, before its first attempt. */
    synchronized SharedSince claim(Key key, String requestId) {
        ChangeId changeId = new ChangeId(key, requestId);
        SharedSince existing = claims.get(changeId);
        if (existing != null) {
            existing.isJoined = true;
            return existing;
        }
        SharedSince claim = new SharedSince(changeId, recentVersion());
        claims.put(changeId, claim);
        if (claims.size() > MAX_CLAIMS) {
            claims.remove(claims.keySet().iterator().next());
        }
        return claim;
    }

    /**
     * The {@code since} that all calls with one key and request id share. It is fixed once a second call has joined.
     */
    final class SharedSince {
        private final ChangeId changeId;
        private volatile long since;
        private volatile boolean isJoined;

        private SharedSince(ChangeId changeId, long since) {
            this.changeId = changeId;
            this.since = since;
        }

        long since() {
            return since;
        }

        boolean isJoined() {
            return isJoined;
        }

        /** Changes the number, unless another call has joined. */
        void restart(long version) {
            synchronized (SinceVersions.this) {
                if (!isJoined) {
                    since = version;
                }
            }
        }

        /** Forgets the id after a call without effect, unless another call has joined. */
        void withdraw() {
            synchronized (SinceVersions.this) {
                if (!isJoined) {
                    claims.remove(changeId, this);
                }
            }
        }
    }
}
