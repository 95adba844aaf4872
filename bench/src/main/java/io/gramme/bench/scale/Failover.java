package io.gramme.bench.scale;

import io.gramme.testkit.Await;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures the longest time for which any one key accepts no write after a node is killed. Each key receives a new put at
 * a fixed interval even while earlier ones hang, so the gap does not depend on the client's timeouts.
 */
final class Failover {
    static final List<String> KEYS =
            IntStream.range(0, 16).mapToObj(i -> "probe-" + i).toList();

    private static final int LEAD_IN_SECONDS = 2;
    private static final int MIN_SECONDS_AFTER_KILL = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Registers<?> store;
    private final Tally tally;
    private final byte[] value;
    private final int perSecond;
    private final long[] lastSuccessNanos = new long[KEYS.size()];
    private long longestNanos;
    private int sent;

    /** The node on which most of {@link #KEYS} depend. */
    interface Victim {
        /** Sends {@code kill -9}. */
        void kill();

        /** Returns when the cluster is whole again. */
        void restart() throws IOException, InterruptedException;
    }

    /** @param perSecond the rate of puts to all keys together */
    Failover(Registers<?> store, byte[] value, int perSecond) {
        this.store = store;
        this.tally = new Tally(store::isUnknown);
        this.value = value;
        this.perSecond = perSecond;
    }

    /** Reports one kill, and returns its gap in milliseconds. */
    double measure(Victim victim, Report report, String row) throws IOException, InterruptedException {
        Phase phase;
        double gapMillis;
        try (Load load = Load.atRate(perSecond, () -> {
                    int key = sent++ % KEYS.size();
                    return tally.count(tally.change(store.put(KEYS.get(key), value)))
                            .thenRun(() -> succeeded(key));
                })
                .start()) {
            awaitAllKeys(LEAD_IN_SECONDS, load.phase());
            phase = load.enter("killed");
            takeLongestMillis();
            victim.kill();
            awaitAllKeys(MIN_SECONDS_AFTER_KILL, phase);
            gapMillis = takeLongestMillis();
        }
        victim.restart();
        report.add("longest gap, ms", row, gapMillis);
        report.sum("unknown outcomes", row, tally.unknown.sum());
        report.sum("other failures", row, tally.failures.sum() - tally.unknown.sum());
        System.err.println(row + ": errors: " + phase.errors());
        return gapMillis;
    }

    /** Sleeps, and then waits until every key accepts a further write. */
    private void awaitAllKeys(int seconds, Phase phase) throws InterruptedException {
        TimeUnit.SECONDS.sleep(seconds);
        long since = System.nanoTime();
        Await.until(
                "a key accepts no writes", TIMEOUT, () -> allSucceededSince(since) ? "" : "errors: " + phase.errors());
    }

    private synchronized boolean allSucceededSince(long nanos) {
        return Arrays.stream(lastSuccessNanos).allMatch(last -> last != 0 && last - nanos > 0);
    }

    private synchronized void succeeded(int key) {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastSuccessNanos[key]);
        lastSuccessNanos[key] = now;
    }

    private synchronized double takeLongestMillis() {
        double millis = longestNanos / 1e6;
        longestNanos = 0;
        return millis;
    }
}
