package io.gramme.bench.scale;

import java.util.concurrent.CompletableFuture;

/** Another store's table of values by key, as the scenario {@code space} uses it. */
public interface SizedTable {
    /** Continues with a new, empty table. */
    void startTable();

    /** Writes one copy of a value. Thread-safe. */
    CompletableFuture<?> put(String key, byte[] value);

    /** Flushes and compacts the table, and returns the size of its files. */
    long compact();
}
