package io.gramme.node.store.storage;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Estimates how fast a disk fills, by a least-squares line through the last six hours. Thread-safe. */
public final class DiskTrend {
    private static final long SAMPLE_MILLIS = 60_000;
    private static final int MAX_SAMPLES = 360;
    private static final double HOUR_MILLIS = 3_600_000;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long roomBytes;

    private record Sample(long millis, long roomBytes) {}

    /**
     * @param roomBytes the space that is left below the watermark
     * @param seconds the period that the rate covers; 0 while there is none
     * @param bytesPerHour negative if the disk is emptying
     */
    public record Forecast(long roomBytes, long seconds, long bytesPerHour) {
        /** The time until the disk refuses new values, or -1 if it is not filling. */
        public long secondsUntilFull() {
            return bytesPerHour <= 0 ? -1 : (long) (3_600.0 * roomBytes / bytesPerHour);
        }
    }

    /** @param room the space below the watermark, which is negative beyond it */
    public synchronized void onMeasured(long room, long nowMillis) {
        roomBytes = Math.max(0, room);
        if (samples.isEmpty() || nowMillis - samples.getLast().millis >= SAMPLE_MILLIS) {
            samples.add(new Sample(nowMillis, room));
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.remove();
        }
    }

    /** Returns {@code null} before the first measurement. */
    public synchronized @Nullable Forecast forecast() {
        if (samples.size() < 2) {
            return samples.isEmpty() ? null : new Forecast(roomBytes, 0, 0);
        }
        Sample first = samples.getFirst();
        double meanMillis = samples.stream()
                .mapToLong(sample -> sample.millis - first.millis)
                .average()
                .orElse(0);
        double covariance = 0;
        double variance = 0;
        for (Sample sample : samples) {
            double millis = (double) (sample.millis - first.millis) - meanMillis;
            covariance += millis * (double) (first.roomBytes - sample.roomBytes);
            variance += millis * millis;
        }
        return new Forecast(
                roomBytes,
                (samples.getLast().millis - first.millis) / 1_000,
                Math.round(HOUR_MILLIS * covariance / variance));
    }
}
