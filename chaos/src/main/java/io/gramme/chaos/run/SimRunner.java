package io.gramme.chaos.run;

import io.gramme.chaos.reach.CoverageCounts;
import io.gramme.chaos.sim.HistoryScenario;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.sim.Trace;
import io.gramme.chaos.sim.Verdict;
import io.gramme.chaos.swarm.PlannedScenario;
import io.gramme.chaos.swarm.SwarmPlan;
import io.gramme.history.HistoryWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Runs a scenario for each seed, prints failures with a command to reproduce them, saves their plans, and reports them by cause. */
final class SimRunner {
    private static final int SEEDS_PER_PROGRESS_LINE = 1000;
    /** The number of verdicts per job that may be pending behind a long seed. An interrupt loses them. */
    private static final int MAX_PENDING_PER_JOB = 32;

    private final Scenario scenario;
    private final SimOptions options;
    private final PrintStream out;
    private final BatchReport report = new BatchReport();
    private long seedCount;
    private long failures;
    private long events;
    private long virtualMillis;
    private Duration shrinkingCpu = Duration.ZERO;

    SimRunner(Scenario scenario, SimOptions options, PrintStream out) {
        this.scenario = scenario;
        this.options = options;
        this.out = out;
    }

    /** Returns the number of failed seeds. */
    long run() throws SimOptions.UsageException {
        if (options.output().historyFile() != null && !(scenario instanceof HistoryScenario)) {
            throw new SimOptions.UsageException(
                    "the scenario " + scenario.name() + " has no history; use --scenario strong");
        }
        String name = options.output().resultsFile();
        try {
            return runBatch(name == null ? null : Path.of(name));
        } catch (IOException e) {
            throw new SimOptions.UsageException("cannot use the result file " + name + ": " + e);
        }
    }

    private long runBatch(@Nullable Path file) throws IOException, SimOptions.UsageException {
        long firstSeed = ResultFile.resume(file, options, report, scenario.coverage());
        long earlierFailures = report.failures();
        Duration cpuAtStart = processCpu();
        if (firstSeed > options.firstSeed()) {
            out.printf(Locale.ROOT, "seeds %d..%d are already in %s%n", options.firstSeed(), firstSeed - 1, file);
        }
        try (ResultFile results = file == null ? ResultFile.none() : ResultFile.open(file, options)) {
            if (options.jobs() == 1) {
                for (long seed = firstSeed; seed <= options.lastSeed(); seed++) {
                    recordVerdict(seed, runSeed(seed), results);
                }
            } else {
                runInParallel(firstSeed, results);
            }
            if (seedCount > 0) {
                String summary = summary(firstSeed);
                results.writeLine(summary);
                out.println(summary);
            }
        }
        checkCoverage();
        Duration cpuPerSeed = seedCount == 0
                ? Duration.ZERO
                : processCpu().minus(cpuAtStart).minus(shrinkingCpu).dividedBy(seedCount);
        report.lines(options.unit(), cpuPerSeed).forEach(out::println);
        return failures + earlierFailures;
    }

    /** Includes the garbage collector and the compiler, which a batch has to pay for too. */
    private static Duration processCpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Counts insufficient coverage of the whole batch, including its resumed part, as a failure. */
    private void checkCoverage() {
        CoverageCounts coverage = scenario.coverage();
        if (coverage == null) {
            return;
        }
        out.println("coverage of these seeds:");
        coverage.lines().forEach(out::println);
        if (seedCount > 1) {
            out.println("features and faults that no seed of this invocation combined:");
            coverage.missingPairs().forEach(line -> out.println("  " + line));
        }
        List<String> missing = coverage.rareEvents(options.lastSeed() - options.firstSeed() + 1);
        missing.forEach(line -> out.println("insufficient coverage: " + line));
        failures += missing.size();
    }

    private record PendingRun(long seed, Future<Verdict> verdict) {}

    private void runInParallel(long firstSeed, ResultFile results) throws IOException {
        ExecutorService executor = Executors.newFixedThreadPool(options.jobs());
        Deque<PendingRun> running = new ArrayDeque<>();
        try {
            for (long seed = firstSeed; seed <= options.lastSeed(); seed++) {
                long taskSeed = seed;
                running.add(new PendingRun(seed, executor.submit(() -> runSeed(taskSeed))));
                if (running.size() > options.jobs() * MAX_PENDING_PER_JOB) {
                    await(running.remove(), results);
                }
            }
            while (!running.isEmpty()) {
                await(running.remove(), results);
            }
        } finally {
            executor.shutdownNow();
        }
    }

    private void await(PendingRun oldest, ResultFile results) throws IOException {
        try {
            recordVerdict(oldest.seed, oldest.verdict.get(), results);
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException("seed " + oldest.seed + " has no verdict", e);
        }
    }

    private void recordVerdict(long seed, Verdict verdict, ResultFile results) throws IOException {
        seedCount++;
        events += verdict.events();
        virtualMillis += verdict.virtualMillis();
        results.add(seed, verdict);
        boolean isNewCause =
                report.add(seed, verdict.passed() ? null : verdict.problems().get(0));
        if (!verdict.passed()) {
            failures++;
            verdict.problems().forEach(out::println);
            out.printf(Locale.ROOT, "%s %d failed; repeat: %s%n", options.unit(), seed, options.repeatCommand(seed));
            if (scenario instanceof PlannedScenario planned) {
                savePlan(scenario.name() + "-" + seed, planned.plan(seed, options.operations()), verdict, isNewCause);
            }
        }
        if (seedCount % SEEDS_PER_PROGRESS_LINE == 0) {
            out.printf(Locale.ROOT, "%d seeds, %d failed%n", seedCount, failures);
        }
    }

    private void savePlan(String name, SwarmPlan plan, Verdict verdict, boolean isNewCause) {
        FailedPlans plans = new FailedPlans(Path.of(options.output().plansDirectory()), out);
        plans.save(name, plan, verdict);
        if (isNewCause && options.output().shrink()) {
            Duration before = processCpu();
            plans.shrinkAndSave(name, plan, verdict);
            shrinkingCpu = shrinkingCpu.plus(processCpu().minus(before));
        }
    }

    private String summary(long firstSeed) {
        return String.format(
                Locale.ROOT,
                "%s: %ss %d..%d: %d failed; %d events, %d virtual seconds",
                options.description(),
                options.unit(),
                firstSeed,
                options.lastSeed(),
                failures,
                events,
                virtualMillis / 1000);
    }

    private Verdict runSeed(long seed) {
        Trace trace = options.output().trace() ? Trace.to(out::println) : Trace.hashOnly();
        String history = options.output().historyFile();
        try {
            if (history != null && scenario instanceof HistoryScenario historyScenario) {
                try (HistoryWriter writer = HistoryWriter.open(Path.of(history))) {
                    return historyScenario.run(seed, options.operations(), trace, writer);
                }
            }
            return scenario.run(seed, options.operations(), trace);
        } catch (IOException writeFailure) {
            return new Verdict(
                    List.of("cannot write the history to " + history + ": " + writeFailure), trace.hashText(), 0, 0);
        } catch (RuntimeException | AssertionError failure) {
            failure.printStackTrace(out);
            return new Verdict(List.of(failure.toString()), trace.hashText(), 0, 0);
        }
    }
}
