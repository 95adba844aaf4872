package io.gramme.bench.ycsb;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;
import site.ycsb.Workload;

/**
 * One client thread, which runs operations sequentially. At a fixed rate, latency is measured from an operation's
 * scheduled time, which avoids coordinated omission when the store stalls.
 */
final class LoadThread extends Thread {
    private final Workload workload;
    private final DB binding;
    private final boolean initialized;
    private final boolean insertsOnly;
    private final AtomicLong remaining;
    private final DB timedDb = new TimedDb();
    private final Histogram reads = new Histogram(3);
    private final Histogram writes = new Histogram(3);
    private long dueNanos;
    private long intervalNanos;
    private long startNanos;
    private long errors;
    private volatile long completedOperations;
    private volatile boolean stopped;

    /** @param remaining the number of operations not yet started, shared by all threads */
    LoadThread(Workload workload, DB binding, boolean initialized, boolean insertsOnly, AtomicLong remaining) {
        this.workload = workload;
        this.binding = binding;
        this.initialized = initialized;
        this.insertsOnly = insertsOnly;
        this.remaining = remaining;
    }

    /** Sets the time of the first operation and the interval, 0 for no pacing. Call before starting the thread. */
    void pace(long firstNanos, long periodNanos) {
        dueNanos = firstNanos;
        intervalNanos = periodNanos;
    }

    void requestStop() {
        stopped = true;
    }

    long completedOperations() {
        return completedOperations;
    }

    long errors() {
        return errors;
    }

    Histogram reads() {
        return reads;
    }

    Histogram writes() {
        return writes;
    }

    @Override
    public void run() {
        if (!initialized) {
            try {
                binding.init();
            } catch (DBException e) {
                throw new IllegalStateException(e);
            }
        }
        while (!stopped && remaining.getAndDecrement() > 0) {
            startNanos = intervalNanos == 0 ? System.nanoTime() : awaitDueTime();
            if (insertsOnly) {
                workload.doInsert(timedDb, null);
            } else {
                workload.doTransaction(timedDb, null);
            }
        }
    }

    private long awaitDueTime() {
        long scheduledNanos = dueNanos;
        dueNanos += intervalNanos;
        for (long waitNanos = scheduledNanos - System.nanoTime();
                waitNanos > 0 && !stopped;
                waitNanos = scheduledNanos - System.nanoTime()) {
            LockSupport.parkNanos(waitNanos);
        }
        return scheduledNanos;
    }

    private Status recordOutcome(Histogram latencies, Status status) {
        latencies.recordValue(Math.max(0, (System.nanoTime() - startNanos) / 1_000));
        if (!status.isOk()) {
            errors++;
        }
        completedOperations = reads.getTotalCount() + writes.getTotalCount();
        return status;
    }

    /** Wraps the binding to record latencies. */
    @SuppressWarnings("NonApiType") // the signature is YCSB's
    private final class TimedDb extends DB {
        @Override
        public Status read(String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
            return recordOutcome(reads, binding.read(table, key, fields, result));
        }

        @Override
        public Status update(String table, String key, Map<String, ByteIterator> values) {
            return recordOutcome(writes, binding.update(table, key, values));
        }

        @Override
        public Status insert(String table, String key, Map<String, ByteIterator> values) {
            return recordOutcome(writes, binding.insert(table, key, values));
        }

        @Override
        public Status delete(String table, String key) {
            return Status.NOT_IMPLEMENTED;
        }

        @Override
        public Status scan(
                String table,
                String startKey,
                int count,
                Set<String> fields,
                Vector<HashMap<String, ByteIterator>> result) {
            return Status.NOT_IMPLEMENTED;
        }
    }
}
