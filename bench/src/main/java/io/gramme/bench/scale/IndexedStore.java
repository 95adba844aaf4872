package io.gramme.bench.scale;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A store with one secondary index, as the scenario {@code indexes} uses it. Requests may be sent by any thread. */
public interface IndexedStore {
    /** The rows of a page, which is more than any find matches. */
    int PAGE_ROWS = 200;

    /** A key, its JSON value, and the value's indexed field. */
    record Entry(String key, String term, byte[] value) {}

    /** Writes one batch of the data set to all replicas. */
    CompletableFuture<?> load(List<Entry> entries);

    /** Writes durably to a quorum. */
    CompletableFuture<?> put(Entry entry);

    /** Reads all keys and values with this term at quorum. */
    CompletableFuture<List<Map.Entry<String, byte[]>>> find(String term);

    /** Starts to build the index. */
    void createIndex();

    /** Whether every node has finished the build. */
    boolean isIndexBuilt();

    /** Drops the index, and waits until its entries are removed. */
    void dropIndex() throws InterruptedException;

    /** Waits for the flushes and compactions that follow a load. */
    void settle() throws InterruptedException;

    /** Called before the store's processes are paused or killed. */
    default void disconnect() {}

    /** Waits until the store's processes serve requests again. */
    void reconnect();
}
