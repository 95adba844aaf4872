package io.gramme.chaos.system.upgrade;

import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Increments numbered counters in turn during a change, and reports the latencies and errors.
 *
 * @param name what the operations are called in the log, in the plural
 */
record CountingLoad(String name, Consumer<String> log, Consumer<String> onFault) {
    /** Enough for every node to be the first owner of some. */
    static final int COUNTERS = 32;

    /** Returns whether all increments succeeded. A failure is reported as a fault. */
    boolean runDuring(Runnable change, int perSecond, IntFunction<CompletableFuture<?>> increment) {
        AtomicInteger sent = new AtomicInteger();
        Load load = Load.atRate(perSecond, () -> increment.apply(sent.getAndIncrement() % COUNTERS));
        try (load) {
            load.start();
            change.run();
        }
        Phase phase = load.phase();
        log.accept(String.format(
                Locale.ROOT,
                "%d %s: p50 %.0f ms, p99 %.0f ms, slowest %.0f ms; errors: %s",
                phase.requests(),
                name,
                phase.millis(50),
                phase.millis(99),
                phase.maxMillis(),
                phase.errors()));
        if (phase.failures() > 0) {
            onFault.accept(name + " failed: " + phase.errors());
        }
        return phase.failures() == 0;
    }
}
