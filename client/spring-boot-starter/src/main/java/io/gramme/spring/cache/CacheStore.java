package io.gramme.spring.cache;

import io.gramme.client.Bucket;
import io.gramme.client.Cleared;
import io.gramme.client.Codec;
import io.gramme.client.ConflictException;
import io.gramme.client.Context;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.KeyPage;
import io.gramme.client.KeyQuery;
import io.gramme.client.KeySelection;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The storage operations that a cache needs. Only {@link #read} blocks. Implementations are thread-safe. */
interface CacheStore {
    /** A value in its stored form. */
    record Encoded(byte[] bytes, String contentType) {}

    /** The result of a write that the cluster processed. */
    sealed interface Result {}

    /** The value was stored. */
    record Stored() implements Result {}

    /** The key has a version that the write did not expect; {@code current} covers it. */
    record Contended(Context current) implements Result {}

    /** The value exceeds the bucket's limit. */
    record TooLarge(Throwable cause) implements Result {}

    Siblings<byte[]> read(String key);

    CompletableFuture<Siblings<byte[]>> readAsync(String key);

    /** Replaces the versions that the context covers, unless the key has others. */
    CompletableFuture<Result> replace(String key, Encoded value, Context context);

    /** Stores a value unless the key has one. */
    CompletableFuture<Result> create(String key, Encoded value);

    /** Deletes the versions that the context covers. */
    CompletableFuture<?> delete(String key, Context context);

    CompletableFuture<KeyPage<String>> keys(KeyQuery query);

    /**
     * Requests that the cluster delete all keys, step by step.
     *
     * @param onStep receives the number of keys that a step has deleted, and returns whether to continue
     * @return false if keys may remain, because {@code onStep} stopped the clear or the cluster is too old for it
     */
    CompletableFuture<Boolean> clear(LongPredicate onStep);

    /** Returns the underlying bucket. */
    Bucket<String, byte[]> bucket();

    /** Removes the wrapper that a dependent stage of a future adds to a failure. */
    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** A store backed by a bucket. */
    final class InBucket implements CacheStore {
        private final Function<Codec<byte[]>, Bucket<String, byte[]>> openBucket;
        private final Bucket<String, byte[]> bucket;
        private final WriteOptions options;

        /** A pass-through codec with a content type; the cache decodes the bytes itself. */
        private record Typed(String contentType) implements Codec<byte[]> {
            @Override
            public byte[] encode(byte[] value) {
                return value;
            }

            @Override
            public byte[] decode(byte[] bytes, String type) {
                return bytes;
            }
        }

        /** @param openBucket opens the cache's bucket with a codec */
        InBucket(Function<Codec<byte[]>, Bucket<String, byte[]>> openBucket, String contentType, WriteOptions options) {
            this.openBucket = openBucket;
            this.bucket = openBucket.apply(new Typed(contentType));
            this.options = options;
        }

        @Override
        public Siblings<byte[]> read(String key) {
            return bucket.getAll(key);
        }

        @Override
        public CompletableFuture<Siblings<byte[]>> readAsync(String key) {
            return bucket.async().getAll(key);
        }

        @Override
        public CompletableFuture<Result> replace(String key, Encoded value, Context context) {
            return bucketFor(value)
                    .async()
                    .put(key, value.bytes(), context, options.rejectingSiblings())
                    .handle((written, failure) -> toResult(failure));
        }

        @Override
        public CompletableFuture<Result> create(String key, Encoded value) {
            return bucketFor(value)
                    .async()
                    .create(key, value.bytes(), options)
                    .handle((written, failure) -> toResult(failure));
        }

        private Bucket<String, byte[]> bucketFor(Encoded value) {
            return openBucket.apply(new Typed(value.contentType()));
        }

        private static Result toResult(@Nullable Throwable failure) {
            if (failure == null) {
                return new Stored();
            }
            Throwable cause = unwrap(failure);
            // The SDK also reports refusals that are newer than it as conflicts.
            if (cause instanceof ConflictException conflict
                    && conflict.failure().type().equals("conflict")) {
                Context current = conflict.failure().context();
                return new Contended(current == null ? Context.none() : current);
            }
            if (cause instanceof PreconditionFailedException) {
                return new Contended(Context.none());
            }
            if (cause instanceof InvalidRequestException invalid
                    && invalid.failure().status() == 413) {
                return new TooLarge(cause);
            }
            throw new CompletionException(cause);
        }

        @Override
        public CompletableFuture<?> delete(String key, Context context) {
            return bucket.async().delete(key, context);
        }

        @Override
        public CompletableFuture<KeyPage<String>> keys(KeyQuery query) {
            return bucket.async().keys(query);
        }

        @Override
        public CompletableFuture<Boolean> clear(LongPredicate onStep) {
            AtomicLong reportedDeletes = new AtomicLong();
            Consumer<Cleared> onProgress = progress -> {
                long deleted = progress.deleted() - reportedDeletes.getAndSet(progress.deleted());
                if (!onStep.test(deleted) && progress.next().isPresent()) {
                    throw new ClearStoppedException();
                }
            };
            return bucket.async().clear(KeySelection.all(), onProgress).handle((cleared, failure) -> {
                if (failure == null) {
                    return true;
                }
                Throwable cause = unwrap(failure);
                if (cause instanceof ClearStoppedException || isOlderCluster(cause)) {
                    return false;
                }
                throw new CompletionException(cause);
            });
        }

        /** Unlike a cancellation, this stops a clear in such a way that its future completes after the last step. */
        private static final class ClearStoppedException extends RuntimeException {
            private static final long serialVersionUID = 1L;
        }

        private static boolean isOlderCluster(Throwable failure) {
            return failure instanceof InvalidRequestException invalid
                    && List.of("older-members", "no-such-route")
                            .contains(invalid.failure().type());
        }

        @Override
        public Bucket<String, byte[]> bucket() {
            return bucket;
        }
    }
}
