package io.gramme.bench.scale;

import io.gramme.testkit.load.PhaseStats;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Compares the latency of operations, with one request in flight. In each round, every operation is repeated for {@code
 * --seconds}, and its median is divided by that of the first operation, the baseline.
 */
final class LatencyComparison {
    private static final long WARM_UP_TRIAL_NANOS = 250_000_000;

    private final BenchmarkRun run;
    private final BenchmarkRun.Build build;
    private final List<NamedOperation> operations = new ArrayList<>();

    interface Operation {
        /** Performs the operation, and returns a verification of its result that runs outside the measured time. */
        Runnable perform();
    }

    private record NamedOperation(String name, Operation operation) {}

    LatencyComparison(BenchmarkRun run, BenchmarkRun.Build build) {
        this.run = run;
        this.build = build;
    }

    LatencyComparison add(String name, Operation operation) {
        operations.add(new NamedOperation(name, operation));
        return this;
    }

    /** Reports the time of a single call. */
    void once(String name, Operation operation) {
        run.report.add(
                build,
                name + ", ms",
                repeat(new NamedOperation(name, operation), 0).maxMillis());
    }

    void warmUp() {
        for (long startNanos = System.nanoTime(); BenchmarkRun.secondsSince(startNanos) < run.intOption("warm"); ) {
            operations.forEach(named -> repeat(named, WARM_UP_TRIAL_NANOS));
        }
    }

    void measure() {
        for (int round = 0; round < run.intOption("rounds"); round++) {
            List<PhaseStats> phases = operations.stream()
                    .map(named -> repeat(named, TimeUnit.SECONDS.toNanos(run.intOption("seconds"))))
                    .toList();
            PhaseStats baseline = phases.get(0);
            for (PhaseStats phase : phases) {
                run.report.add(build, phase.name + ", p50, ms", phase.percentileMillis(50));
                run.report.add(build, phase.name + ", p90, ms", phase.percentileMillis(90));
            }
            for (PhaseStats phase : phases.subList(1, phases.size())) {
                run.report.add(
                        build,
                        phase.name + ", ratio to " + baseline.name,
                        phase.percentileMillis(50) / baseline.percentileMillis(50));
            }
        }
    }

    private static PhaseStats repeat(NamedOperation named, long durationNanos) {
        PhaseStats phase = new PhaseStats(named.name);
        do {
            long startNanos = System.nanoTime();
            Runnable verification = named.operation.perform();
            phase.recordLatency(startNanos, System.nanoTime());
            verification.run();
        } while (System.nanoTime() - phase.startNanos() < durationNanos);
        return phase;
    }
}
