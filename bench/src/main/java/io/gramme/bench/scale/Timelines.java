package io.gramme.bench.scale;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A store of values by key and time, as the scenario {@code latest} uses it. Thread-safe. */
public interface Timelines {
    /** A value and its time. */
    record Entry(long time, byte[] value) {}

    /** Writes a value to all three replicas. */
    CompletableFuture<?> put(String key, long time, byte[] value);

    /** Reads a key's latest values at quorum, newest first. */
    CompletableFuture<List<Entry>> latest(String key, int limit);
}
