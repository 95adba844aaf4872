package io.gramme.chaos.system.moves;

import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.load.Threads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects stalls of the whole machine, which no process can prevent. A thread runs a short fixed task every few
 * milliseconds and measures its <em>CPU</em> time. Scheduling delays, garbage collection and other threads do not
 * increase that time, but a hypervisor that deschedules the virtual machine does, often without reporting it as
 * {@code steal}.
 */
final class StallDetector implements AutoCloseable {
    /** The sampling interval: at most a third of a relevant stall, and long enough for negligible overhead. */
    private static final long SAMPLE_INTERVAL_NANOS = 16_000_000;

    private static final int TASK_ITERATIONS = 60_000;
    private static final int BASELINE_SAMPLES = 200;
    /** Hyperthreading and cold caches alone can make the task two or three times slower. */
    private static final int STALL_FACTOR = 4;
    /** Slow samples closer together than this count as one stall. */
    private static final long MERGE_GAP_NANOS = 30_000_000;

    /** A stall also delays the sampling thread, so it is detected late. */
    private static final long MARGIN_BEFORE_NANOS = 40_000_000;

    private static final long MARGIN_AFTER_NANOS = 50_000_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private final List<long[]> stalls = new ArrayList<>();
    private volatile boolean closed;
    private volatile int sink;

    /** Calibrates the task's usual duration, then starts monitoring. */
    void start() {
        running = Threads.start("machine", this::run);
    }

    private void run() {
        long baseline = measureBaselineNanos();
        while (!closed) {
            LockSupport.parkNanos(SAMPLE_INTERVAL_NANOS);
            long startNanos = System.nanoTime();
            if (timeTaskNanos() > STALL_FACTOR * baseline) {
                add(startNanos, System.nanoTime());
            }
        }
    }

    private long measureBaselineNanos() {
        long[] samples = new long[BASELINE_SAMPLES];
        for (int i = 0; i < BASELINE_SAMPLES && !closed; i++) {
            LockSupport.parkNanos(SAMPLE_INTERVAL_NANOS);
            samples[i] = timeTaskNanos();
        }
        Arrays.sort(samples);
        return samples[BASELINE_SAMPLES / 2];
    }

    private long timeTaskNanos() {
        long before = threads.getCurrentThreadCpuTime();
        int hash = sink;
        for (int i = 0; i < TASK_ITERATIONS; i++) {
            hash = hash * 31 + (hash >>> 7) + i;
        }
        sink = hash;
        return threads.getCurrentThreadCpuTime() - before;
    }

    private synchronized void add(long from, long to) {
        long[] last = stalls.isEmpty() ? null : stalls.get(stalls.size() - 1);
        if (last != null && from - last[1] < MERGE_GAP_NANOS) {
            last[1] = to;
        } else {
            stalls.add(new long[] {from, to});
        }
    }

    /** Returns the stalls that affected an interval of {@link System#nanoTime()}. */
    synchronized List<Stall> stallsBetween(long fromNanos, long toNanos) {
        return stalls.stream()
                .map(stall -> new Stall(stall[0], stall[1]))
                .filter(stall -> stall.affects(fromNanos, toNanos))
                .toList();
    }

    /** Returns a phase's p99 in milliseconds, without the requests that these stalls affected. */
    static double p99Without(List<Stall> stalls, PhaseStats phase) {
        return phase.p99MillisExcluding((due, end) -> stalls.stream().anyMatch(stall -> stall.affects(due, end)));
    }

    /** A stall, on the clock of {@link System#nanoTime()}. */
    record Stall(long fromNanos, long toNanos) {
        /** Includes a margin after the stall, during which the backlog is cleared. */
        boolean affects(long from, long to) {
            return fromNanos - MARGIN_BEFORE_NANOS - to <= 0 && toNanos + MARGIN_AFTER_NANOS - from >= 0;
        }

        long nanos() {
            return toNanos - fromNanos;
        }
    }

    @Override
    public void close() {
        closed = true;
        running.join();
    }
}
