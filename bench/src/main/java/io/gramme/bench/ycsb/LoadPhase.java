package io.gramme.bench.ycsb;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import site.ycsb.DB;
import site.ycsb.Workload;

/** One load phase: starts the client threads and collects their throughput, latencies and CPU time. */
final class LoadPhase {
    private static final double NANOS_PER_MICRO = 1_000;
    private static final double MICROS_PER_MILLI = 1_000;
    private static final double P99 = 99;
    /** Delays a fixed-rate schedule until the threads have started, so their start-up does not count as latency. */
    private static final long START_DELAY_NANOS = 200_000_000;

    private final List<LoadThread> threads = new ArrayList<>();
    private final List<Long> pids;
    private final long startNanos;
    private final long clientStartCpuNanos;
    private final long serverStartCpuNanos;
    private long elapsedNanos;
    private long clientCpuNanos;
    private long serverCpuNanos;

    /**
     * The work of a load phase.
     *
     * @param isInsert true to insert each record once, false to run the workload's reads and updates
     * @param operations the total number of operations
     * @param rate operations per second, or 0 for no limit
     */
    record Plan(boolean isInsert, long operations, int rate) {}

    /**
     * Starts one thread for each binding.
     *
     * @param connectedCount the number of bindings that are already connected; the others connect during the
     *     measurement
     * @param pids the server processes
     */
    LoadPhase(Workload workload, List<DB> bindings, int connectedCount, Plan plan, List<Long> pids) {
        this.startNanos = System.nanoTime() + (plan.rate() == 0 ? 0 : START_DELAY_NANOS);
        this.pids = pids;
        this.clientStartCpuNanos = cpuNanos(ProcessHandle.current().pid());
        this.serverStartCpuNanos = totalServerCpuNanos();
        AtomicLong remaining = new AtomicLong(plan.operations());
        long intervalNanos = plan.rate() == 0 ? 0 : 1_000_000_000L * bindings.size() / plan.rate();
        for (int i = 0; i < bindings.size(); i++) {
            LoadThread thread =
                    new LoadThread(workload, bindings.get(i), i < connectedCount, plan.isInsert(), remaining);
            thread.pace(startNanos + intervalNanos * i / bindings.size(), intervalNanos);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    private long totalServerCpuNanos() {
        return pids.stream().mapToLong(LoadPhase::cpuNanos).sum();
    }

    private static long cpuNanos(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toNanos)
                .orElse(0L);
    }

    WarmUpDetector.Totals totals() throws IOException {
        long clientPid = ProcessHandle.current().pid();
        long compilerNanos = CompilerTime.nanos(clientPid);
        for (long pid : pids) {
            compilerNanos += CompilerTime.nanos(pid);
        }
        long completed =
                threads.stream().mapToLong(LoadThread::completedOperations).sum();
        return new WarmUpDetector.Totals(completed, cpuNanos(clientPid) + totalServerCpuNanos(), compilerNanos);
    }

    /** Waits until all planned operations have completed. */
    void awaitEnd() throws InterruptedException {
        for (LoadThread thread : threads) {
            thread.join();
        }
        recordUsage();
    }

    /** Stops the load. Elapsed time and CPU time end now, but operations in flight still count as completed. */
    void stop() throws InterruptedException {
        recordUsage();
        threads.forEach(LoadThread::requestStop);
        for (LoadThread thread : threads) {
            thread.join();
        }
    }

    private void recordUsage() {
        elapsedNanos = System.nanoTime() - startNanos;
        clientCpuNanos = cpuNanos(ProcessHandle.current().pid()) - clientStartCpuNanos;
        serverCpuNanos = totalServerCpuNanos() - serverStartCpuNanos;
    }

    /**
     * Returns tab-separated results: op/s; the mean and p99 latency of reads, then of writes, in ms; errors; and the
     * CPU time per operation of the client and of the servers, in microseconds.
     */
    String resultLine() {
        Histogram reads = new Histogram(3);
        Histogram writes = new Histogram(3);
        long errors = 0;
        for (LoadThread thread : threads) {
            reads.add(thread.reads());
            writes.add(thread.writes());
            errors += thread.errors();
        }
        long operations = Math.max(1, reads.getTotalCount() + writes.getTotalCount());
        return String.format(
                Locale.ROOT,
                "%.0f\t%s\t%s\t%d\t%.1f\t%.1f",
                operations * 1e9 / elapsedNanos,
                formatLatencies(reads),
                formatLatencies(writes),
                errors,
                clientCpuNanos / NANOS_PER_MICRO / operations,
                serverCpuNanos / NANOS_PER_MICRO / operations);
    }

    private static String formatLatencies(Histogram histogram) {
        return String.format(
                Locale.ROOT,
                "%.2f\t%.2f",
                histogram.getMean() / MICROS_PER_MILLI,
                histogram.getValueAtPercentile(P99) / MICROS_PER_MILLI);
    }
}
