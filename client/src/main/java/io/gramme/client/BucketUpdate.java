package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.ring.Key;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One {@linkplain AsyncBucket#update(Object, Supplier, UnaryOperator, WriteOptions) read-modify-write} of a plain key
 * or item. If the read shows a merge bucket, a {@link DocumentUpdate} takes over.
 */
final class BucketUpdate<K, V> {
    private static final int MAX_TRIES = 5;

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
        return attempt(1);
    }

    private CompletableFuture<V> attempt(int tryNumber) {
        return bucket.read(key, ReadOptions.defaults(), (siblings, response) -> new Read<>(siblings, response))
                .thenCompose(read -> read.response.raw().header("gramme-document") == null
                        ? replace(read.siblings, read.response, tryNumber)
                        : updateDocument(read.siblings, read.response));
    }

    private CompletableFuture<V> updateDocument(Siblings<V> siblings, FinalResponse response) {
        // Each write has a condition, which takes the place of rejectingSiblings.
        WriteOptions conditional = new WriteOptions(options.w(), options.pw(), options.ttl(), false, options.extras());
        return new DocumentUpdate<>(new AsyncDocuments<>(bucket), key, initial, change, conditional)
                .startInPlaceOfPut(siblings, response)
                .thenApply(Optional::orElseThrow);
    }

    private CompletableFuture<V> replace(Siblings<V> siblings, FinalResponse response, int tryNumber) {
        ReplacedVersions replaced = ReplacedVersions.of(response, bucket.nowNanos());
        V oldValue = bucket.resolve(siblings).map(Versioned::value).orElseGet(initial);
        V newValue = requireNonNull(
                change.apply(oldValue), "the change function returned null: to remove the value, delete the key");
        return put(bucket, key, newValue, replaced, options)
                .thenApply(written -> newValue)
                .exceptionallyCompose(failure -> Bucket.cause(failure) instanceof ConflictException conflict
                                && conflict.outcome() == Outcome.NONE
                                && tryNumber < MAX_TRIES
                        ? attempt(tryNumber + 1)
                        : CompletableFuture.failedFuture(Bucket.cause(failure)));
    }

    /** Writes a whole value, which inherits the unknown fields, metadata and expiry time of the replaced versions. */
    static <K, V> CompletableFuture<WriteResult> put(
            AsyncBucket<K, V> bucket, K key, V value, ReplacedVersions replaced, WriteOptions options) {
        Codec<V> codec = bucket.values();
        byte[] body = codec instanceof StructuredCodec<V> structured
                ? structured.encodeReplacing(value, replaced.values())
                : codec.encode(value);
        Key fullKey = bucket.fullKey(key);
        KvCall call = bucket.call(fullKey)
                .context("Gramme-Context", replaced.context())
                .options(options, bucket.newRequestId());
        replaced.metadataHeaders().forEach(call::header);
        WriteOptions withExpiry = replaced.withRemainingTtl(options, bucket.nowNanos());
        return bucket.write("put", fullKey, call.put(body, codec.contentType(), withExpiry));
    }
}
