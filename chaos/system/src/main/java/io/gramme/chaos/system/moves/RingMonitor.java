package io.gramme.chaos.system.moves;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.workload.OwnerSelector;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.load.Threads;
import io.gramme.testkit.real.Operator;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Refreshes the clients' ring and writes a timeline entry once per second. */
final class RingMonitor implements AutoCloseable {
    private final Supplier<JsonNode> ring;
    private final OwnerSelector targets;
    private final Load load;
    private final @Nullable PrintWriter timeline;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile boolean closed;

    /** @param timeline a file, or {@code null} */
    RingMonitor(Supplier<JsonNode> ring, OwnerSelector targets, Load load, @Nullable String timeline) {
        this.ring = ring;
        this.targets = targets;
        this.load = load;
        try {
            this.timeline = timeline == null ? null : new PrintWriter(Files.newBufferedWriter(Path.of(timeline)), true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void start() {
        running = Threads.start("watch", this::run);
    }

    private void run() {
        long startNanos = System.nanoTime();
        while (!closed) {
            try {
                Threads.sleep(1_000);
                JsonNode currentRing = ring.get();
                targets.updateRing(currentRing);
                PhaseStats sample = load.takeSample();
                if (timeline != null) {
                    timeline.printf(
                            Locale.ROOT,
                            "%4d s  %-22s moving %3d  done %4d  p50 %7.1f  p99 %7.1f  max %7.1f  retried %d  in flight %d%n",
                            (System.nanoTime() - startNanos) / 1_000_000_000L,
                            load.phase().name,
                            Operator.countMoving(currentRing),
                            sample.requestCount(),
                            sample.percentileMillis(50),
                            sample.percentileMillis(99),
                            sample.maxMillis(),
                            sample.retries(),
                            load.inFlight());
                }
            } catch (CompletionException e) {
                // Retry in the next second.
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        running.join();
        if (timeline != null) {
            timeline.close();
        }
    }
}
