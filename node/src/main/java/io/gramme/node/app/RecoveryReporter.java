package io.gramme.node.app;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Reports the progress of recovery to the readiness probe and, every ten seconds, to the log. The start of a rebuild is
 * logged immediately; a quick ordinary start logs nothing. Confined to the thread that opens the store.
 */
final class RecoveryReporter implements Consumer<RecoveryProgress> {
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final Consumer<String> probe;
    private final Consumer<String> log;
    private long lastLogNanos;

    RecoveryReporter(Clock clock, Consumer<String> probe, Consumer<String> log) {
        this.clock = clock;
        this.probe = probe;
        this.log = log;
        this.lastLogNanos = clock.monotonicNanos();
    }

    @Override
    public void accept(RecoveryProgress progress) {
        probe.accept(progress.text());
        long nowNanos = clock.monotonicNanos();
        boolean rebuildStarts = progress.rebuiltGroups() > 0 && progress.segmentsRead() == 0;
        if (rebuildStarts || nowNanos - lastLogNanos >= LOG_INTERVAL_NANOS) {
            lastLogNanos = nowNanos;
            log.accept(progress.text());
        }
    }
}
