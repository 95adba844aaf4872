package io.gramme.chaos.system.hosts;

import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Changes one document through the SDK, in steps: 16 threads increment its counter while another removes its tags. Only
 * the SDK retries, so a call that fails also fails its step. Used by one thread.
 */
final class DocumentLoad implements AutoCloseable {
    static final String BUCKET = "posts";
    static final String KEY = "42";
    static final int THREADS = 16;

    private final GrammeClient client;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS + 1);
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger removed = new AtomicInteger();

    DocumentLoad(GrammeClient client) {
        this.client = client;
    }

    /** Returns the tags with a prefix and the numbers from {@code from}, inclusive, to {@code to}, exclusive. */
    static List<String> tags(String prefix, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> prefix + "-" + i).toList();
    }

    void patch(Patch patch) {
        client.documents(BUCKET).patch(KEY, patch);
    }

    /**
     * Starts a step. The previous one must have ended.
     *
     * @param increments the number of increments per thread
     * @param removals the number of tags to remove, which continue from {@code old-0}
     * @param spread the total of each thread's pauses between its calls
     */
    CompletableFuture<Void> start(int increments, int removals, Duration spread) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            running.add(repeat(increments, spread, i -> {
                patch(Patch.inc("/views", 1));
                acknowledged.incrementAndGet();
            }));
        }
        List<String> tags = tags("old", removed(), removed() + removals);
        running.add(repeat(removals, spread, i -> {
            patch(Patch.remove("/tags", tags.get(i)));
            removed.incrementAndGet();
        }));
        return CompletableFuture.allOf(running.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> repeat(int count, Duration spread, IntConsumer call) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < count; i++) {
                        call.accept(i);
                        LockSupport.parkNanos(spread.toNanos() / count);
                    }
                },
                threads);
    }

    /** Returns the number of acknowledged increments. */
    int acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of acknowledged removals. */
    int removed() {
        return removed.get();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
