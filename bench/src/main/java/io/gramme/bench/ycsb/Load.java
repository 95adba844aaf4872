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
final class Load {
    private static final double MICROS = 1_000;
    private static final double P99 = 99;
    /** Delays a fixed-rate schedule until the threads have started, so their start-up does not count as latency. */
    private static final long START_NANOS = 200_000_000;

    private final List<LoadThread> threads = new ArrayList<>();
    private final List<Long> pids;
    private final long startNanos;
    private final long clientNanos;
    private final long serverNanos;
    private long tookNanos;
    private long clientCost;
    private long serverCost;

    /**
     * The work of a load phase.
     *
     * @param inserts true to insert each record once, false to run the workload's reads and updates
     * @param operations the total number of operations
     * @param rate operations per second, or 0 for no limit
     */
    record Plan(boolean inserts, long operations, int rate) {}

    /**
     * Starts one thread for each binding.
     *
     * @param ready the number of bindings that are already connected; the others connect during the measurement
     * @param pids the server processes
     */
    Load(Workload workload, List<DB> bindings, int ready, Plan plan, List<Long> pids) {
        this.startNanos = System.nanoTime() + (plan.rate() == 0 ? 0 : START_NANOS);
        this.pids = pids;
        this.clientNanos = cpuNanos(ProcessHandle.current().pid());
        this.serverNanos = serversNanos();
        AtomicLong left = new AtomicLong(plan.operations());
        long apart = plan.rate() == 0 ? 0 : 1_000_000_000L * bindings.size() / plan.rate();
        for (int i = 0; i < bindings.size(); i++) {
            LoadThread thread = new LoadThread(workload, bindings.get(i), i < ready, plan.inserts(), left);
            thread.pace(startNanos + apart * i / bindings.size(), apart);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    private long serversNanos() {
        return pids.stream().mapToLong(Load::cpuNanos).sum();
    }

    private static long cpuNanos(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .map(Duration::toNanos)
                .orElse(0L);
    }

    WarmUpDetector.Totals totals() throws IOException {
        long own = ProcessHandle.current().pid();
        long compilerNanos = CompilerTime.nanos(own);
        for (long pid : pids) {
            compilerNanos += CompilerTime.nanos(pid);
        }
        long done = threads.stream().mapToLong(LoadThread::done).sum();
        return new WarmUpDetector.Totals(done, cpuNanos(own) + serversNanos(), compilerNanos);
    }

    /** Waits until all planned operations have completed. */
    void awaitEnd() throws InterruptedException {
        for (LoadThread thread : threads) {
            thread.join();
        }
        account();
    }

    /** Stops the load. Elapsed time and CPU time end now, but operations in flight still count as completed. */
    void end() throws InterruptedException {
        account();
        threads.forEach(LoadThread::end);
        for (LoadThread thread : threads) {
            thread.join();
        }
    }

    private void account() {
        tookNanos = System.nanoTime() - startNanos;
        clientCost = cpuNanos(ProcessHandle.current().pid()) - clientNanos;
        serverCost = serversNanos() - serverNanos;
    }

    /**
     * Returns tab-separated results: op/s; the mean and p99 latency of reads, then of writes, in ms; errors; and the
     * CPU time per operation of the client and of the servers, in microseconds.
     */
    String line() {
        Histogram reads = new Histogram(3);
        Histogram writes = new Histogram(3);
        long errors = 0;
        for (LoadThread thread : threads) {
            reads.add(thread.reads());
            writes.add(thread.writes());
            errors += thread.errors();
        }
        long all = Math.max(1, reads.getTotalCount() + writes.getTotalCount());
        return String.format(
                Locale.ROOT,
                "%.0f\t%s\t%s\t%d\t%.1f\t%.1f",
                all * 1e9 / tookNanos,
                latencies(reads),
                latencies(writes),
                errors,
                clientCost / MICROS / all,
                serverCost / MICROS / all);
    }

    private static String latencies(Histogram times) {
        return String.format(
                Locale.ROOT, "%.2f\t%.2f", times.getMean() / MICROS, times.getValueAtPercentile(P99) / MICROS);
    }
}
