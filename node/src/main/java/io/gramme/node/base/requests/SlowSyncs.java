package io.gramme.node.base.requests;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import java.util.List;

/**
 * Tracks the slowest log fsyncs of the last hour, which distinguish a slow disk from a slow network. The list is kept
 * on the control loop, because the log writer may be blocked in an fsync.
 */
public final class SlowSyncs {
    private final Clock clock;
    private final SerialExecutor control;
    private final Slowest<Sync> slowest = new Slowest<>();

    /**
     * One fsync.
     *
     * @param atMillis the wall clock time at its end
     * @param records the number of records that it made durable
     */
    public record Sync(long atMillis, long nanos, int records, long bytes) {}

    public SlowSyncs(Clock clock, SerialExecutor control) {
        this.clock = clock;
        this.control = control;
    }

    /** Wraps the metrics of one storage thread to observe its fsyncs. */
    public StorageMetrics observe(StorageMetrics metrics) {
        return new SyncObserver(metrics);
    }

    /** Control loop only. */
    List<Sync> list() {
        return slowest.list(clock.monotonicNanos());
    }

    private final class SyncObserver extends StorageMetrics {
        private final StorageMetrics metrics;
        /** A thread-local copy of the durations, so that only slow fsyncs are sent to the control loop. */
        private final Slowest<Long> localSlowest = new Slowest<>();

        SyncObserver(StorageMetrics metrics) {
            this.metrics = metrics;
        }

        @Override
        public void synced(long nanos, int records, long bytes) {
            metrics.synced(nanos, records, bytes);
            long now = clock.monotonicNanos();
            if (localSlowest.accepts(nanos, now)) {
                localSlowest.add(nanos, nanos, now);
                Sync sync = new Sync(clock.wallMillis(), nanos, records, bytes);
                control.execute(() -> slowest.add(sync, nanos, now));
            }
        }

        @Override
        public void read(long nanos) {
            metrics.read(nanos);
        }

        @Override
        public void prefetched() {
            metrics.prefetched();
        }

        @Override
        public void compacted(long bytesRead, long bytesWritten) {
            metrics.compacted(bytesRead, bytesWritten);
        }

        @Override
        public void runBuilt(long entries, long nanos) {
            metrics.runBuilt(entries, nanos);
        }

        @Override
        public void unreadable() {
            metrics.unreadable();
        }

        @Override
        public void refused(RefusalReason refusal) {
            metrics.refused(refusal);
        }

        @Override
        public void diskFull(boolean isFull) {
            metrics.diskFull(isFull);
        }

        @Override
        public void diskUsage(Kind kind, long bytes) {
            metrics.diskUsage(kind, bytes);
        }

        @Override
        public void logicalBytes(long bytes) {
            metrics.logicalBytes(bytes);
        }

        @Override
        public void compression(boolean active) {
            metrics.compression(active);
        }

        @Override
        public void nameIndexPending(long partitions) {
            metrics.nameIndexPending(partitions);
        }

        @Override
        public void indexesBuilding(long count) {
            metrics.indexesBuilding(count);
        }

        @Override
        public void keys(long keys) {
            metrics.keys(keys);
        }
    }
}
