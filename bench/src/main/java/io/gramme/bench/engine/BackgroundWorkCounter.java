package io.gramme.bench.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the engine's background work: bytes read by compaction and entries written to sorted runs. Thread-safe. */
final class BackgroundWorkCounter implements StorageMetrics {
    private final AtomicLong compactedBytes = new AtomicLong();
    private final AtomicLong runEntries = new AtomicLong();

    @Override
    public void compacted(long bytesRead, long bytesWritten) {
        compactedBytes.addAndGet(bytesRead);
    }

    @Override
    public void runBuilt(long entries, long nanos) {
        runEntries.addAndGet(entries);
    }

    long compactedBytes() {
        return compactedBytes.get();
    }

    long runEntries() {
        return runEntries.get();
    }
}
