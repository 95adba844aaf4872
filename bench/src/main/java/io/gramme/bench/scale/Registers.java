package io.gramme.bench.scale;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Linearizable keys and locks, as the scenario {@code strong} uses them. A change is durable on two of three nodes when
 * its future completes. Thread-safe.
 *
 * @param <V> the store's name for one state of a key
 */
public interface Registers<V> extends AutoCloseable {
    /** A value and its version. */
    record Entry<V>(byte[] value, V version) {}

    CompletableFuture<Optional<Entry<V>>> get(String key);

    /** Writes a value without a condition. */
    CompletableFuture<?> put(String key, byte[] value);

    /** Returns the new version, or nothing if the key exists. */
    CompletableFuture<Optional<V>> create(String key, byte[] value);

    /** Returns the new version, or nothing if the key has another version than the expected one. */
    CompletableFuture<Optional<V>> compareAndSet(String key, V expected, byte[] value);

    /** Acquires a lock that must be free, and releases it. */
    CompletableFuture<?> lockAndRelease(String name);

    /** Returns whether a change that failed for this reason may have been applied. */
    default boolean isOutcomeUnknown(Throwable failure) {
        return true;
    }

    @Override
    void close();
}
