package io.gramme.node.store.storage.engine;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits new data to the rate at which compaction frees space, while compaction is behind. Writers are never stopped
 * until the backlog is gone, because a mass deletion can create a large backlog at once.
 *
 * <p>Thread-safe. The shards share one allowance, so a single busy shard can use all of it.
 */
final class WriteAllowance {
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean limited;

    /** Whether a write may proceed; if so, its bytes are deducted. The last write may overdraw the allowance. */
    boolean tryAcquire(long writeBytes) {
        if (!limited) {
            return true;
        }
        if (bytes.get() <= 0) {
            return false;
        }
        bytes.addAndGet(-writeBytes);
        return true;
    }

    /** Starts limiting, unless it has already started. Background executor only. */
    void startLimiting(long initialBytes) {
        if (!limited) {
            bytes.set(initialBytes);
            limited = true;
        }
    }

    /** Stops limiting. Background executor only. */
    void stopLimiting() {
        limited = false;
    }

    /** Passes three quarters of the freed space on to writers, so that the backlog shrinks. */
    void onFreed(long freedBytes) {
        if (limited) {
            bytes.addAndGet(freedBytes - freedBytes / 4);
        }
    }
}
