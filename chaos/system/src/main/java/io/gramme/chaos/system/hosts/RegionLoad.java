package io.gramme.chaos.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.Counters;
import io.gramme.client.GrammeClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * The application of one region. One thread writes new keys, and another increments counters that all regions share.
 * Only the SDK retries, so a call that fails ends its thread and fails {@link #stop}. Used by one thread.
 */
final class RegionLoad {
    static final String KEYS = "orders";
    static final String COUNTERS = "views";
    static final int COUNTER_KEYS = 4;

    private static final long PAUSE_NANOS = 40_000_000;

    final String region;
    final GrammeClient client;

    /** The time at which each key was acknowledged. A key's value is its name. */
    final Map<String, Instant> written = new ConcurrentHashMap<>();

    final AtomicLongArray increments = new AtomicLongArray(COUNTER_KEYS);

    private volatile boolean stopping;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    RegionLoad(String region, GrammeClient client) {
        this.region = region;
        this.client = client;
    }

    Bucket<String, String> keys() {
        return client.bucket(KEYS, Codec.utf8(), Codec.utf8());
    }

    void start() {
        stopping = false;
        Bucket<String, String> keys = keys();
        Counters<String> counters = client.counters(COUNTERS);
        Runnable put = () -> {
            String key = region + "-" + written.size();
            keys.put(key, key, Context.none());
            written.put(key, Instant.now());
        };
        Runnable increment = () -> {
            int counter = (int) (incremented() % COUNTER_KEYS);
            counters.add("page-" + counter, 1);
            increments.incrementAndGet(counter);
        };
        running = CompletableFuture.allOf(repeat(put), repeat(increment));
    }

    private CompletableFuture<Void> repeat(Runnable call) {
        return CompletableFuture.runAsync(
                () -> {
                    while (!stopping) {
                        call.run();
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                },
                task -> new Thread(task, "load-" + region).start());
    }

    /** Waits for the calls in flight. Throws if any call has failed. */
    void stop() {
        stopping = true;
        running.join();
    }

    long incremented() {
        return IntStream.range(0, COUNTER_KEYS).mapToLong(increments::get).sum();
    }

    /** Returns those of the keys that a local read in this region does not find. Fails on a wrong value or on siblings. */
    List<String> missing(Collection<String> expected) {
        List<String> all = List.copyOf(expected);
        List<String> missing = new ArrayList<>();
        for (int from = 0; from < all.size(); from += 32) {
            Map<String, CompletableFuture<Optional<String>>> reads = new LinkedHashMap<>();
            for (String key : all.subList(from, Math.min(all.size(), from + 32))) {
                reads.put(key, keys().async().get(key).thenApply(found -> found.map(one -> one.value())));
            }
            reads.forEach((key, read) ->
                    read.join().ifPresentOrElse(value -> assertThat(value).isEqualTo(key), () -> missing.add(key)));
        }
        return missing;
    }

    long count(int counter) {
        return client.counters(COUNTERS).get("page-" + counter);
    }

    @Override
    public String toString() {
        return region + " has " + written.size() + " keys and " + incremented() + " increments acknowledged";
    }
}
