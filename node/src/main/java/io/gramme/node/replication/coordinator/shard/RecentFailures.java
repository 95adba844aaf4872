package io.gramme.node.replication.coordinator.shard;

import java.util.Arrays;

/** Records when a request to each node last failed to arrive. Bounded by the number of node indices. */
final class RecentFailures {
    /** How long a failure counts as recent. */
    static final long WINDOW_NANOS = 1_000_000_000L;

    private static final long NEVER = Long.MIN_VALUE;

    private long[] failedAtNanos = {};
    private long[] responses = {};

    void recordFailure(int node, long nowNanos) {
        if (node >= failedAtNanos.length) {
            int oldLength = failedAtNanos.length;
            failedAtNanos = Arrays.copyOf(failedAtNanos, node + 1);
            Arrays.fill(failedAtNanos, oldLength, failedAtNanos.length, NEVER);
        }
        failedAtNanos[node] = nowNanos;
    }

    /** The number of the node's responses so far. */
    long responseCount(int node) {
        return node < responses.length ? responses[node] : 0;
    }

    void recordSuccess(int node) {
        if (node >= responses.length) {
            responses = Arrays.copyOf(responses, node + 1);
        }
        responses[node]++;
        if (node < failedAtNanos.length) {
            failedAtNanos[node] = NEVER;
        }
    }

    /** Whether the last attempt failed. */
    boolean hasFailed(int node) {
        return node < failedAtNanos.length && failedAtNanos[node] != NEVER;
    }

    /** Whether the last attempt failed less than a second ago. */
    boolean failedRecently(int node, long nowNanos) {
        return hasFailed(node) && nowNanos - failedAtNanos[node] < WINDOW_NANOS;
    }
}
