package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.ObjectiveMetrics.Objective;

/**
 * The service level objectives of a bucket.
 *
 * @param availability the availability target, in requests per 100,000: 99,900 is 99.9 %
 * @param latencyNanos the 99th percentile latency target
 * @param bucketSpecific whether the objectives were set for this specific bucket
 */
public record ServiceLevel(int availability, long latencyNanos, boolean bucketSpecific) {
    private static final int SCALE = 100_000;
    private static final int LATENCY_TARGET = 99_000;

    /** Returns the share of requests that must meet an objective. */
    public double ratio(Objective objective) {
        return (double) target(objective) / SCALE;
    }

    /** Returns the share of requests that may miss an objective: the error budget. */
    public double allowedMissRatio(Objective objective) {
        return (double) (SCALE - target(objective)) / SCALE;
    }

    private int target(Objective objective) {
        return objective == Objective.AVAILABILITY ? availability : LATENCY_TARGET;
    }
}
