package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import io.gramme.ring.Key;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends up to 1000 reads and writes together. A batch is not atomic: each operation has its own result.
 * Operations on the same key or item run in order; others run concurrently. A batch that
 * exceeds 1 MiB is sent as several requests, one after another, each with its own timeout.
 *
 * <p>A batch can be sent only once. Like any request, it may be retried on another node; its writes carry idempotency
 * keys, so a retry does not duplicate them.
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
 * <p>Later reads in a {@link Session} see the batch's writes, but reads within a batch do not have the session's
 * guarantees.
 *
 * <p>Adding operations is not thread-safe. The futures complete on the callback executor.
 */
public final class Batch {
    private static final int MOST = 1000;
    private static final String START = "{\"operations\":[";
    private static final String END = "]}";
    /** The room for operations in the largest body that a node accepts. */
    private static final int MAX_OPERATIONS_BYTES = (16 << 20) - START.length() - END.length();
    /** The size at which a batch is split, so that each request fits into a timeout that suits single values. */
    private static final int PART_BYTES = 1 << 20;

    private final Calls calls;
    private final List<Operation> operations = new ArrayList<>();
    private boolean sent;

    /** An operation and its handler, which receives the result and the node that returned it. */
    private record Operation(String json, int bytes, BiConsumer<Json, URI> onResult, CompletableFuture<?> future) {}

    Batch(Calls calls) {
        this.calls = calls;
    }

    /** Adds a read of all siblings of a key; see {@link AsyncBucket#getAll(Object)}. */
    public <K, V> CompletableFuture<Siblings<V>> get(Bucket<K, V> bucket, K key) {
        AsyncBucket<K, V> async = bucket.async();
        CompletableFuture<Siblings<V>> future = new CompletableFuture<>();
        add(operation("get", async.full(key)), future, (result, node) -> {
            if (BatchResults.isNotFound(result) || BatchResults.status(result) < 400) {
                future.complete(BatchResults.siblings(result, async.values()));
            } else {
                future.completeExceptionally(BatchResults.exception(node, result));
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
        JsonObject json = write("put", bucket.async().full(key), options);
        value(json, bucket.async(), value, options);
        Objects.requireNonNull(context, "the context is null");
        return written(bucket, key, context.isNone() ? json : json.put("context", context.token()));
    }

    /**
     * Adds a write that requires the key to have no value; see {@link AsyncBucket#create(Object, Object,
     * WriteOptions)}.
     */
    public <K, V> CompletableFuture<WriteResult> create(Bucket<K, V> bucket, K key, V value, WriteOptions options) {
        JsonObject json = write("put", bucket.async().full(key), options);
        value(json, bucket.async(), value, options);
        return written(bucket, key, json.put("ifNoneMatch", "*"));
    }

    /** Calls {@link #delete(Bucket, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <K, V> CompletableFuture<WriteResult> delete(Bucket<K, V> bucket, K key, Context context) {
        return delete(bucket, key, context, WriteOptions.defaults());
    }

    /** Adds a delete of the versions that the context covers; see {@link AsyncBucket#delete(Object, Context)}. */
    public <K, V> CompletableFuture<WriteResult> delete(
            Bucket<K, V> bucket, K key, Context context, WriteOptions options) {
        JsonObject json = write("delete", bucket.async().full(key), options);
        return written(
                bucket, key, json.put("context", AsyncBucket.ofDeleted(context).token()));
    }

    /** Adds a read of all siblings of an item. */
    public <S, V> CompletableFuture<Siblings<V>> get(Items<S, V> items, S sort) {
        return get(items.single(), sort);
    }

    /** Calls {@link #put(Items, Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <S, V> CompletableFuture<WriteResult> put(Items<S, V> items, S sort, V value, Context context) {
        return put(items.single(), sort, value, context);
    }

    /** Adds a write of an item that replaces the versions the context covers. */
    public <S, V> CompletableFuture<WriteResult> put(
            Items<S, V> items, S sort, V value, Context context, WriteOptions options) {
        return put(items.single(), sort, value, context, options);
    }

    /** Adds a write that requires the item to have no value. */
    public <S, V> CompletableFuture<WriteResult> create(Items<S, V> items, S sort, V value, WriteOptions options) {
        return create(items.single(), sort, value, options);
    }

    /** Calls {@link #delete(Items, Object, Context, WriteOptions)} with the bucket's default settings. */
    public <S, V> CompletableFuture<WriteResult> delete(Items<S, V> items, S sort, Context context) {
        return delete(items.single(), sort, context);
    }

    /** Adds a delete of the versions of an item that the context covers. */
    public <S, V> CompletableFuture<WriteResult> delete(
            Items<S, V> items, S sort, Context context, WriteOptions options) {
        return delete(items.single(), sort, context, options);
    }

    private JsonObject write(String name, Key key, WriteOptions options) {
        JsonObject json = operation(name, key);
        String id = options.requestId();
        json.put("idempotencyKey", id == null ? calls.requests().wire().newId() : id);
        return json.put("w", options.w()).put("pw", options.pw());
    }

    private static <K, V> void value(JsonObject json, AsyncBucket<K, V> bucket, V value, WriteOptions options) {
        json.put("base64", Base64.getEncoder().encodeToString(bucket.encoded(value)));
        json.put("contentType", bucket.values().contentType());
        json.put("ttl", options.ttl() == null ? null : options.ttl().toMillis() + "ms");
        json.put("siblings", options.rejectSiblings() ? "reject" : null);
    }

    private static JsonObject operation(String name, Key key) {
        Base64.Encoder base64 = Base64.getEncoder();
        return new JsonObject()
                .put("op", name)
                .put("bucketBase64", base64.encodeToString(key.bucket()))
                .put("keyBase64", base64.encodeToString(key.name()))
                .put("sortBase64", key.isItem() ? base64.encodeToString(key.sort()) : null);
    }

    private <K, V> CompletableFuture<WriteResult> written(Bucket<K, V> bucket, K key, JsonObject json) {
        AsyncBucket<K, V> async = bucket.async();
        Key full = async.full(key);
        CompletableFuture<WriteResult> future = new CompletableFuture<>();
        add(json, future, (result, node) -> {
            if (BatchResults.status(result) < 300) {
                WriteResult written = BatchResults.written(result);
                async.policy().onSeen(full, written.context());
                future.complete(written);
            } else {
                future.completeExceptionally(BatchResults.exception(node, result));
            }
        });
        return future;
    }

    private void add(JsonObject json, CompletableFuture<?> future, BiConsumer<Json, URI> onResult) {
        if (sent) {
            throw new IllegalStateException("the batch has been sent");
        }
        if (operations.size() == MOST) {
            throw new IllegalStateException("a batch holds at most " + MOST + " operations");
        }
        String text = json.toString();
        int bytes = text.getBytes(StandardCharsets.UTF_8).length + ",".length();
        if (bytes > MAX_OPERATIONS_BYTES) {
            String detail = "the operation has " + bytes
                    + " bytes in Base64, but no bucket accepts a value of more than 8 MiB; split the value across several keys";
            future.completeExceptionally(
                    new InvalidRequestException(Failure.local("value-too-large", detail, Outcome.NONE, false)));
        } else {
            operations.add(new Operation(text, bytes, onResult, future));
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
        if (sent) {
            throw new IllegalStateException("the batch has been sent");
        }
        sent = true;
        return operations.isEmpty() ? CompletableFuture.completedFuture(null) : sendFrom(0);
    }

    /** Sends as many operations as fit into one request, and then the rest, which keeps the order for each key. */
    private CompletableFuture<Void> sendFrom(int from) {
        int to = from + 1;
        int room = PART_BYTES - operations.get(from).bytes;
        while (to < operations.size() && operations.get(to).bytes <= room) {
            room -= operations.get(to++).bytes;
        }
        int next = to;
        CompletableFuture<Void> part = calls.ask(
                        "batch", null, call(operations.subList(from, next)), answered -> results(answered, next - from))
                .handle((results, failure) -> end(from, results, failure));
        return next == operations.size() ? part : part.thenCompose(done -> sendFrom(next));
    }

    private Call call(List<Operation> part) {
        Map<String, String> headers = new HashMap<>(calls.requests().settings().commonHeaders());
        headers.put("Content-Type", "application/json");
        headers.put("Accept", "application/json");
        String all = part.stream().map(Operation::json).collect(Collectors.joining(",", START, END));
        return new Call("POST", "/v1/batch", "", headers, all.getBytes(StandardCharsets.UTF_8), null);
    }

    /** The results of a batch and the node that returned them. */
    private record Results(List<Json> all, URI node) {}

    private static Results results(FinalResponse answered, int expected) {
        if (answered.answer().status() != 200) {
            throw answered.exception();
        }
        List<Json> results = BatchResults.of(answered.answer());
        if (results.size() != expected) {
            throw new TransportException(Failure.local(
                            "bad-answer",
                            "the number of results does not match the number of operations",
                            Outcome.UNKNOWN,
                            true)
                    .withNode(answered.node()));
        }
        return new Results(results, answered.node());
    }

    private @Nullable Void end(int from, @Nullable Results results, @Nullable Throwable failure) {
        if (results == null) {
            Throwable cause = Bucket.cause(Objects.requireNonNull(failure));
            operations
                    .subList(from, operations.size())
                    .forEach(operation -> operation.future.completeExceptionally(cause));
            throw cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
        }
        for (int i = 0; i < results.all.size(); i++) {
            take(operations.get(from + i), results.all.get(i), results.node);
        }
        return null;
    }

    /** Delivers one result. If a codec cannot decode a value, only that operation fails. */
    private static void take(Operation operation, Json result, URI node) {
        try {
            operation.onResult.accept(result, node);
        } catch (RuntimeException | Error fault) {
            operation.future.completeExceptionally(fault);
        }
    }
}
