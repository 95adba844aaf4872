package io.gramme.node.replication.expiry;

import java.util.Arrays;

/**
 * Predicts how many bytes a scan of one partition would free, so that a partition is scanned only when that is worth
 * reading its index. Pure, and of constant size.
 *
 * <p>Values are counted in time ranges that double in length, starting at the last scan. All bytes of a range count as
 * due with its earliest value, and overwritten values are not deducted. The forecast may therefore call for a scan too
 * early, but never too late, and that scan makes a more precise forecast.
 */
final class ExpiryForecast {
    /** A scan must free this much for each key that it visits. It is also the most that expired values waste. */
    static final long BYTES_PER_KEY = 64;

    private static final int RANGES = 24;
    private static final long FIRST_RANGE_MILLIS = 4_000;

    private final long lastScanMillis;
    private final long[] bytes = new long[RANGES];
    private final long[] earliestMillis = new long[RANGES];
    private long keys;

    ExpiryForecast(long lastScanMillis) {
        this.lastScanMillis = lastScanMillis;
        Arrays.fill(earliestMillis, SteadyTime.NEVER);
    }

    /** Counts keys that the scan has visited. */
    void addKeys(int count) {
        keys += count;
    }

    /** Counts a value that may be emptied from the given time on. */
    void add(long dueMillis, int valueBytes) {
        if (dueMillis == SteadyTime.NEVER) {
            return;
        }
        long distance = Math.max(0, dueMillis - lastScanMillis) / FIRST_RANGE_MILLIS;
        int range = Math.min(RANGES - 1, Long.SIZE - Long.numberOfLeadingZeros(distance));
        bytes[range] += valueBytes;
        earliestMillis[range] = Math.min(earliestMillis[range], dueMillis);
    }

    boolean shouldScan(long nowMillis) {
        long dueBytes = 0;
        for (int range = 0; range < RANGES; range++) {
            dueBytes += earliestMillis[range] <= nowMillis ? bytes[range] : 0;
        }
        return dueBytes > keys * BYTES_PER_KEY;
    }
}
