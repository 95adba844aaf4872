package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import io.gramme.testkit.load.Responses;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Checks expectations and collects their violations, so that one run reports all of them. Not thread-safe. */
record Violations(RealCluster cluster, List<String> messages) {
    /** Enough for every node to be the first owner of some. */
    static final int COUNTERS = 32;

    void add(String message) {
        messages.add(message);
    }

    /** Sends a request, and expects a status and a body that contains some text. */
    void expect(RealNode node, RawRequest request, int status, String bodyPart) {
        RawAnswer response = cluster.exchange(node, request);
        if (response.status() != status || !Responses.text(response).contains(bodyPart)) {
            add(String.format(
                    "%s responded to %s with %.1000s instead of %d %s",
                    node.name(), request, Responses.describe(response), status, bodyPart));
        }
    }

    /**
     * Increments numbered counters in turn during a change, logs the latencies, and expects no increment to fail.
     *
     * @param name what the operations are called in the log, in the plural
     * @return whether all increments succeeded
     */
    boolean expectIncrements(String name, Runnable change, int perSecond, IntFunction<CompletableFuture<?>> increment) {
        AtomicInteger sent = new AtomicInteger();
        Load load = Load.upToRate(
                perSecond, UpgradeOptions.MAX_IN_FLIGHT, () -> increment.apply(sent.getAndIncrement() % COUNTERS));
        try (load) {
            load.start();
            change.run();
        }
        PhaseStats phase = load.phase();
        log(
                "  %d %s: p50 %.0f ms, p99 %.0f ms, slowest %.0f ms; errors: %s",
                phase.requestCount(),
                name,
                phase.percentileMillis(50),
                phase.percentileMillis(99),
                phase.maxMillis(),
                phase.describeErrors());
        if (phase.failures() > 0) {
            add(name + " failed: " + phase.describeErrors());
        }
        return phase.failures() == 0;
    }
}
