package io.gramme.chaos.system.workload;

import java.util.concurrent.CompletableFuture;

/** Sends the requests of one kind of application. A future fails if the application would have to show an error. */
public interface Client {
    /** Replaces the versions that the write's context covers, and returns the new context. */
    CompletableFuture<String> put(String bucket, String key, byte[] value, Write write);

    /** Reads a key and discards the result. */
    CompletableFuture<Void> get(String bucket, String key);

    /**
     * The metadata of a put.
     *
     * @param context the context of the key's last write, or empty for the first write
     * @param id the idempotency key, which stays the same across retries
     */
    record Write(String context, String id) {}
}
