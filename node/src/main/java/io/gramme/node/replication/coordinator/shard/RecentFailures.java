package io.gramme.node.replication.coordinator.shard;

import java.util.Arrays;

/** Records when a request to each node last failed to arrive. Bounded by the number of node indices. */
final class RecentFailures {
    /** How long a failure counts as recent. */
    static final long MEMORY_NANOS = 1_000_000_000L;

    private static final long NEVER = Long.MIN_VALUE;

    private long[] failedAt = {};

    void failed(int node, long nowNanos) {
        if (node >= failedAt.length) {
            int before = failedAt.length;
            failedAt = Arrays.copyOf(failedAt, node + 1);
            Arrays.fill(failedAt, before, failedAt.length, NEVER);
        }
        failedAt[node] = nowNanos;
    }

    void arrived(int node) {
        if (node < failedAt.length) {
            failedAt[node] = NEVER;
        }
    }

    /** Whether the last attempt failed less than a second ago. */
    boolean failedRecently(int node, long nowNanos) {
        return node < failedAt.length && failedAt[node] != NEVER && nowNanos - failedAt[node] < MEMORY_NANOS;
    }
}
