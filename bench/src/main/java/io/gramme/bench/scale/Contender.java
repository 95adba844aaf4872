package io.gramme.bench.scale;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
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

/** A compared store: its workloads, and the measurement of one turn of a workload. */
final class Contender {
    private static final List<Long> CLIENT = List.of(ProcessHandle.current().pid());
    /** The start of a turn, which is not counted, so that the throughput is that of a full pipeline. */
    private static final int LEAD_IN_MILLIS = 200;

    private static final int QUIET_MILLIS = 100;
    private static final long QUIET_CPU_NANOS = 20_000_000;
    private static final int MAX_QUIET_WAITS = 20;

    final String name;
    final Tally tally;

    private final Run run;
    private final Supplier<List<Long>> pids;
    private final Map<String, Load.Workload> workloads = new HashMap<>();
    private final List<Runnable> afterEachTurn = new ArrayList<>();

    /** The successes per second and the latencies of one turn. */
    record Rate(double perSecond, Phase phase) {}

    /** Sends the requests of one turn, and returns when they have ended. */
    interface Turn {
        Rate play() throws InterruptedException;
    }

    /** @param pids returns the ids of the store's processes */
    Contender(Run run, String name, Tally tally, Supplier<List<Long>> pids) {
        this.run = run;
        this.name = name;
        this.tally = tally;
        this.pids = pids;
    }

    static void checkOptions(Run run) {
        if (run.builds.size() > 1) {
            throw new IllegalArgumentException(
                    "this scene measures one distribution; use bench/run scale requests --beside DIR to compare two");
        }
        if (run.number("keys") <= run.number("clients")) {
            throw new IllegalArgumentException("--keys must exceed --clients, which is " + run.number("clients")
                    + ", but is " + run.number("keys"));
        }
        if (!run.options.text("rate").matches("|[1-9][0-9]{0,5}")) {
            throw new IllegalArgumentException(
                    "--rate must be a whole number from 1 to 999999, not '" + run.options.text("rate") + "'");
        }
    }

    /** Registers work that follows every turn, outside the measurement. */
    void afterEachTurn(Runnable work) {
        afterEachTurn.add(work);
    }

    /** Returns a workload that overwrites {@code --keys} keys in turn. */
    Load.Workload puts(BiFunction<String, byte[], CompletableFuture<?>> put) {
        Values values = new Values(run.number("value-bytes"));
        AtomicLong sent = new AtomicLong();
        int keys = run.number("keys");
        return () -> {
            long number = sent.getAndIncrement();
            return tally.change(put.apply("put-" + Values.key(number % keys), values.of(number)));
        };
    }

    void offer(String workload, Load.Workload operations) {
        workloads.put(workload, () -> tally.count(operations.next()));
    }

    /** Runs the workloads in turn until the given time of {@link System#nanoTime}, and each at least once. */
    void warmUp(List<String> names, long untilNanos) throws InterruptedException {
        do {
            StringBuilder line = new StringBuilder("warm-up of " + name + ", successes per second:");
            for (String workload : names) {
                Load load = Load.closedLoop(run.number("clients"), workloads.get(workload));
                line.append(' ').append(workload).append(' ').append(Math.round(play(load).perSecond));
                conclude();
            }
            System.err.println(line);
        } while (System.nanoTime() - untilNanos < 0);
        awaitQuiet();
    }

    /** Returns a turn of {@code --millis}, at full speed or at {@code --rate}. */
    Turn turn(String workload) {
        String rate = run.options.text("rate");
        return () -> play(
                rate.isEmpty()
                        ? Load.closedLoop(run.number("clients"), workloads.get(workload))
                        : Load.atRate(run.number("rate"), workloads.get(workload)));
    }

    /** Returns a turn at a fixed rate. */
    Turn turnAtRate(String workload, int perSecond, int millis) {
        return () -> play(Load.atRate(perSecond, workloads.get(workload)), millis);
    }

    /** Returns the {@link #turn} of a workload as one side of a comparison. */
    Comparison.Side side(String workload) {
        return new Comparison.Side(this, workload, turn(workload));
    }

    private Rate play(Load load) throws InterruptedException {
        return play(load, run.number("millis"));
    }

    private Rate play(Load load, int millis) throws InterruptedException {
        try (Load started = load.start()) {
            TimeUnit.MILLISECONDS.sleep(LEAD_IN_MILLIS);
            Phase phase = started.enter("measured");
            long before = tally.successes.sum();
            TimeUnit.MILLISECONDS.sleep(millis);
            return new Rate((tally.successes.sum() - before) / Run.secondsSince(phase.startNanos()), phase);
        }
    }

    /**
     * Reports a turn and returns its successes per second. The CPU time includes the background work that follows.
     *
     * @param idle the other store that is running, whose CPU time disturbs the measurement
     */
    double measure(String row, Turn turn, List<Long> idle) throws IOException, InterruptedException {
        long successesBefore = tally.successes.sum();
        long failuresBefore = tally.failures.sum();
        long unknownBefore = tally.unknown.sum();
        long clientBefore = CpuNanos.totalOf(CLIENT);
        long idleBefore = CpuNanos.totalOf(idle);
        CpuNanos nodesBefore = CpuNanos.of(pids());
        long startNanos = System.nanoTime();
        Rate rate = turn.play();
        double idlePercent = 100.0 * (CpuNanos.totalOf(idle) - idleBefore) / (System.nanoTime() - startNanos);
        long client = CpuNanos.totalOf(CLIENT) - clientBefore;
        awaitQuiet();
        CpuNanos nodes = CpuNanos.of(pids()).since(nodesBefore);
        double successes = tally.successes.sum() - successesBefore;
        long unknown = tally.unknown.sum() - unknownBefore;
        run.report.add("successes/s", row, rate.perSecond);
        run.report.add("p99, ms", row, rate.phase.millis(99));
        run.report.add("nodes' CPU, us", row, nodes.total() / 1e3 / successes);
        run.report.add("client's CPU, us", row, client / 1e3 / successes);
        run.report.add("JIT, %", row, nodes.compilerPercent());
        if (!idle.isEmpty()) {
            run.report.add("idle store, % of a core", row, idlePercent);
        }
        run.report.sum("unknown outcomes", row, unknown);
        run.report.sum("other failures", row, tally.failures.sum() - failuresBefore - unknown);
        if (rate.phase.failures() > 0) {
            System.err.println(row + ": " + rate.phase.errors());
        }
        conclude();
        return rate.perSecond;
    }

    private void conclude() {
        tally.requireNoWrongResult(name);
        afterEachTurn.forEach(Runnable::run);
    }

    private void awaitQuiet() throws InterruptedException {
        for (int i = 0; i < MAX_QUIET_WAITS; i++) {
            long before = CpuNanos.totalOf(pids());
            TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
            if (CpuNanos.totalOf(pids()) - before <= QUIET_CPU_NANOS) {
                return;
            }
        }
    }

    List<Long> pids() {
        return pids.get();
    }
}
