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
    private static final int MOST = 8;

    private ConcurrentQueries() {}

    /**
     * Applies the query to every element, with a common timeout.
     *
     * @param late supplies the result for an element that times out
     * @return the results, in the order of {@code all}
     */
    public static <T, A> List<A> ask(List<T> all, Duration patience, Function<T, A> question, Function<T, A> late) {
        ExecutorService askers = Executors.newFixedThreadPool(MOST, task -> {
            Thread thread = new Thread(task, "asker");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<CompletableFuture<A>> asked = all.stream()
                    .map(one -> CompletableFuture.supplyAsync(() -> question.apply(one), askers)
                            .completeOnTimeout(late.apply(one), patience.toMillis(), TimeUnit.MILLISECONDS))
                    .toList();
            return asked.stream().map(CompletableFuture::join).toList();
        } finally {
            askers.shutdownNow();
        }
    }
}
