package io.gramme.client;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Asynchronous access to {@link Counters}. Futures complete and application code runs as for an {@link AsyncBucket}.
 * Patches that are in flight together may be applied in any order. Immutable and thread-safe.
 *
 * @param <K> the key type, or the sort key type for items
 */
public final class AsyncCounters<K> {
    private final AsyncDocuments<K, byte[]> documents;

    AsyncCounters(AsyncDocuments<K, byte[]> documents) {
        this.documents = documents;
    }

    AsyncDocuments<K, byte[]> documents() {
        return documents;
    }

    AsyncCounters<K> on(Executor executor) {
        return new AsyncCounters<>(documents.on(executor));
    }

    AsyncCounters<K> in(Session session) {
        return new AsyncCounters<>(documents.in(session));
    }

    CallerThread newCallerThread() {
        return documents.newCallerThread();
    }

    /** See {@link Counters#items}. */
    public <S> AsyncCounters<S> items(K key, Codec<S> sortCodec) {
        return new AsyncCounters<>(documents.items(key, sortCodec));
    }

    /** Calls {@link #add(Object, long, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<Long> add(K key, long amount) {
        return add(key, amount, WriteOptions.defaults());
    }

    /** See {@link Counters#add(Object, long, WriteOptions)}. */
    public CompletableFuture<Long> add(K key, long amount, WriteOptions options) {
        return documents.sendAndRead(key, EncodedPatch.increment(amount), options, AsyncCounters::parseCount);
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Long> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** See {@link Counters#get(Object, ReadOptions)}. */
    public CompletableFuture<Long> get(K key, ReadOptions options) {
        return documents.bucket().read(key, options, (siblings, response) -> parseCount(response));
    }

    /** See {@link Counters#delete(Object)}. */
    public CompletableFuture<WriteResult> delete(K key) {
        return documents.delete(key);
    }

    private static long parseCount(FinalResponse response) {
        byte[] body = response.raw().body();
        if (body.length == 0 || response.isNotFound()) {
            return 0;
        }
        try {
            return Long.parseLong(new String(body, StandardCharsets.UTF_8).strip());
        } catch (NumberFormatException e) {
            throw response.wrongType("a counter");
        }
    }
}
