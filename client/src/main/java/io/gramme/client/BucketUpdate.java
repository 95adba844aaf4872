package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One {@linkplain AsyncBucket#update(Object, Supplier, UnaryOperator, WriteOptions) read-modify-write} of a plain key
 * or item. If the read shows a merge bucket, a {@link DocumentUpdate} writes.
 */
final class BucketUpdate<K, V> {
    private final AsyncBucket<K, V> bucket;
    private final K key;
    private final Supplier<V> initial;
    private final UnaryOperator<V> change;
    private final WriteOptions options;

    private record Read<V>(Siblings<V> siblings, FinalResponse response) {}

    BucketUpdate(AsyncBucket<K, V> bucket, K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        if (requireNonNull(options, AsyncBucket.NULL_OPTIONS).requestId() != null) {
            throw new IllegalArgumentException("an update takes no request id: it may write more than once");
        }
        if (options.etag() != null) {
            throw new IllegalArgumentException("an update takes no condition: use get, and put with ifMatch");
        }
        if (options.renewsTtl() && options.ttl() == null) {
            throw new IllegalArgumentException("renewingTtl applies to Documents: use withTtl to renew this value");
        }
        this.bucket = bucket;
        this.key = key;
        this.initial = requireNonNull(initial, "initial is null");
        this.change = requireNonNull(change, "change is null");
        this.options = options;
    }

    /** Returns the value that was written. */
    CompletableFuture<V> start() {
        return UpdateLoop.run(bucket.callExecutor(), bucket.fullKey(key), this::attempt, UpdateLoop::isDefiniteRefusal);
    }

    private CompletableFuture<CompletableFuture<V>> attempt() {
        return bucket.read(
                        key, UpdateLoop.readOptionsFor(options), (siblings, response) -> new Read<>(siblings, response))
                .thenApply(read -> read.response.raw().header("gramme-document") == null
                        ? replace(read.siblings, read.response)
                        : updateDocument(read.siblings, read.response));
    }

    private CompletableFuture<V> updateDocument(Siblings<V> siblings, FinalResponse response) {
        // Each write has a condition, which takes the place of rejectingSiblings.
        WriteOptions conditional = new WriteOptions(options.w(), options.pw(), options.ttl(), false, options.extras());
        return new DocumentUpdate<>(new AsyncDocuments<>(bucket), key, initial, change, conditional)
                .writeInPlaceOfPut(siblings, response)
                .thenApply(Optional::orElseThrow);
    }

    private CompletableFuture<V> replace(Siblings<V> siblings, FinalResponse response) {
        ReplacedVersions replaced = ReplacedVersions.of(response, bucket.nowNanos());
        V oldValue = bucket.resolve(siblings).map(Versioned::value).orElseGet(initial);
        V newValue = requireNonNull(
                change.apply(oldValue), "the change function returned null: to remove the value, delete the key");
        Call put = putCall(bucket, key, newValue, replaced, options);
        Call conditionalPut = siblings.isEmpty()
                ? put.withHeader("If-None-Match", "*")
                : siblings.etag().isEmpty() ? put : put.withHeader("If-Match", siblings.etag());
        return send(conditionalPut)
                .exceptionallyCompose(failure -> Bucket.cause(failure) instanceof PreconditionFailedException refusal
                                && !UpdateLoop.isDefiniteRefusal(refusal)
                        ? putAsSibling(siblings.isEmpty() ? put : put.withHeader("If-Match", "*"), refusal)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(written -> newValue);
    }

    /** Repeats a write that may have been applied, unless it would overwrite a concurrent value or undo a delete. */
    private CompletableFuture<WriteResult> putAsSibling(Call put, PreconditionFailedException refusal) {
        return keepsSiblings().thenCompose(keepsSiblings -> {
            if (!keepsSiblings) {
                throw refusal;
            }
            return send(put.asRepeat("true"))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(after(refusal, failure)));
        });
    }

    /** Returns the failure of a repeated write, which is no more certain than the refusal before it. */
    private static Throwable after(PreconditionFailedException refusal, Throwable failure) {
        if (Bucket.cause(failure) instanceof PreconditionFailedException) {
            return refusal;
        }
        Outcome earlier = refusal.outcome();
        return Bucket.cause(failure) instanceof GrammeException last
                        && last.outcome().leastCertain(earlier) != last.outcome()
                ? RequestDispatcher.withOutcome(last, earlier)
                : failure;
    }

    /** Returns false if the bucket is last-writer-wins, or if its settings cannot be read. */
    private CompletableFuture<Boolean> keepsSiblings() {
        CallExecutor calls = bucket.callExecutor();
        Call get = calls.jsonCall("GET", Paths.BUCKETS + Paths.encodeBytes(bucket.name()), "", null);
        return calls.send("bucket-settings", bucket.name(), get, FinalResponse::requireSuccess)
                .thenApply(response ->
                        !ValueDecoder.json(response).at("siblings").text("").equals("lww"))
                .exceptionally(unreadable -> false);
    }

    private CompletableFuture<WriteResult> send(Call put) {
        return bucket.write("put", requireNonNull(put.key()), put);
    }

    /** Builds the put of a value that inherits the unknown fields, metadata and expiry time of the replaced versions. */
    static <K, V> Call putCall(
            AsyncBucket<K, V> bucket, K key, V value, ReplacedVersions replaced, WriteOptions options) {
        Codec<V> codec = bucket.values();
        byte[] body = replaced.encode(codec, value);
        KvCall call = bucket.call(bucket.fullKey(key))
                .context("Gramme-Context", replaced.context())
                .options(options, bucket.newRequestId());
        replaced.metadataHeaders().forEach(call::header);
        return call.put(body, codec.contentType(), replaced.withRemainingTtl(options, bucket.nowNanos()));
    }
}
