package io.gramme.node.replication.feed;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.FeedMetrics;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;

/** The dependencies of one shard's feeds. All but the limits are confined to the shard's event loop. */
record FeedPorts(
        CoordinatorPorts shard,
        SerialExecutor loop,
        Coordinator coordinator,
        MemberLogs logs,
        FeedLimits limits,
        Background background) {
    private static final Backoff RETRY_BACKOFF = new Backoff(10, 1_000);

    long nowNanos() {
        return shard.clock().monotonicNanos();
    }

    long wallMillis() {
        return shard.clock().wallMillis();
    }

    FeedMetrics metrics() {
        return shard.metrics().feeds();
    }

    /** Runs a task after a delay that doubles with the number of earlier failures. */
    void retry(int failures, Runnable task) {
        shard.timers().schedule(RETRY_BACKOFF.delay(failures), task);
    }
}
