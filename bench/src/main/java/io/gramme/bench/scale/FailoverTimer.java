package io.gramme.bench.scale;

import io.gramme.testkit.Await;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures the longest time for which any one key accepts no write after a node is killed. Each key receives a new put
 * at a fixed interval even while earlier ones hang, so the gap does not depend on the client's timeouts.
 */
final class FailoverTimer {
    static final List<String> KEYS =
            IntStream.range(0, 16).mapToObj(i -> "probe-" + i).toList();

    private static final int LEAD_IN_SECONDS = 2;
    private static final int MIN_SECONDS_AFTER_KILL = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Registers<?> store;
    private final OutcomeCounts outcomes;
    private final byte[] value;
    private final int perSecond;
    private final long[] lastSuccessNanos = new long[KEYS.size()];
    private long longestGapNanos;
    private int putsSent;

    /** The node on which most of {@link #KEYS} depend. */
    interface Victim {
        /** Sends {@code kill -9}. */
        void kill();

        /** Returns when all nodes are running again. */
        void restart() throws IOException, InterruptedException;
    }

    /** @param perSecond the rate of puts to all keys together */
    FailoverTimer(Registers<?> store, byte[] value, int perSecond) {
        this.store = store;
        this.outcomes = new OutcomeCounts(store::isOutcomeUnknown);
        this.value = value;
        this.perSecond = perSecond;
    }

    /** Reports one kill, and returns its gap in milliseconds. */
    double measure(Victim victim, Report report, String row) throws IOException, InterruptedException {
        PhaseStats phase;
        double gapMillis;
        try (Load load = Load.atRate(perSecond, () -> {
                    int key = putsSent++ % KEYS.size();
                    return outcomes.count(outcomes.countUnknown(store.put(KEYS.get(key), value)))
                            .thenRun(() -> onSuccess(key));
                })
                .start()) {
            awaitAllKeys(LEAD_IN_SECONDS, load.phase());
            phase = load.startPhase("killed");
            resetLongestGapMillis();
            victim.kill();
            awaitAllKeys(MIN_SECONDS_AFTER_KILL, phase);
            gapMillis = resetLongestGapMillis();
        }
        victim.restart();
        report.add("longest gap, ms", row, gapMillis);
        report.addToTotal("unknown outcomes", row, outcomes.unknownOutcomes.sum());
        report.addToTotal("other failures", row, outcomes.failures.sum() - outcomes.unknownOutcomes.sum());
        System.err.println(row + ": errors: " + phase.describeErrors());
        return gapMillis;
    }

    /** Sleeps, and then waits until every key accepts a further write. */
    private void awaitAllKeys(int seconds, PhaseStats phase) throws InterruptedException {
        TimeUnit.SECONDS.sleep(seconds);
        long sinceNanos = System.nanoTime();
        Await.until(
                "a key accepts no writes",
                TIMEOUT,
                () -> allSucceededSince(sinceNanos) ? "" : "errors: " + phase.describeErrors());
    }

    private synchronized boolean allSucceededSince(long nanos) {
        return Arrays.stream(lastSuccessNanos).allMatch(last -> last != 0 && last - nanos > 0);
    }

    private synchronized void onSuccess(int key) {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos[key]);
        lastSuccessNanos[key] = now;
    }

    private synchronized double resetLongestGapMillis() {
        double millis = longestGapNanos / 1e6;
        longestGapNanos = 0;
        return millis;
    }
}
