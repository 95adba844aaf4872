package io.gramme.node.replication.coordinator.write;

/**
 * Decides how long a forwarded write waits for its first candidate before it is hedged. Each hedge lengthens the delay,
 * so that an overload, or an owner whose clock is ahead, causes only a few. Pure; one per shard.
 */
final class ForwardDelays {
    private static final long MIN_DELAY_MILLIS = 20;
    private static final long MAX_DELAY_MILLIS = 1_000;
    private static final int MEANS_PER_DELAY = 4;
    private static final double GAIN = 1.0 / 16;

    private double meanMillis;

    long hedgeDelayMillis() {
        return Math.max(MIN_DELAY_MILLIS, Math.min(MAX_DELAY_MILLIS, (long) (MEANS_PER_DELAY * meanMillis)));
    }

    void onCompleted(long elapsedNanos) {
        add(elapsedNanos / 1e6);
    }

    /** Records an attempt that was replaced or has expired. Its latency is unknown, but longer than the delay. */
    void onHedged() {
        add((double) hedgeDelayMillis());
    }

    private void add(double millis) {
        meanMillis += (millis - meanMillis) * GAIN;
    }
}
