package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One read-modify-write of a document. It writes the changed fields on the condition that the document is unchanged,
 * and starts again only if that write has certainly had no effect.
 */
final class DocumentUpdate<K, V> {
    private static final Set<String> UNSUPPORTED_PATCH =
            Set.of("invalid-patch", "older-members", "wrong-type", "value-too-large");

    private final AsyncDocuments<K, V> documents;
    private final K key;
    private final @Nullable Supplier<V> initial;
    private final UnaryOperator<V> change;
    private final WriteOptions options;

    private record Read<V>(Optional<Versioned<V>> document, FinalResponse response, long nanos) {}

    /** @param initial {@code null} if an absent document stays absent */
    DocumentUpdate(
            AsyncDocuments<K, V> documents,
            K key,
            @Nullable Supplier<V> initial,
            UnaryOperator<V> change,
            WriteOptions options) {
        if (requireNonNull(options, AsyncBucket.NULL_OPTIONS).requestId() != null || options.etag() != null) {
            throw new IllegalArgumentException("an update takes no request id or condition: each try has its own");
        }
        this.documents = documents;
        this.key = key;
        this.initial = initial;
        this.change = requireNonNull(change, "change is null");
        this.options = options;
    }

    /** Returns the changed value, or empty if the document stays absent. */
    CompletableFuture<Optional<V>> start() {
        AsyncBucket<K, V> bucket = documents.bucket();
        return UpdateLoop.run(
                bucket.callExecutor(),
                bucket.fullKey(key),
                () -> bucket.read(key, UpdateLoop.readOptionsFor(options), this::readOf)
                        .thenApply(read -> write(read, false)),
                UpdateLoop::isDefiniteRefusal);
    }

    /** Performs the write of one try of a {@link BucketUpdate}. */
    CompletableFuture<Optional<V>> writeInPlaceOfPut(Siblings<V> siblings, FinalResponse response) {
        return write(readOf(siblings, response), true);
    }

    private Read<V> readOf(Siblings<V> siblings, FinalResponse response) {
        return new Read<>(
                documents.resolve(siblings), response, documents.bucket().nowNanos());
    }

    /** @param replacesPut whether the write must restart TTLs and accept values as a put does */
    private CompletableFuture<Optional<V>> write(Read<V> read, boolean replacesPut) {
        if (read.document.isEmpty()) {
            if (initial == null) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            V created = apply(initial.get());
            return documents.create(key, created, options).thenApply(written -> Optional.of(created));
        }
        Versioned<V> current = read.document.get();
        // The function may modify its argument.
        byte[] before = documents.bucket().encodeValue(current.value());
        V changed = apply(current.value());
        WriteOptions conditional = options.ifMatch(current.etag());
        CompletableFuture<?> written = replacesPut
                ? patchOrPut(read, before, changed, conditional)
                : patch(diff(read, before, changed), Context.none(), conditional);
        return written.thenApply(ignored -> Optional.of(changed));
    }

    private EncodedPatch diff(Read<V> read, byte[] before, V changed) {
        Codec<V> codec = documents.bucket().values();
        return JsonDiff.patch(
                read.response.raw().body(),
                before,
                documents.bucket().encodeValue(changed),
                json -> codec.encode(codec.decode(json, codec.contentType())));
    }

    private CompletableFuture<Void> patch(EncodedPatch patch, Context context, WriteOptions conditional) {
        return patch.equals(EncodedPatch.EMPTY) && !conditional.renewsTtl()
                ? CompletableFuture.completedFuture(null)
                : documents.send(key, patch, context, conditional).thenAccept(written -> {});
    }

    /**
     * Puts the whole value only if no patch can express the change: a value is no document, the change has too many fields
     * or bytes, or the cluster's feature level lacks renewals.
     */
    private CompletableFuture<Void> patchOrPut(Read<V> read, byte[] before, V changed, WriteOptions conditional) {
        ReplacedVersions replaced = ReplacedVersions.of(read.response, read.nanos);
        AsyncBucket<K, V> bucket = documents.bucket();
        Supplier<CompletableFuture<Void>> put = () -> bucket.write(
                        "put", bucket.fullKey(key), BucketUpdate.putCall(bucket, key, changed, replaced, conditional))
                .thenAccept(written -> {});
        EncodedPatch patch;
        try {
            patch = diff(read, before, changed);
        } catch (RuntimeException notJson) {
            return put.get();
        }
        // A renewal applies the bucket's TTL or none, as a put does. A read does not show whether the bucket has one.
        boolean keepsExpiry = options.ttl() == null && replaced.ttl() != null;
        // With the context, a busy document can rule out that a proxy's copy of the patch made the condition fail.
        return patch(patch, replaced.context(), keepsExpiry ? conditional : conditional.renewingTtl())
                .exceptionallyCompose(failure -> Bucket.cause(failure) instanceof GrammeException rejection
                                && rejection.outcome() == Outcome.NONE
                                && UNSUPPORTED_PATCH.contains(
                                        rejection.failure().type())
                        ? put.get()
                        : CompletableFuture.failedFuture(failure));
    }

    private V apply(V value) {
        return requireNonNull(
                change.apply(value), "the change function returned null: to remove the document, delete it");
    }
}
