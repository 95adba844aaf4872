package io.gramme.bench.scale;

import io.gramme.client.AsyncLocks;
import io.gramme.client.AsyncStrongBucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Lease;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.StrongValue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Registers as strong keys and locks. */
final class GrammeRegisters implements Registers<StrongValue<byte[]>> {
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final GrammeClient client;
    private final AsyncStrongBucket<String, byte[]> bucket;
    private final AsyncLocks locks;

    GrammeRegisters(GrammeClient client) {
        this.client = client;
        this.bucket = client.strongBucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes())
                .async();
        this.locks = client.locks(MeasuredCluster.BUCKET).async();
    }

    @Override
    public CompletableFuture<Optional<Entry<StrongValue<byte[]>>>> get(String key) {
        return bucket.get(key).thenApply(found -> found.map(stored -> new Entry<>(stored.value(), stored)));
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return bucket.put(key, value);
    }

    CompletableFuture<?> increment(String key) {
        return bucket.add(key, 1);
    }

    @Override
    public CompletableFuture<Optional<StrongValue<byte[]>>> create(String key, byte[] value) {
        return emptyOnConflict(bucket.create(key, value));
    }

    @Override
    public CompletableFuture<Optional<StrongValue<byte[]>>> compareAndSet(
            String key, StrongValue<byte[]> expected, byte[] value) {
        return emptyOnConflict(bucket.compareAndSet(key, expected, value));
    }

    private static <T> CompletableFuture<Optional<T>> emptyOnConflict(CompletableFuture<T> write) {
        return write.thenApply(Optional::of).exceptionally(failure -> {
            if (failure.getCause() instanceof PreconditionFailedException) {
                return Optional.empty();
            }
            throw (CompletionException) failure;
        });
    }

    @Override
    public CompletableFuture<?> lockAndRelease(String name) {
        return locks.acquire(name, LEASE, Duration.ZERO)
                .thenCompose(Lease::release)
                .thenAccept(wasHeld -> {
                    if (!wasHeld) {
                        throw new IllegalStateException("a lease was lost");
                    }
                });
    }

    @Override
    public boolean isOutcomeUnknown(Throwable failure) {
        return OutcomeCounts.isUnknownInGramme(failure);
    }

    @Override
    public void close() {
        client.close();
    }
}
