package io.gramme.bench.scale;

import java.util.concurrent.CompletableFuture;

/**
 * Replicated counters, as the scene {@code documents} uses them. An increment is durable on two of three nodes when its
 * future completes. Thread-safe.
 */
public interface CounterStore extends AutoCloseable {
    /** Adds 1 to a counter, which need not exist. */
    CompletableFuture<?> increment(String key);

    /** Reads a counter from a quorum. An absent counter is 0. */
    CompletableFuture<Long> get(String key);

    @Override
    void close();
}
