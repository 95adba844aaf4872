package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** A compared store: its workloads, and the measurement of one trial of a workload. */
final class ComparedStore {
    private static final List<Long> CLIENT_PIDS =
            List.of(ProcessHandle.current().pid());
    /** The start of a trial, which is not counted, so that the throughput is that of a full pipeline. */
    private static final int LEAD_IN_MILLIS = 200;

    private static final int QUIET_MILLIS = 100;
    private static final long QUIET_CPU_NANOS = 20_000_000;
    private static final int MAX_QUIET_WAITS = 20;

    final String name;
    final OutcomeCounts outcomes;

    private final BenchmarkRun run;
    private final Supplier<List<Long>> pids;
    private final Map<String, Load.Workload> workloads = new HashMap<>();
    private final Map<String, Integer> inFlight = new HashMap<>();
    private final List<Runnable> afterTrialTasks = new ArrayList<>();

    /** The successes per second and the latencies of one trial. */
    record TrialResult(double perSecond, PhaseStats phase) {}

    /** Sends the requests of one trial, and returns when they have ended. */
    interface Trial {
        TrialResult run() throws InterruptedException;
    }

    /** @param pids returns the ids of the store's processes */
    ComparedStore(BenchmarkRun run, String name, OutcomeCounts outcomes, Supplier<List<Long>> pids) {
        this.run = run;
        this.name = name;
        this.outcomes = outcomes;
        this.pids = pids;
    }

    static void checkOptions(BenchmarkRun run) {
        if (run.builds.size() > 1) {
            throw new IllegalArgumentException(
                    "this scene measures one distribution; use bench/run scale requests --beside DIR to compare two");
        }
        checkLoadOptions(run);
    }

    static void checkLoadOptions(BenchmarkRun run) {
        if (run.intOption("keys") <= run.intOption("clients")) {
            throw new IllegalArgumentException("--keys must exceed --clients, which is " + run.intOption("clients")
                    + ", but is " + run.intOption("keys"));
        }
        if (!run.options.text("rate").matches("|[1-9][0-9]{0,5}")) {
            throw new IllegalArgumentException(
                    "--rate must be a whole number from 1 to 999999, not '" + run.options.text("rate") + "'");
        }
    }

    /** Registers work that follows every trial, outside the measurement. */
    void afterEachTrial(Runnable task) {
        afterTrialTasks.add(task);
    }

    /** Returns a workload that overwrites {@code --keys} keys in turn. */
    Load.Workload putWorkload(BiFunction<String, byte[], CompletableFuture<?>> put) {
        ValueGenerator values = new ValueGenerator(run.intOption("value-bytes"));
        AtomicLong sent = new AtomicLong();
        int keys = run.intOption("keys");
        return () -> {
            long number = sent.getAndIncrement();
            return outcomes.countUnknown(put.apply("put-" + ValueGenerator.key(number % keys), values.of(number)));
        };
    }

    void addWorkload(String workload, Load.Workload operations) {
        addWorkload(workload, run.intOption("clients"), operations);
    }

    /** @param requests the number of requests in flight at full speed */
    void addWorkload(String workload, int requests, Load.Workload operations) {
        workloads.put(workload, () -> outcomes.count(operations.next()));
        inFlight.put(workload, requests);
    }

    Load.Workload workload(String workload) {
        return workloads.get(workload);
    }

    /** Returns the median latency of a trial with one request in flight. Throws if a request fails. */
    double sequentialMedianMillis(String workload) throws InterruptedException {
        PhaseStats phase = runTrial(Load.closedLoop(1, workloads.get(workload))).phase;
        finishTrial();
        if (phase.failures() > 0) {
            throw new IllegalStateException("requests to " + name + " failed: " + phase.describeErrors());
        }
        return phase.percentileMillis(50);
    }

    /** Runs the workloads in turn until the given time of {@link System#nanoTime}, and each at least once. */
    void warmUp(List<String> names, long untilNanos) throws InterruptedException {
        do {
            StringBuilder line = new StringBuilder("warm-up of " + name + ", successes per second:");
            for (String workload : names) {
                Load load = Load.closedLoop(inFlight.get(workload), workloads.get(workload));
                line.append(' ').append(workload).append(' ').append(Math.round(runTrial(load).perSecond));
                finishTrial();
            }
            System.err.println(line);
        } while (System.nanoTime() - untilNanos < 0);
        awaitQuiet();
    }

    /** Returns a trial of {@code --millis}, at full speed or at {@code --rate}. */
    Trial turn(String workload) {
        String rate = run.options.text("rate");
        return () -> runTrial(
                rate.isEmpty()
                        ? Load.closedLoop(inFlight.get(workload), workloads.get(workload))
                        : Load.atRate(run.intOption("rate"), workloads.get(workload)));
    }

    /** Returns a trial at a fixed rate. */
    Trial trialAtRate(String workload, int perSecond, int millis) {
        return () -> runTrial(Load.atRate(perSecond, workloads.get(workload)), millis);
    }

    /** Returns the {@link #turn} of a workload as one side of a comparison. */
    Comparison.Side comparisonSide(String workload) {
        return new Comparison.Side(this, workload, turn(workload));
    }

    private TrialResult runTrial(Load load) throws InterruptedException {
        return runTrial(load, run.intOption("millis"));
    }

    private TrialResult runTrial(Load load, int millis) throws InterruptedException {
        try (Load started = load.start()) {
            TimeUnit.MILLISECONDS.sleep(LEAD_IN_MILLIS);
            PhaseStats phase = started.startPhase("measured");
            long successesBefore = outcomes.successes.sum();
            TimeUnit.MILLISECONDS.sleep(millis);
            return new TrialResult(
                    (outcomes.successes.sum() - successesBefore) / BenchmarkRun.secondsSince(phase.startNanos()),
                    phase);
        }
    }

    /**
     * Reports a trial and returns its successes per second. The CPU time includes the background work that follows.
     *
     * @param idlePids the other store that is running, whose CPU time disturbs the measurement
     */
    double measure(String row, Trial trial, List<Long> idlePids) throws IOException, InterruptedException {
        long successesBefore = outcomes.successes.sum();
        long failuresBefore = outcomes.failures.sum();
        long unknownBefore = outcomes.unknownOutcomes.sum();
        long clientCpuBefore = CpuNanos.totalOf(CLIENT_PIDS);
        long idleCpuBefore = CpuNanos.totalOf(idlePids);
        CpuNanos nodeCpuBefore = CpuNanos.of(pids());
        long startNanos = System.nanoTime();
        TrialResult result = trial.run();
        double idlePercent = 100.0 * (CpuNanos.totalOf(idlePids) - idleCpuBefore) / (System.nanoTime() - startNanos);
        long clientCpuNanos = CpuNanos.totalOf(CLIENT_PIDS) - clientCpuBefore;
        awaitQuiet();
        CpuNanos nodeCpu = CpuNanos.of(pids()).minus(nodeCpuBefore);
        double successes = outcomes.successes.sum() - successesBefore;
        long unknown = outcomes.unknownOutcomes.sum() - unknownBefore;
        run.report.add("successes/s", row, result.perSecond);
        run.report.add("p99, ms", row, result.phase.percentileMillis(99));
        run.report.add("nodes' CPU, us", row, nodeCpu.total() / 1e3 / successes);
        run.report.add("client's CPU, us", row, clientCpuNanos / 1e3 / successes);
        run.report.add("JIT, %", row, nodeCpu.jitPercent());
        if (!idlePids.isEmpty()) {
            run.report.add("idle store, % of a core", row, idlePercent);
        }
        run.report.addToTotal("unknown outcomes", row, unknown);
        run.report.addToTotal("other failures", row, outcomes.failures.sum() - failuresBefore - unknown);
        if (result.phase.failures() > 0) {
            System.err.println(row + ": " + result.phase.describeErrors());
        }
        finishTrial();
        return result.perSecond;
    }

    private void finishTrial() {
        outcomes.requireNoWrongResult(name);
        afterTrialTasks.forEach(Runnable::run);
    }

    /** Waits up to two seconds for background work to end. */
    void awaitQuiet() throws InterruptedException {
        for (int i = 0; i < MAX_QUIET_WAITS; i++) {
            long cpuNanosBefore = CpuNanos.totalOf(pids());
            TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
            if (CpuNanos.totalOf(pids()) - cpuNanosBefore <= QUIET_CPU_NANOS) {
                return;
            }
        }
    }

    List<Long> pids() {
        return pids.get();
    }
}
