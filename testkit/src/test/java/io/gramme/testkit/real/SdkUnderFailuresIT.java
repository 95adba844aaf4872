package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.ClientListener;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.RingView;
import io.gramme.client.Versioned;
import io.gramme.ring.Key;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.load.Threads;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Measures one client's errors and latency while one of six nodes is killed and another is paused. CI sends a few
 * hundred requests with long timeouts and no p99 limit, because a busy machine alone would exceed the strict limits.
 * {@code ./chaos/run real --tests SdkUnderFailuresIT} sends more, with the default timeouts and the p99 limit.
 *
 * <p>The test uses only keys with two live owners. If both failed nodes own a key, a quorum of two may miss earlier
 * writes.
 */
@Tag("slow")
class SdkUnderFailuresIT {
    private static final boolean STRICT = Boolean.getBoolean("gramme.strict");
    private static final int REQUESTS = STRICT ? 5_000 : 300;
    private static final int ROUNDS = STRICT ? 3 : 1;
    private static final Duration WARM_UP = Duration.ofSeconds(STRICT ? 75 : 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String BUCKET = "sdk-under-failures";
    private static final int THREADS = 8;
    private static final int PAUSE_MILLIS = 10;

    @RegisterExtension
    final FreshCluster freshCluster = new FreshCluster(6);

    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<String> failedAttempts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger completedRequests = new AtomicInteger();
    private volatile boolean stopped;

    /** A completed request: its kind, end time and duration. */
    private record Sample(String kind, long endNanos, long durationNanos) {}

    @Test
    void aKilledAndAPausedNodeCauseNoErrorsAndLittleLatency(RealCluster cluster) {
        GrammeClient.Builder builder = cluster.clientBuilder().listener(new ClientListener() {
            @Override
            public void onAttempt(URI node, String method, int status, Duration elapsed) {
                if (status == 0 || status >= 500) {
                    failedAttempts.add(method + " at " + node + ": " + status + " after " + elapsed.toMillis() + " ms");
                }
            }
        });
        if (!STRICT) {
            builder.attemptTimeout(Duration.ofSeconds(4)).requestTimeout(Duration.ofSeconds(20));
        }
        try (GrammeClient client = builder.build()) {
            Bucket<String, String> bucket = client.bucket(BUCKET, Codec.utf8(), Codec.utf8());
            List<Thread> threads = new ArrayList<>();
            RingView ring = client.ring();
            for (int i = 0; i < THREADS; i++) {
                int number = i;
                threads.add(new Thread(() -> runWorker(bucket, ring, number), "sdk-" + i));
            }
            threads.forEach(Thread::start);
            try {
                warmUp();
                List<Double> ratios = new ArrayList<>();
                for (int round = 1; round <= ROUNDS; round++) {
                    ratios.add(round(cluster, round));
                }
                Collections.sort(ratios);
                double median = ratios.get(ROUNDS / 2);
                System.out.printf(
                        Locale.ROOT,
                        "SDK: %d requests, %d failures, %d attempts failed; p99 with failures / quiet: %.1f, the median of %d%n",
                        completedRequests.get(),
                        failures.size(),
                        failedAttempts.size(),
                        median,
                        ROUNDS);
                assertThat(failures).as("failed attempts: %s", failedAttempts).isEmpty();
                if (STRICT) {
                    assertThat(median).isLessThanOrEqualTo(3.0);
                }
            } finally {
                stopped = true;
                Await.until(
                        "worker threads did not stop",
                        Duration.ofSeconds(30),
                        () -> threads.stream().anyMatch(Thread::isAlive) ? "at least one is running" : "");
            }
        }
    }

    /** Seven JVMs on a few cores need a minute of load before JIT compilation stops dominating latency. */
    private void warmUp() {
        long endNanos = System.nanoTime() + WARM_UP.toNanos();
        measureP99Millis(REQUESTS / 3);
        Await.until("the warm-up did not finish", TIMEOUT, () -> System.nanoTime() - endNanos >= 0 ? "" : "warming up");
    }

    /** Returns the p99 with one node killed and one paused, divided by the baseline p99. */
    private double round(RealCluster cluster, int round) {
        long baselineMillis = measureP99Millis(REQUESTS);
        cluster.node(2).kill();
        cluster.node(3).pause();
        long faultNanos = System.nanoTime();
        long faultyMillis = measureP99Millis(2 * REQUESTS);
        System.out.printf(
                "SDK: round %d: p99 quiet %d ms, with a node killed and one paused %d ms; slower than three times quiet: %s%n",
                round, baselineMillis, faultyMillis, countSlowRequests(3 * baselineMillis, faultNanos));
        if (round < ROUNDS) {
            cluster.heal();
            Await.until(
                    "hints were not delivered", TIMEOUT, () -> cluster.hints() == 0 ? "" : cluster.hints() + " hints");
        }
        return (double) faultyMillis / baselineMillis;
    }

    /** Waits for the given number of requests and returns their p99 in milliseconds. */
    private long measureP99Millis(int requests) {
        samples.clear();
        int goal = completedRequests.get() + requests;
        Await.until(
                "the load has stalled",
                TIMEOUT,
                () -> completedRequests.get() >= goal ? "" : completedRequests.get() + " of " + goal);
        long[] sorted =
                samples.stream().mapToLong(Sample::durationNanos).sorted().toArray();
        return sorted[sorted.length * 99 / 100] / 1_000_000;
    }

    /** Counts the requests slower than the limit, by kind and by ten-second interval after the fault. */
    private Map<String, Integer> countSlowRequests(long limitMillis, long faultNanos) {
        Map<String, Integer> counts = new TreeMap<>();
        for (Sample sample : samples) {
            if (sample.durationNanos() > limitMillis * 1_000_000) {
                long interval = (sample.endNanos() - faultNanos) / 10_000_000_000L;
                counts.merge(
                        String.format(Locale.ROOT, "%s in second %3d", sample.kind(), 10 * interval), 1, Integer::sum);
            }
        }
        return counts;
    }

    private static boolean keepsAQuorum(RingView ring, String key) {
        return ring.owners(Key.of(BUCKET, key)).stream()
                        .filter(owner ->
                                owner.name().equals("n2") || owner.name().equals("n3"))
                        .count()
                < 2;
    }

    private void runWorker(Bucket<String, String> bucket, RingView ring, int thread) {
        for (int i = 0; !stopped; i++) {
            String key = thread + "-" + i;
            if (!keepsAQuorum(ring, key)) {
                continue;
            }
            runTimed("put " + key, () -> bucket.put(key, key, Context.none()));
            runTimed("get " + key, () -> {
                if (!bucket.get(key).map(Versioned::value).equals(java.util.Optional.of(key))) {
                    failures.add("get " + key + " did not return the written value");
                }
            });
            // Without a pause, a closed loop would measure the machine instead of the client.
            Threads.sleep(PAUSE_MILLIS);
        }
    }

    private void runTimed(String description, Runnable request) {
        long startNanos = System.nanoTime();
        try {
            request.run();
        } catch (GrammeException e) {
            failures.add(description + ": " + e);
        }
        long endNanos = System.nanoTime();
        samples.add(new Sample(description.substring(0, 3), endNanos, endNanos - startNanos));
        completedRequests.incrementAndGet();
    }
}
