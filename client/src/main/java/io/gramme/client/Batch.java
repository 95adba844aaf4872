package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends up to 1000 reads and writes together. A batch is not atomic: each operation has its own result.
 * Operations on the same key or item run in order; others run concurrently. A batch that
 * exceeds 1 MiB is sent as several requests, one after another, each with its own timeout.
 *
 * <p>A batch can be sent only once. Like any request, it may be retried on another node; its writes carry idempotency
 * keys, so a retry does not duplicate them. A get that fails with 503 or 504 is retried until the request timeout
 * has passed, unless a later operation on its key has already run.
 *
 * <pre>{@code
 * Batch batch = gramme.batch();
 * CompletableFuture<Siblings<Cart>> alice = batch.get(carts, "alice");
 * CompletableFuture<WriteResult> bob = batch.put(carts, "bob", cart, context);
 * batch.send();
 * }</pre>
 *
 * <p>Operations on {@linkplain Items items} need feature level 4. On an older cluster, each of them fails with {@link
 * InvalidRequestException} and has no effect.
 *
 * <p>Operations on {@linkplain StrongBucket strong keys} have the same guarantees as single requests. Several
 * operations on the same strong key are sent in successive requests, so a batch saves round trips only for different
 * keys.
 *
 * <p>A {@link Patch} counts once, as in a single request. If its result leaves the outcome unknown, the client repeats
 * it, unless that would change its order with a later operation on the same key.
 *
 * <p>Later reads in a {@link Session} see the batch's writes, but reads within a batch do not have the session's
 * guarantees.
 *
 * <p>Adding operations is not thread-safe. The futures complete on the callback executor.
 */
public final class Batch {
    private static final int MAX_OPERATIONS = 1000;

    private final CallExecutor calls;
    private final List<BatchOperation> operations = new ArrayList<>();
    private boolean isSent;
    private boolean hasSharedIds;

    Batch(CallExecutor calls) {
        this.calls = calls;
    }

    /** Adds a read of all siblings of a key; see {@link AsyncBucket#getAll(Object)}. */
    public <K, V> CompletableFuture<Siblings<V>> get(Bucket<K, V> bucket, K key) {
        return get(bucket, key, ReadOptions.defaults());
    }

    /**
     * Like {@link #get(Bucket, Object)}, with R or regions.
     *
     * @throws IllegalArgumentException if the options set PR or a consistent read, which batches do not support
     */
    public <K, V> CompletableFuture<Siblings<V>> get(Bucket<K, V> bucket, K key, ReadOptions options) {
        if (Objects.requireNonNull(options, AsyncBucket.NULL_OPTIONS).pr() != null || options.consistent()) {
            throw new IllegalArgumentException(
                    "a read in a batch supports only withR and withRegions: send this read as a single request");
        }
        AsyncBucket<K, V> async = bucket.async();
        CompletableFuture<Siblings<V>> future = new CompletableFuture<>();
        Key fullKey = async.fullKey(key);
        JsonObject json = operationJson("get", fullKey)
                .put("r", options.r())
                .put("regions", RegionQuorum.textOf(options.regions()));
        add(fullKey, true, json, future, (result, response) -> {
            if (BatchResults.isNotFound(result) || BatchResults.status(result) < 400) {
                future.complete(BatchResults.siblings(result, async.values()));
            } else {
                future.completeExceptionally(BatchResults.exception(response.node(), result, Outcome.NONE));
            }
        });
        return future;
    }

    /** Calls {@link #put(Bucket, Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <K, V> CompletableFuture<WriteResult> put(Bucket<K, V> bucket, K key, V value, Context context) {
        return put(bucket, key, value, context, WriteOptions.defaults());
    }

    /**
     * Adds a write that replaces the versions the context covers; see {@link AsyncBucket#put(Object, Object, Context)}.
     */
    public <K, V> CompletableFuture<WriteResult> put(
            Bucket<K, V> bucket, K key, V value, Context context, WriteOptions options) {
        JsonObject json = writeJson("put", bucket.async().fullKey(key), options);
        putValueFields(json, bucket.async(), value, options);
        Objects.requireNonNull(context, "the context is null");
        return addWrite(bucket, key, json, context);
    }

    /**
     * Adds a write that requires the key to have no value; see {@link AsyncBucket#create(Object, Object,
     * WriteOptions)}.
     */
    public <K, V> CompletableFuture<WriteResult> create(Bucket<K, V> bucket, K key, V value, WriteOptions options) {
        JsonObject json = writeJson("put", bucket.async().fullKey(key), options);
        putValueFields(json, bucket.async(), value, options);
        return addWrite(bucket, key, json.put("ifNoneMatch", "*"), Context.none());
    }

    /** Calls {@link #delete(Bucket, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <K, V> CompletableFuture<WriteResult> delete(Bucket<K, V> bucket, K key, Context context) {
        return delete(bucket, key, context, WriteOptions.defaults());
    }

    /** Adds a delete of the versions that the context covers; see {@link AsyncBucket#delete(Object, Context)}. */
    public <K, V> CompletableFuture<WriteResult> delete(
            Bucket<K, V> bucket, K key, Context context, WriteOptions options) {
        JsonObject json = writeJson("delete", bucket.async().fullKey(key), options);
        return addWrite(bucket, key, json, AsyncBucket.requireDeleteContext(context));
    }

    /** Adds a read of all siblings of an item. */
    public <S, V> CompletableFuture<Siblings<V>> get(Items<S, V> items, S sort) {
        return get(items.itemBucket(), sort);
    }

    /** Adds a read of an item with the options of {@link #get(Bucket, Object, ReadOptions)}. */
    public <S, V> CompletableFuture<Siblings<V>> get(Items<S, V> items, S sort, ReadOptions options) {
        return get(items.itemBucket(), sort, options);
    }

    /** Calls {@link #put(Items, Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <S, V> CompletableFuture<WriteResult> put(Items<S, V> items, S sort, V value, Context context) {
        return put(items.itemBucket(), sort, value, context);
    }

    /** Adds a write of an item that replaces the versions the context covers. */
    public <S, V> CompletableFuture<WriteResult> put(
            Items<S, V> items, S sort, V value, Context context, WriteOptions options) {
        return put(items.itemBucket(), sort, value, context, options);
    }

    /** Adds a write that requires the item to have no value. */
    public <S, V> CompletableFuture<WriteResult> create(Items<S, V> items, S sort, V value, WriteOptions options) {
        return create(items.itemBucket(), sort, value, options);
    }

    /** Calls {@link #delete(Items, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <S, V> CompletableFuture<WriteResult> delete(Items<S, V> items, S sort, Context context) {
        return delete(items.itemBucket(), sort, context);
    }

    /** Adds a delete of the versions of an item that the context covers. */
    public <S, V> CompletableFuture<WriteResult> delete(
            Items<S, V> items, S sort, Context context, WriteOptions options) {
        return delete(items.itemBucket(), sort, context, options);
    }

    /** Adds a read of a document; see {@link Documents#get(Object)}. */
    public <K, V> CompletableFuture<Optional<Versioned<V>>> get(Documents<K, V> documents, K key) {
        return get(documents, key, ReadOptions.defaults());
    }

    /** Adds a read of a document with the options of {@link #get(Bucket, Object, ReadOptions)}. */
    public <K, V> CompletableFuture<Optional<Versioned<V>>> get(Documents<K, V> documents, K key, ReadOptions options) {
        AsyncBucket<K, V> bucket = documents.async().bucket();
        return get(new Bucket<>(bucket), key, options).thenApply(documents.async()::resolve);
    }

    /** Adds a write that requires the document to be absent; see {@link Documents#create(Object, Object, WriteOptions)}. */
    public <K, V> CompletableFuture<WriteResult> create(
            Documents<K, V> documents, K key, V document, WriteOptions options) {
        return create(new Bucket<>(documents.async().bucket()), key, document, options);
    }

    /** Calls {@link #patch(Documents, Object, Patch, WriteOptions)} with the bucket's default settings. */
    public <K> CompletableFuture<WriteResult> patch(Documents<K, ?> documents, K key, Patch patch) {
        return patch(documents, key, patch, WriteOptions.defaults());
    }

    /** Adds a patch of a document; see {@link Documents#patch(Object, Patch, WriteOptions)}. */
    public <K> CompletableFuture<WriteResult> patch(
            Documents<K, ?> documents, K key, Patch patch, WriteOptions options) {
        return patch(documents.async(), key, documents.async().encode(patch), options);
    }

    /** Calls {@link #add(Counters, Object, long, WriteOptions)} with the bucket's default settings. */
    public <K> CompletableFuture<WriteResult> add(Counters<K> counters, K key, long amount) {
        return add(counters, key, amount, WriteOptions.defaults());
    }

    /** Adds an increment of a counter. Unlike {@link Counters#add(Object, long, WriteOptions)}, it returns no count. */
    public <K> CompletableFuture<WriteResult> add(Counters<K> counters, K key, long amount, WriteOptions options) {
        return patch(counters.async().documents(), key, EncodedPatch.increment(amount), options);
    }

    /** Adds the addition of an element to a set; see {@link Sets#add}. */
    public <K, E> CompletableFuture<WriteResult> add(Sets<K, E> sets, K key, E element) {
        return patch(sets.async(), key, Patch.add("", Objects.requireNonNull(element, "the element is null")));
    }

    /** Adds the removal of an element from a set; see {@link Sets#remove}. */
    public <K, E> CompletableFuture<WriteResult> remove(Sets<K, E> sets, K key, E element) {
        return patch(sets.async(), key, Patch.remove("", Objects.requireNonNull(element, "the element is null")));
    }

    private <K> CompletableFuture<WriteResult> patch(AsyncSets<K, ?> sets, K key, Patch patch) {
        return patch(sets.documents(), key, sets.encode(patch), WriteOptions.defaults());
    }

    private <K> CompletableFuture<WriteResult> patch(
            AsyncDocuments<K, ?> documents, K key, EncodedPatch patch, WriteOptions options) {
        Key fullKey = documents.bucket().fullKey(key);
        JsonObject json = operationJson("patch", fullKey)
                .put(
                        "ttl",
                        formatTtl(Objects.requireNonNull(options, AsyncBucket.NULL_OPTIONS)
                                .ttl()));
        hasSharedIds |= options.requestId() != null;
        PatchBatchOperation operation = new PatchBatchOperation(documents, fullKey, patch, options, json);
        add(operation);
        return operation.future();
    }

    /** Adds a read of a strong key; see {@link AsyncStrongBucket#get}. */
    public <K, V> CompletableFuture<Optional<StrongValue<V>>> get(StrongBucket<K, V> bucket, K key) {
        Key fullKey = bucket.async().fullKey(key);
        return addStrong(
                fullKey,
                operationJson("get", fullKey),
                null,
                result -> BatchResults.strongValue(result, bucket.async().values()));
    }

    /** Adds a write of a strong key; see {@link AsyncStrongBucket#put(Object, Object, StrongOptions)}. */
    public <K, V> CompletableFuture<StrongValue<V>> put(
            StrongBucket<K, V> bucket, K key, V value, StrongOptions options) {
        return addStrongPut(bucket.async(), key, value, StrongOptions.requireOptions(options), null);
    }

    /**
     * Adds a write that requires a strong key to have no value; see {@link AsyncStrongBucket#create(Object, Object,
     * StrongOptions)}.
     */
    public <K, V> CompletableFuture<StrongValue<V>> create(
            StrongBucket<K, V> bucket, K key, V value, StrongOptions options) {
        return addStrongPut(
                bucket.async(),
                key,
                value,
                StrongOptions.requireOptions(options).requireUnconditional("create"),
                "*");
    }

    /**
     * Adds a write that replaces exactly the version that was read; see {@link AsyncStrongBucket#compareAndSet(Object,
     * StrongValue, Object, StrongOptions)}.
     */
    public <K, V> CompletableFuture<StrongValue<V>> compareAndSet(
            StrongBucket<K, V> bucket, K key, StrongValue<V> read, V value, StrongOptions options) {
        return put(bucket, key, value, AsyncStrongBucket.withIfMatch(read, options));
    }

    /** Adds a delete of a strong key; see {@link AsyncStrongBucket#delete(Object, StrongOptions)}. */
    public <K, V> CompletableFuture<Void> delete(StrongBucket<K, V> bucket, K key, StrongOptions options) {
        Key fullKey = bucket.async().fullKey(key);
        return addStrong(
                fullKey, operationJson("delete", fullKey), StrongOptions.requireOptions(options), result -> null);
    }

    /** Adds an atomic addition; see {@link AsyncStrongBucket#add(Object, long, StrongOptions)}. */
    public <K, V> CompletableFuture<Long> add(StrongBucket<K, V> bucket, K key, long amount, StrongOptions options) {
        Key fullKey = bucket.async().fullKey(key);
        JsonObject json = operationJson("add", fullKey)
                .put("amount", amount)
                .put("ttl", formatTtl(StrongOptions.requireOptions(options).ttl()));
        return addStrong(fullKey, json, options, BatchResults::sum);
    }

    private <K, V> CompletableFuture<StrongValue<V>> addStrongPut(
            AsyncStrongBucket<K, V> bucket, K key, V value, StrongOptions options, @Nullable String ifNoneMatch) {
        Key fullKey = bucket.fullKey(key);
        JsonObject json = operationJson("put", fullKey)
                .put("base64", Base64.getEncoder().encodeToString(bucket.encodeValue(value)))
                .put("contentType", bucket.values().contentType())
                .put("ttl", formatTtl(options.ttl()))
                .put("ifNoneMatch", ifNoneMatch);
        return addStrong(
                fullKey,
                json,
                options,
                result -> new StrongValue<>(value, BatchResults.version(result), BatchResults.quotedEtag(result)));
    }

    /** @param options {@code null} for a read */
    private <T> CompletableFuture<T> addStrong(
            Key key, JsonObject json, @Nullable StrongOptions options, Function<Json, T> onSuccess) {
        StrongBatchOperation<T> operation = new StrongBatchOperation<>(calls.requests(), key, json, options, onSuccess);
        add(operation);
        return operation.future();
    }

    private static @Nullable String formatTtl(@Nullable Duration ttl) {
        return ttl == null ? null : ttl.toMillis() + "ms";
    }

    private JsonObject writeJson(String name, Key key, WriteOptions options) {
        JsonObject json = operationJson(name, key);
        String requestId = options.requestId();
        hasSharedIds |= requestId != null;
        json.put("idempotencyKey", requestId == null ? calls.requests().wire().newId() : requestId);
        return json.put("ifMatch", options.etag())
                .put("w", options.w())
                .put("pw", options.pw())
                .put("regions", RegionQuorum.textOf(options.regions()));
    }

    private static <K, V> void putValueFields(
            JsonObject json, AsyncBucket<K, V> bucket, V value, WriteOptions options) {
        json.put("base64", Base64.getEncoder().encodeToString(bucket.encodeValue(value)));
        json.put("contentType", bucket.values().contentType());
        json.put("ttl", formatTtl(options.ttl()));
        json.put("siblings", options.rejectSiblings() ? "reject" : null);
    }

    private static JsonObject operationJson(String name, Key key) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new JsonObject()
                .put("op", name)
                .put("bucketBase64", base64.encodeToString(key.bucket()))
                .put("keyBase64", base64.encodeToString(key.name()))
                .put("sortBase64", key.isItem() ? base64.encodeToString(key.sort()) : null);
    }

    private <K, V> CompletableFuture<WriteResult> addWrite(
            Bucket<K, V> bucket, K key, JsonObject json, Context context) {
        String contextToken = context.isNone() ? null : context.token();
        json.put("context", contextToken);
        AsyncBucket<K, V> async = bucket.async();
        Key fullKey = async.fullKey(key);
        CompletableFuture<WriteResult> future = new CompletableFuture<>();
        add(fullKey, false, json, future, (result, response) -> {
            if (BatchResults.status(result) < 300) {
                WriteResult written = BatchResults.writeResult(result);
                async.policy().onWritten(fullKey, contextToken, written.context());
                future.complete(written);
            } else {
                future.completeExceptionally(
                        BatchResults.exception(response.node(), result, response.earlierOutcome()));
            }
        });
        return future;
    }

    private void add(
            Key key,
            boolean isRead,
            JsonObject json,
            CompletableFuture<?> future,
            BiConsumer<Json, FinalResponse> onResult) {
        add(new BatchOperation.Plain(key, isRead, json.toString(), onResult, future));
    }

    private void add(BatchOperation operation) {
        if (isSent) {
            throw new IllegalStateException("the batch has been sent");
        }
        if (operations.size() == MAX_OPERATIONS) {
            throw new IllegalStateException("a batch holds at most " + MAX_OPERATIONS + " operations");
        }
        if (operation.bytes() > BatchSender.MAX_OPERATIONS_BYTES) {
            String detail = "the operation has " + operation.bytes()
                    + " bytes in Base64, but no bucket accepts a value of more than 8 MiB; split the value across several keys";
            GrammeException refusal =
                    new InvalidRequestException(Failure.local("value-too-large", detail, Outcome.NONE, false));
            calls.report("batch", operation.key().bucket(), refusal);
            operation.fail(refusal);
        } else {
            operations.add(operation);
        }
    }

    /**
     * Sends the batch. Each operation's future then succeeds or fails individually.
     *
     * @return a future that completes once every operation has its result; if a request as a whole fails, this future
     *     and those of all operations without a result fail
     * @throws IllegalStateException if the batch has already been sent
     */
    public CompletableFuture<Void> send() {
        if (isSent) {
            throw new IllegalStateException("the batch has been sent");
        }
        isSent = true;
        return operations.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : new BatchSender(calls, hasSharedIds).send(operations);
    }
}
