package io.gramme.chaos.system.workload;

import java.util.concurrent.CompletableFuture;

/** How one kind of application sends its requests. Futures fail when the application would have to show an error. */
public interface Client {
    /**
     * Replaces what a context covers.
     *
     * @param context of the key's last write, empty for its first
     * @param id of this write, the same should it be sent again
     * @return the context of what is there now
     */
    CompletableFuture<String> put(String bucket, String key, byte[] value, Write write);

    /** Reads whatever is there. */
    CompletableFuture<Void> get(String bucket, String key);

    /** What a put says beside its value. */
    record Write(String context, String id) {}
}
