package io.gramme.spring.cache;

import io.gramme.client.Bucket;
import io.gramme.client.Context;
import io.gramme.client.KeyPage;
import io.gramme.client.KeyQuery;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** An in-memory bucket. While it is paused, the test decides when each request is applied and completed. */
final class ManualStore implements CacheStore {
    static final int MAX_VALUE_BYTES = 1 << 20;

    private final TreeMap<String, List<Version>> keys = new TreeMap<>();
    private final List<Runnable> events = new ArrayList<>();
    private long latestVersion;
    boolean paused;
    boolean failWrites;
    /** Whether the cluster is too old to clear a bucket. */
    boolean isOlderCluster;

    int listRequests;
    int clearSteps;

    /** A context is the number of the latest version that it covers. */
    private record Version(long number, Encoded value) {}

    /** Adds a sibling, as a write without a context does. */
    void addSibling(String key, Encoded value) {
        keys.computeIfAbsent(key, absent -> new ArrayList<>()).add(new Version(++latestVersion, value));
    }

    int inFlight() {
        return events.size();
    }

    /** Applies or completes one random request. */
    void step(Random random) {
        if (!events.isEmpty()) {
            events.remove(random.nextInt(events.size())).run();
        }
    }

    /** Completes all requests, including those that result from them. */
    void drain() {
        while (!events.isEmpty()) {
            events.remove(0).run();
        }
    }

    private <T> CompletableFuture<T> request(Supplier<T> action) {
        CompletableFuture<T> response = new CompletableFuture<>();
        events.add(() -> {
            try {
                T result = action.get();
                events.add(() -> response.complete(result));
            } catch (RuntimeException failure) {
                response.completeExceptionally(failure);
            }
        });
        if (!paused) {
            drain();
        }
        return response;
    }

    @Override
    public Siblings<byte[]> read(String key) {
        List<Sibling<byte[]>> siblings = keys.getOrDefault(key, List.of()).stream()
                .map(version -> new Sibling<>(
                        version.value.bytes(), "", version.value.contentType(), Instant.ofEpochSecond(version.number)))
                .toList();
        return new Siblings<>(siblings, new Context(Long.toString(latestVersion)), "");
    }

    @Override
    public CompletableFuture<Siblings<byte[]>> readAsync(String key) {
        return request(() -> read(key));
    }

    @Override
    public CompletableFuture<Result> replace(String key, Encoded value, Context context) {
        return request(() -> {
            if (failWrites) {
                throw new IllegalStateException("the cluster is unavailable");
            }
            if (value.bytes().length > MAX_VALUE_BYTES) {
                return new TooLarge(new IllegalStateException("413"));
            }
            if (keys.getOrDefault(key, List.of()).stream().anyMatch(version -> !covers(context, version))) {
                return new Contended(read(key).context());
            }
            keys.remove(key);
            addSibling(key, value);
            return new Stored();
        });
    }

    private static boolean covers(Context context, Version version) {
        return !context.isNone() && version.number <= Long.parseLong(context.token());
    }

    @Override
    public CompletableFuture<Result> create(String key, Encoded value) {
        return replace(key, value, Context.none());
    }

    @Override
    public CompletableFuture<?> delete(String key, Context context) {
        return request(() -> keys.computeIfPresent(key, (same, siblings) -> {
            siblings.removeIf(version -> covers(context, version));
            return siblings.isEmpty() ? null : siblings;
        }));
    }

    /** Returns pages of two keys. */
    @Override
    public CompletableFuture<KeyPage<String>> keys(KeyQuery query) {
        listRequests++;
        return request(() -> {
            List<String> page = keys.tailMap(query.cursor() == null ? "" : query.cursor(), false).keySet().stream()
                    .limit(2)
                    .toList();
            return new KeyPage<>(page, page.size() < 2 ? Optional.empty() : Optional.of(page.get(1)), true);
        });
    }

    @Override
    public CompletableFuture<Boolean> clear(LongPredicate onStep) {
        return isOlderCluster ? request(() -> false) : clearAfter("", onStep);
    }

    /** Deletes two keys in each step. */
    private CompletableFuture<Boolean> clearAfter(String cursor, LongPredicate onStep) {
        clearSteps++;
        return request(() -> {
                    if (failWrites) {
                        throw new IllegalStateException("the cluster is unavailable");
                    }
                    List<String> batch = keys.tailMap(cursor, false).keySet().stream()
                            .limit(2)
                            .toList();
                    batch.forEach(keys::remove);
                    return batch;
                })
                .thenCompose(batch -> {
                    boolean proceed = onStep.test(batch.size());
                    boolean complete = batch.size() < 2;
                    return proceed && !complete
                            ? clearAfter(batch.get(1), onStep)
                            : CompletableFuture.completedFuture(complete);
                });
    }

    @Override
    public Bucket<String, byte[]> bucket() {
        throw new UnsupportedOperationException();
    }
}
