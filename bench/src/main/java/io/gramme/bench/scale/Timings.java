package io.gramme.bench.scale;

import io.gramme.testkit.load.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Compares the latency of operations, with one request in flight. In each round, every operation is repeated for {@code
 * --seconds}, and its median is divided by that of the first operation, the baseline.
 */
final class Timings {
    private static final long WARM_UP_TURN_NANOS = 250_000_000;

    private final Run run;
    private final Run.Build build;
    private final List<Named> operations = new ArrayList<>();

    interface Operation {
        /** Performs the operation, and returns a verification of its result that runs outside the measured time. */
        Runnable perform();
    }

    private record Named(String name, Operation operation) {}

    Timings(Run run, Run.Build build) {
        this.run = run;
        this.build = build;
    }

    Timings add(String name, Operation operation) {
        operations.add(new Named(name, operation));
        return this;
    }

    /** Reports the time of a single call. */
    void once(String name, Operation operation) {
        run.report.add(
                build, name + ", ms", repeat(new Named(name, operation), 0).maxMillis());
    }

    void warmUp() {
        for (long startNanos = System.nanoTime(); Run.secondsSince(startNanos) < run.number("warm"); ) {
            operations.forEach(one -> repeat(one, WARM_UP_TURN_NANOS));
        }
    }

    void measure() {
        for (int round = 0; round < run.number("rounds"); round++) {
            List<Phase> phases = operations.stream()
                    .map(one -> repeat(one, TimeUnit.SECONDS.toNanos(run.number("seconds"))))
                    .toList();
            Phase baseline = phases.get(0);
            for (Phase phase : phases) {
                run.report.add(build, phase.name + ", p50, ms", phase.millis(50));
                run.report.add(build, phase.name + ", p90, ms", phase.millis(90));
            }
            for (Phase phase : phases.subList(1, phases.size())) {
                run.report.add(
                        build, phase.name + ", ratio to " + baseline.name, phase.millis(50) / baseline.millis(50));
            }
        }
    }

    private static Phase repeat(Named one, long nanos) {
        Phase phase = new Phase(one.name);
        do {
            long startNanos = System.nanoTime();
            Runnable verification = one.operation.perform();
            phase.done(startNanos, System.nanoTime());
            verification.run();
        } while (System.nanoTime() - phase.startNanos() < nanos);
        return phase;
    }
}
