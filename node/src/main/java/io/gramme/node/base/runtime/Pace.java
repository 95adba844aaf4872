package io.gramme.node.base.runtime;

import org.jspecify.annotations.Nullable;

/** Estimates the rate and the remaining time of long work from its recent progress. Pure: time is an argument. */
public final class Pace {
    /** The rate is that of the last one to two periods of at least this time and progress, which comes in steps. */
    private static final long PERIOD_MILLIS = 30_000;

    private static final double PERIOD_FRACTION = 0.02;

    private @Nullable Sample older;
    private @Nullable Sample newer;
    private double fraction;

    private record Sample(long millis, double fraction) {}

    /** @param fraction the finished part, from 0 to 1 */
    public record Estimate(double fraction, double fractionPerSecond) {
        public long remainingSeconds() {
            return (long) Math.ceil((1 - fraction) / fractionPerSecond);
        }
    }

    /** A smaller fraction than the last one means that the work has begun again. */
    public void onProgress(long nowMillis, double finishedFraction) {
        if (newer == null || finishedFraction < fraction) {
            older = new Sample(nowMillis, finishedFraction);
            newer = older;
        } else if (nowMillis - newer.millis >= PERIOD_MILLIS && finishedFraction - newer.fraction >= PERIOD_FRACTION) {
            older = newer;
            newer = new Sample(nowMillis, finishedFraction);
        }
        fraction = finishedFraction;
    }

    /** Returns {@code null} until the work has advanced. The rate falls while it stands still. */
    public @Nullable Estimate estimate(long nowMillis) {
        return older == null || fraction <= older.fraction || nowMillis <= older.millis
                ? null
                : new Estimate(fraction, (fraction - older.fraction) * 1e3 / (nowMillis - older.millis));
    }
}
