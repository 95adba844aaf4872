package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.ring.Key;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Asynchronous access to {@link Documents}. Futures complete and application code runs as for an {@link AsyncBucket}.
 * Patches that are in flight together may be applied in any order. Immutable and thread-safe.
 *
 * @param <K> the key type, or the sort key type for items
 * @param <V> the type of a document
 */
public final class AsyncDocuments<K, V> {
    private final AsyncBucket<K, V> bucket;

    AsyncDocuments(AsyncBucket<K, V> bucket) {
        this.bucket = bucket;
    }

    AsyncBucket<K, V> bucket() {
        return bucket;
    }

    AsyncDocuments<K, V> on(Executor executor) {
        return new AsyncDocuments<>(bucket.on(executor));
    }

    AsyncDocuments<K, V> in(Session session) {
        return new AsyncDocuments<>(bucket.with(new AsyncBucket.Policy<>(null, session)));
    }

    CallerThread newCallerThread() {
        return bucket.newCallerThread();
    }

    /** See {@link Documents#index}. */
    public AsyncIndex<K, V> index(String name) {
        return bucket.index(name);
    }

    /** See {@link Documents#indexes}. */
    public CompletableFuture<List<IndexStatus>> indexes() {
        return bucket.indexes();
    }

    /** See {@link Documents#items}. */
    public <S> AsyncDocuments<S, V> items(K key, Codec<S> sortCodec) {
        if (bucket.fullKey(key).isItem()) {
            throw new IllegalStateException("collections cannot be nested: call items on the whole bucket");
        }
        return new AsyncDocuments<>(bucket.items(key, sortCodec).itemBucket());
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Optional<Versioned<V>>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** See {@link Documents#get(Object, ReadOptions)}. */
    public CompletableFuture<Optional<Versioned<V>>> get(K key, ReadOptions options) {
        return bucket.read(key, options, (siblings, response) -> resolve(siblings));
    }

    /** Calls {@link #patch(Object, Patch, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> patch(K key, Patch patch) {
        return patch(key, patch, WriteOptions.defaults());
    }

    /** See {@link Documents#patch(Object, Patch, WriteOptions)}. */
    public CompletableFuture<WriteResult> patch(K key, Patch patch, WriteOptions options) {
        return send(key, encode(patch), Context.none(), options);
    }

    /** See {@link Documents#patch(Object, Patch, Context, WriteOptions)}. */
    public CompletableFuture<WriteResult> patch(K key, Patch patch, Context context, WriteOptions options) {
        return send(key, encode(patch), context, options);
    }

    /** Calls {@link #patchAndGet(Object, Patch, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<Optional<Versioned<V>>> patchAndGet(K key, Patch patch) {
        return patchAndGet(key, patch, WriteOptions.defaults());
    }

    /** See {@link Documents#patchAndGet(Object, Patch, WriteOptions)}. */
    public CompletableFuture<Optional<Versioned<V>>> patchAndGet(K key, Patch patch, WriteOptions options) {
        return sendAndRead(key, encode(patch), options, this::document);
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> create(K key, V document) {
        return create(key, document, WriteOptions.defaults());
    }

    /** See {@link Documents#create(Object, Object, WriteOptions)}. */
    public CompletableFuture<WriteResult> create(K key, V document, WriteOptions options) {
        return bucket.create(key, document, options);
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /** See {@link Documents#update(Object, Supplier, UnaryOperator, WriteOptions)}. */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        return new DocumentUpdate<>(this, key, requireNonNull(initial, "initial is null"), change, options)
                .start()
                .thenApply(Optional::orElseThrow);
    }

    /** Calls {@link #updateIfExists(Object, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<Optional<V>> updateIfExists(K key, UnaryOperator<V> change) {
        return updateIfExists(key, change, WriteOptions.defaults());
    }

    /** See {@link Documents#updateIfExists(Object, UnaryOperator, WriteOptions)}. */
    public CompletableFuture<Optional<V>> updateIfExists(K key, UnaryOperator<V> change, WriteOptions options) {
        return new DocumentUpdate<>(this, key, null, change, options).start();
    }

    /**
     * Calls {@link #put(Object, Object, Context, WriteOptions)} without a context and with the bucket's default
     * settings.
     */
    public CompletableFuture<WriteResult> put(K key, V document) {
        return put(key, document, Context.none(), WriteOptions.defaults());
    }

    /** See {@link Documents#put(Object, Object, Context, WriteOptions)}. */
    public CompletableFuture<WriteResult> put(K key, V document, Context context, WriteOptions options) {
        return bucket.put(key, document, context, options);
    }

    /**
     * Calls {@link #delete(Object, Context, WriteOptions)} without a context and with the bucket's default settings.
     */
    public CompletableFuture<WriteResult> delete(K key) {
        return delete(key, Context.none(), WriteOptions.defaults());
    }

    /** See {@link Documents#delete(Object, Context, WriteOptions)}. */
    public CompletableFuture<WriteResult> delete(K key, Context context, WriteOptions options) {
        if (!requireNonNull(context, "the context is null: use Context.none() to delete the current document")
                .isNone()) {
            return bucket.delete(key, context, options);
        }
        return bucket.deleteAll(key, options);
    }

    EncodedPatch encode(Patch patch) {
        return PatchBuilder.encode(patch, JsonCodec.fieldEncoder(bucket.values()));
    }

    /** Starts the request of a patch. Without a request id, {@link RequestExecution} adds a sender's number. */
    KvCall call(Key key, WriteOptions options) {
        return bucket.call(key).options(requireNonNull(options, AsyncBucket.NULL_OPTIONS), null);
    }

    CompletableFuture<WriteResult> send(K key, EncodedPatch patch, Context context, WriteOptions options) {
        Key fullKey = bucket.fullKey(key);
        requireNonNull(context, "the context is null: use Context.none() to patch the current document");
        return withFallback(
                patch,
                options,
                form -> bucket.write(
                        "patch",
                        fullKey,
                        call(fullKey, options)
                                .context("Gramme-Context", context)
                                .parameter("siblings", options.rejectSiblings() && !context.isNone() ? "reject" : null)
                                .patch(form, options)));
    }

    /** Sends a patch, and then its fallback if the cluster's feature level is too low. */
    private <T> CompletableFuture<T> withFallback(
            EncodedPatch patch, WriteOptions options, Function<EncodedPatch, CompletableFuture<T>> send) {
        RequestDispatcher requests = bucket.callExecutor().requests();
        PatchFallbacks fallbacks = requests.patchFallbacks();
        EncodedPatch first = fallbacks.choose(
                patch.with(requireNonNull(options, AsyncBucket.NULL_OPTIONS)),
                requests.wire().nanos());
        if (first.fallbackJson() == null) {
            return send.apply(first);
        }
        return send.apply(first)
                .thenApply(value -> {
                    fallbacks.onApplied(first);
                    return value;
                })
                .exceptionallyCompose(failure -> !fallbacks.needsFallback(first, failure)
                        ? CompletableFuture.failedFuture(failure)
                        : send.apply(first.fallback()).thenApply(value -> {
                            fallbacks.onFallbackApplied(requests.wire().nanos());
                            return value;
                        }));
    }

    /** @param decoder converts the response, which has no body if the patch left no document */
    <T> CompletableFuture<T> sendAndRead(
            K key, EncodedPatch patch, WriteOptions options, Function<FinalResponse, T> decoder) {
        Key fullKey = bucket.fullKey(key);
        return withFallback(
                patch,
                options,
                form -> sendAndRead(
                        fullKey,
                        call(fullKey, options)
                                .header("Prefer", "return=representation")
                                .patch(form, options),
                        decoder));
    }

    private <T> CompletableFuture<T> sendAndRead(Key fullKey, Call call, Function<FinalResponse, T> decoder) {
        return bucket.callExecutor().send("patch", fullKey.bucket(), call, response -> {
            bucket.policy()
                    .onWritten(
                            fullKey,
                            call.headers().get("Gramme-Context"),
                            ValueDecoder.context(response.requireSuccess().raw()));
            return decoder.apply(response);
        });
    }

    private Optional<Versioned<V>> document(FinalResponse response) {
        return response.raw().body().length == 0
                ? Optional.empty()
                : resolve(ValueDecoder.siblings(response, bucket.values()));
    }

    Optional<Versioned<V>> resolve(Siblings<V> siblings) {
        if (siblings.isConflict()) {
            throw new SiblingsException(
                    siblings, ", so the bucket lacks the setting siblings=merge; set it with gramme bucket set");
        }
        return bucket.resolve(siblings);
    }
}
