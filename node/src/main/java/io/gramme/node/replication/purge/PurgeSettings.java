package io.gramme.node.replication.purge;

/**
 * The timing of purges.
 *
 * @param delayMillis how long a record must have been deleted or expired
 * @param passMillis the shortest pause between two passes over the partitions
 * @param retryMillis the delay before a blocked purge is retried
 */
public record PurgeSettings(long delayMillis, long passMillis, long retryMillis) {
    private static final long MIN_PASS_MILLIS = 5_000;
    private static final long MAX_PASS_MILLIS = 3_600_000;
    private static final long MAX_RETRY_MILLIS = 600_000;

    public PurgeSettings {
        if (delayMillis < 0 || passMillis < 1 || retryMillis < 1) {
            throw new IllegalArgumentException("invalid purge settings: after " + delayMillis + " ms, pass "
                    + passMillis + " ms, retry " + retryMillis + " ms");
        }
    }

    /** Derives a pass interval short enough that records are purged soon after they are due. */
    public static PurgeSettings withDelay(long delayMillis) {
        long intervalMillis = Math.max(MIN_PASS_MILLIS, Math.min(MAX_PASS_MILLIS, delayMillis / 24));
        return new PurgeSettings(delayMillis, intervalMillis, Math.min(MAX_RETRY_MILLIS, intervalMillis));
    }

    /**
     * Returns the pause after a pass. It is a millisecond for each index entry that the pass scanned and left in place,
     * so that the load of the scans does not grow with the store, but no longer than a record waits for its purge.
     */
    long pauseMillis(long remainingEntries) {
        return Math.max(passMillis, Math.min(delayMillis, remainingEntries));
    }

    /** Returns how long the owner of a given rank waits before it takes over. The first owner does not wait. */
    long takeoverDelayMillis(int rank) {
        return rank * (passMillis + retryMillis);
    }
}
