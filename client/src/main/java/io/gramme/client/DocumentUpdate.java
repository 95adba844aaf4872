package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One read-modify-write of a document. It writes the changed fields on the condition that the document is unchanged,
 * and starts again only if that write has certainly had no effect.
 */
final class DocumentUpdate<K, V> {
    static final int MAX_TRIES = 100;
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(2), Duration.ofMillis(200));

    private final CompletableFuture<Optional<V>> result = new CompletableFuture<>();
    private final AsyncDocuments<K, V> documents;
    private final K key;
    private final @Nullable Supplier<V> initial;
    private final UnaryOperator<V> change;
    private final WriteOptions options;

    private record Read<V>(Optional<Versioned<V>> document, byte[] json) {}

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
        attempt(1);
        return result;
    }

    private void attempt(int tryNumber) {
        if (result.isDone()) {
            return;
        }
        // The condition is checked in the regions of the write.
        RegionQuorum regions = options.regions();
        failOnError(documents
                .bucket()
                .read(
                        key,
                        regions == null
                                ? ReadOptions.defaults()
                                : ReadOptions.defaults().withRegions(regions),
                        (siblings, response) -> new Read<>(
                                documents.resolve(siblings), response.raw().body()))
                // The inner future separates an exception of the change function from a rejection of the write.
                .thenAccept(
                        read -> write(read).whenComplete((value, failure) -> onWriteEnded(tryNumber, value, failure))));
    }

    private CompletableFuture<Optional<V>> write(Read<V> read) {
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
        EncodedPatch patch =
                JsonDiff.patch(read.json, before, documents.bucket().encodeValue(changed));
        return patch.equals(EncodedPatch.EMPTY) && !options.renewsTtl()
                ? CompletableFuture.completedFuture(Optional.of(changed))
                : documents
                        .send(key, patch, Context.none(), options.ifMatch(current.etag()))
                        .thenApply(written -> Optional.of(changed));
    }

    private V apply(V value) {
        return requireNonNull(
                change.apply(value), "the change function returned null: to remove the document, delete it");
    }

    private void onWriteEnded(int tryNumber, Optional<V> value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else if (Bucket.cause(failure) instanceof PreconditionFailedException rejection
                && rejection.outcome() == Outcome.NONE
                && tryNumber < MAX_TRIES) {
            CallExecutor calls = documents.bucket().callExecutor();
            Duration pause =
                    BACKOFF.delayBefore(tryNumber, calls.requests().wire().random());
            failOnError(
                    calls.onUserExecutor(calls.requests().completeAfter(pause)).thenRun(() -> attempt(tryNumber + 1)));
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void failOnError(CompletableFuture<?> step) {
        step.whenComplete((ignored, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            }
        });
    }
}
