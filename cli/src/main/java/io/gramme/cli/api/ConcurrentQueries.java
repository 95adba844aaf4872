package io.gramme.cli.api;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Queries several nodes concurrently, so that an unresponsive node does not delay the others. */
public final class ConcurrentQueries {
    private static final int MAX_THREADS = 8;

    private ConcurrentQueries() {}

    /**
     * Applies the query to every element, with a common timeout.
     *
     * @param onTimeout supplies the result for an element that times out
     * @return the results, in the order of {@code elements}
     */
    public static <T, A> List<A> queryAll(
            List<T> elements, Duration timeout, Function<T, A> query, Function<T, A> onTimeout) {
        ExecutorService executor = Executors.newFixedThreadPool(MAX_THREADS, task -> {
            Thread thread = new Thread(task, "query");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<CompletableFuture<A>> results = elements.stream()
                    .map(element -> CompletableFuture.supplyAsync(() -> query.apply(element), executor)
                            .completeOnTimeout(onTimeout.apply(element), timeout.toMillis(), TimeUnit.MILLISECONDS))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        } finally {
            executor.shutdownNow();
        }
    }
}
