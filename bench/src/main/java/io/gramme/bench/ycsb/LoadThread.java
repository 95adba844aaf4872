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
    private final boolean connected;
    private final boolean inserts;
    private final AtomicLong remaining;
    private final DB timed = new TimedDb();
    private final Histogram reads = new Histogram(3);
    private final Histogram writes = new Histogram(3);
    private long dueNanos;
    private long intervalNanos;
    private long startNanos;
    private long errors;
    private volatile long done;
    private volatile boolean stopped;

    /** @param remaining the number of operations not yet started, shared by all threads */
    LoadThread(Workload workload, DB binding, boolean connected, boolean inserts, AtomicLong remaining) {
        this.workload = workload;
        this.binding = binding;
        this.connected = connected;
        this.inserts = inserts;
        this.remaining = remaining;
    }

    /** Sets the time of the first operation and the interval, 0 for no pacing. Call before starting the thread. */
    void pace(long firstNanos, long apart) {
        dueNanos = firstNanos;
        intervalNanos = apart;
    }

    void end() {
        stopped = true;
    }

    long done() {
        return done;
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
        if (!connected) {
            try {
                binding.init();
            } catch (DBException failed) {
                throw new IllegalStateException(failed);
            }
        }
        while (!stopped && remaining.getAndDecrement() > 0) {
            startNanos = intervalNanos == 0 ? System.nanoTime() : awaitDueTime();
            if (inserts) {
                workload.doInsert(timed, null);
            } else {
                workload.doTransaction(timed, null);
            }
        }
    }

    private long awaitDueTime() {
        long due = dueNanos;
        dueNanos += intervalNanos;
        for (long wait = due - System.nanoTime(); wait > 0 && !stopped; wait = due - System.nanoTime()) {
            LockSupport.parkNanos(wait);
        }
        return due;
    }

    private Status ended(Histogram times, Status status) {
        times.recordValue(Math.max(0, (System.nanoTime() - startNanos) / 1_000));
        if (!status.isOk()) {
            errors++;
        }
        done = reads.getTotalCount() + writes.getTotalCount();
        return status;
    }

    /** Wraps the binding to record latencies. */
    @SuppressWarnings("NonApiType") // the signature is YCSB's
    private final class TimedDb extends DB {
        @Override
        public Status read(String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
            return ended(reads, binding.read(table, key, fields, result));
        }

        @Override
        public Status update(String table, String key, Map<String, ByteIterator> values) {
            return ended(writes, binding.update(table, key, values));
        }

        @Override
        public Status insert(String table, String key, Map<String, ByteIterator> values) {
            return ended(writes, binding.insert(table, key, values));
        }

        @Override
        public Status delete(String table, String key) {
            return Status.NOT_IMPLEMENTED;
        }

        @Override
        public Status scan(
                String table,
                String first,
                int count,
                Set<String> fields,
                Vector<HashMap<String, ByteIterator>> result) {
            return Status.NOT_IMPLEMENTED;
        }
    }
}
