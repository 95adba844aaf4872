package io.gramme.node.replication.expiry;

import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.Sibling;

/**
 * Decides when an expired value may be emptied, in a way that no clock jump can bring forward. Pure.
 *
 * <p>It tracks since when the wall-clock time has advanced in step with the monotonic clock. A value may be emptied
 * once it has expired and that steady period is at least as long as its TTL. If the value was written before the period
 * began, the monotonic clock proves that its TTL has elapsed. If it was written during the period, the wall clock has
 * advanced by its TTL without a jump. A restart begins a new period, because the clock may have jumped meanwhile.
 */
final class SteadyTime {
    /** The time of something that does not happen. */
    static final long NEVER = Long.MAX_VALUE;
    /** Smaller deviations from the monotonic clock are measurement noise or drift. */
    static final long TOLERANCE_MILLIS = 5_000;
    /** Covers the tolerance, and the differences between clocks that count as correct. */
    static final long GRACE_MILLIS = 15_000;

    private long steadySinceMillis = NEVER;
    private long nowMillis;
    private long minOffsetMillis;
    private long maxOffsetMillis;

    /**
     * Takes a reading of both clocks.
     *
     * @param wallMillis the earliest of the known wall clocks; negative if too few are known
     * @return whether the previous steady period continues, so that due times calculated in it still hold
     */
    boolean observe(long wallMillis, long monotonicMillis) {
        long offsetMillis = wallMillis - monotonicMillis;
        nowMillis = wallMillis;
        minOffsetMillis = Math.min(minOffsetMillis, offsetMillis);
        maxOffsetMillis = Math.max(maxOffsetMillis, offsetMillis);
        if (isKnown() && wallMillis >= 0 && maxOffsetMillis - minOffsetMillis <= TOLERANCE_MILLIS) {
            return true;
        }
        steadySinceMillis = wallMillis < 0 ? NEVER : wallMillis;
        minOffsetMillis = offsetMillis;
        maxOffsetMillis = offsetMillis;
        return false;
    }

    boolean isKnown() {
        return steadySinceMillis != NEVER;
    }

    /** The wall-clock time of the last reading. */
    long nowMillis() {
        return nowMillis;
    }

    /** The time from which a version may be emptied if the steady period lasts, or {@link #NEVER}. */
    long dueMillis(Sibling version) {
        Content content = version.content();
        // The two times may come from different nodes; the earlier one gives the longer TTL.
        long writtenMillis = Math.min(content.lastModifiedMillis(), HybridClock.millis(version.hlc()));
        return content.emptied() ? NEVER : dueMillis(writtenMillis, content.expiryMillis());
    }

    /** Like {@link #dueMillis(Sibling)} for a value with these times, where an expiry of 0 means none. */
    long dueMillis(long writtenMillis, long expiryMillis) {
        if (expiryMillis == 0 || !isKnown()) {
            return NEVER;
        }
        long waitMillis = Math.max(0, steadySinceMillis - writtenMillis) + GRACE_MILLIS;
        return expiryMillis > NEVER - waitMillis ? NEVER : expiryMillis + waitMillis;
    }
}
