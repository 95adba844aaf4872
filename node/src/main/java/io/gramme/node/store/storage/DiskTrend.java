package io.gramme.node.store.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how fast a disk fills, by a least-squares line through the last six hours. A gain of room, such as from
 * an enlarged volume or a drop, begins a new line. A loss never does, because a disk may fill in bursts. Thread-safe.
 */
public final class DiskTrend {
    private static final long SAMPLE_MILLIS = 60_000;
    private static final int MAX_SAMPLES = 360;
    /** These samples show how much the room normally varies, for example through compaction. */
    private static final int RECENT_SAMPLES = 30;
    /** A step is at least this part of the volume. */
    private static final int STEP_DIVISOR = 100;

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
    public synchronized void onMeasured(long room, long volumeBytes, long nowMillis) {
        roomBytes = Math.max(0, room);
        if (!samples.isEmpty() && isStep(room, volumeBytes / STEP_DIVISOR)) {
            samples.clear();
        }
        if (samples.isEmpty() || nowMillis - samples.getLast().millis >= SAMPLE_MILLIS) {
            samples.add(new Sample(nowMillis, room));
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.remove();
        }
    }

    /** Compares with the older half of the recent samples, because a drop frees its space over several minutes. */
    private boolean isStep(long room, long marginBytes) {
        long[] recent = samples.stream()
                .skip(Math.max(0, samples.size() - RECENT_SAMPLES))
                .mapToLong(Sample::roomBytes)
                .toArray();
        long earlierPeak =
                Arrays.stream(recent, 0, (recent.length + 1) / 2).max().orElseThrow();
        return room - earlierPeak > marginBytes;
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
