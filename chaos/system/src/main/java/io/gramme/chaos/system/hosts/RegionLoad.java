package io.gramme.chaos.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * The application of one region. One load writes new keys, and another increments counters that all regions share.
 * Only the SDK retries, so a call that fails also fails {@link #stop}. Used by one thread.
 */
final class RegionLoad {
    static final String KEY_BUCKET = "orders";
    static final String COUNTER_BUCKET = "views";
    static final int COUNTER_KEYS = 4;

    private static final Duration PAUSE = Duration.ofMillis(40);

    final String region;
    final GrammeClient client;

    /** The time at which each key was acknowledged. A key's value is its name. */
    final Map<String, Instant> acknowledgedAt = new ConcurrentHashMap<>();

    final AtomicLongArray increments = new AtomicLongArray(COUNTER_KEYS);

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private List<Load> loads = List.of();

    RegionLoad(String region, GrammeClient client) {
        this.region = region;
        this.client = client;
    }

    private AsyncBucket<String, String> keyBucket() {
        return client.bucket(KEY_BUCKET, Codec.utf8(), Codec.utf8()).async();
    }

    void start() {
        loads = List.of(startLoop(this::put), startLoop(this::increment));
    }

    private CompletableFuture<?> put() {
        String key = region + "-" + acknowledgedAt.size();
        return keyBucket().put(key, key, Context.none()).thenRun(() -> acknowledgedAt.put(key, Instant.now()));
    }

    private CompletableFuture<?> increment() {
        int counter = (int) (totalIncrements() % COUNTER_KEYS);
        return client.counters(COUNTER_BUCKET)
                .async()
                .add("page-" + counter, 1)
                .thenRun(() -> increments.incrementAndGet(counter));
    }

    private Load startLoop(Load.Workload call) {
        return Load.closedLoop(
                        1,
                        () -> Threads.pauseAfter(call.next(), PAUSE).whenComplete((result, failure) -> {
                            if (failure != null) {
                                failures.add(failure);
                            }
                        }))
                .start();
    }

    /** Waits for the calls in flight. Throws if any call has failed. */
    void stop() {
        loads.forEach(Load::close);
        assertThat(failures).as("the failed calls in %s", region).isEmpty();
        assertThat(loads)
                .as("the loads in %s", region)
                .allMatch(load -> load.inFlight() == 0, "have no call in flight");
    }

    long totalIncrements() {
        return IntStream.range(0, COUNTER_KEYS).mapToLong(increments::get).sum();
    }

    /**
     * Returns those of the keys that a local read in this region does not find. Fails on a wrong value or on siblings.
     */
    List<String> findMissing(Collection<String> expected) {
        List<String> keys = List.copyOf(expected);
        Queue<String> missing = new ConcurrentLinkedQueue<>();
        BulkRunner.run(keys.size(), 32, number -> {
            String key = keys.get(number);
            return keyBucket()
                    .get(key)
                    .thenAccept(found -> found.ifPresentOrElse(
                            versioned -> assertThat(versioned.value()).isEqualTo(key), () -> missing.add(key)));
        });
        return List.copyOf(missing);
    }

    long readCounter(int counter) {
        return client.counters(COUNTER_BUCKET).get("page-" + counter);
    }

    @Override
    public String toString() {
        return region + " has " + acknowledgedAt.size() + " keys and " + totalIncrements() + " increments acknowledged";
    }
}
