package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Asynchronous access to the locks of one bucket. Immutable and thread-safe.
 *
 * <p>A lock is held under a {@link Lease}, which the client renews until it is closed. If the holder dies, the lock
 * becomes free 3 seconds after its TTL. Waiters are served in about the order of their arrival, but a call
 * that does not wait can overtake them. Locks are not reentrant. They share their names with the bucket's strong keys,
 * and need a majority of their owners like them.
 *
 * <p>A holder that is paused, for example by garbage collection, can outlive its lease without noticing. Only the
 * {@linkplain Lease#token() fencing token} protects data from such a holder.
 */
public final class AsyncLocks {
    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofHours(24);
    /** Longer waits are shortened to this, so that they fit into nanoseconds. */
    private static final Duration MAX_WAIT = Duration.ofDays(36_500);

    private static final int MAX_OWNER_BYTES = 255;

    private final CallExecutor calls;
    private final Executor background;
    private final byte[] bucket;
    private final String owner;

    AsyncLocks(CallExecutor calls, Executor background, byte[] bucket, String owner) {
        this.calls = calls;
        this.background = background;
        this.bucket = bucket;
        this.owner = owner;
    }

    AsyncLocks on(Executor executor) {
        return new AsyncLocks(calls.on(executor), background, bucket, owner);
    }

    CallerThread newCallerThread() {
        return new CallerThread(calls.requests().wire());
    }

    AsyncLocks withOwner(String newOwner) {
        int ownerBytes = requireNonNull(newOwner, "the owner is null").getBytes(StandardCharsets.UTF_8).length;
        if (ownerBytes > MAX_OWNER_BYTES) {
            throw new IllegalArgumentException(
                    "a lock's owner has at most " + MAX_OWNER_BYTES + " bytes, not " + ownerBytes);
        }
        return new AsyncLocks(calls, background, bucket, newOwner);
    }

    /**
     * Acquires a lock. While the lock is held or the cluster is unavailable, it keeps trying until the wait is over.
     * Cancelling the future ends the wait. After a failure with {@link Outcome#UNKNOWN}, the lock may stay taken until
     * its TTL has passed.
     *
     * @param ttl how long the lease lasts without a renewal, from 1 second to 24 hours
     * @param wait may be zero; waiting needs read permission
     * @return a lease that was valid on arrival; fails with {@link LockHeldException} if the lock is held after the
     *     wait
     */
    public CompletableFuture<Lease> acquire(String name, Duration ttl, Duration wait) {
        return newAcquisition(calls.userExecutor(), name, ttl, wait).start();
    }

    /** Acquires a lock without waiting; the result is empty if the lock is held. */
    public CompletableFuture<Optional<Lease>> tryAcquire(String name, Duration ttl) {
        CompletableFuture<Optional<Lease>> result = new CompletableFuture<>();
        acquire(name, ttl, Duration.ZERO).whenComplete((lease, failure) -> {
            if (failure == null) {
                if (!result.complete(Optional.of(lease))) {
                    lease.release();
                }
            } else if (Bucket.cause(failure) instanceof LockHeldException) {
                result.complete(Optional.empty());
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** @param executor the executor on which the acquisition proceeds and completes */
    LockAcquisition newAcquisition(Executor executor, String name, Duration ttl, Duration wait) {
        if (requireNonNull(ttl, "the TTL is null").compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("the TTL of a lease is 1 second to 24 hours, not " + ttl);
        }
        if (requireNonNull(wait, "the wait is null").isNegative()) {
            throw new IllegalArgumentException("the wait is negative (" + wait + "): use Duration.ZERO not to wait");
        }
        LockCalls lock = new LockCalls(calls, background, key(name), Duration.ofMillis(ttl.toMillis()));
        return new LockAcquisition(lock, executor, owner, wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait);
    }

    /** Reads the current holder of a lock; the result is empty if the lock is free. */
    public CompletableFuture<Optional<LockHolder>> holder(String name) {
        Key key = key(name);
        return calls.send(
                "lock-get", bucket, calls.jsonCall("GET", Paths.of(Paths.LOCKS, key), "", key), AsyncLocks::holder);
    }

    private static Optional<LockHolder> holder(FinalResponse response) {
        return response.isNotFound()
                ? Optional.empty()
                : Optional.of(holder(ValueDecoder.json(response.requireSuccess())));
    }

    private static LockHolder holder(Json lock) {
        String name = lock.at("nameBase64").isMissing()
                ? lock.at("name").text("")
                : new String(Base64.getDecoder().decode(lock.at("nameBase64").text("")), StandardCharsets.UTF_8);
        return new LockHolder(
                name,
                lock.at("owner").text(""),
                ValueDecoder.parseVersion(lock.at("token").text("")),
                ValueDecoder.parseInstant(lock.at("expires").text("")));
    }

    /**
     * Lists one page of held locks. Like a {@linkplain AsyncStrongBucket#keys list of keys}, it is not
     * linearizable.
     */
    public CompletableFuture<KeyPage<LockHolder>> list(KeyQuery query) {
        String queryString = requireNonNull(query, AsyncBucket.NULL_QUERY).queryString();
        return calls.send(
                "lock-list",
                bucket,
                calls.jsonCall("GET", Paths.LOCKS + Paths.encodeBytes(bucket), queryString, null),
                response -> {
                    Json page = ValueDecoder.json(response.requireSuccess());
                    List<LockHolder> locks = page.at("locks").items().stream()
                            .map(AsyncLocks::holder)
                            .toList();
                    Optional<String> next =
                            Optional.of(page.at("next").text("")).filter(cursor -> !cursor.isEmpty());
                    return ValueDecoder.completePage(response.raw(), locks, next);
                });
    }

    /**
     * Takes a lock away from its current holder, which notices only at its next renewal. Until then, it and a new
     * holder may both consider their leases valid. An ordinary strong key with this name is never deleted.
     *
     * @return the holder that lost the lock, or empty if the lock was free or changed hands in the meantime
     */
    public CompletableFuture<Optional<LockHolder>> breakLock(String name) {
        LockCalls lock = new LockCalls(calls, background, key(name), Duration.ZERO);
        return holder(name)
                .thenCompose(holder -> holder.isEmpty()
                        ? CompletableFuture.completedFuture(holder)
                        : lock.release(calls.userExecutor(), holder.get().token())
                                .thenApply(wasHeld -> wasHeld ? holder : Optional.empty()));
    }

    private Key key(String name) {
        return Key.of(bucket, Paths.nameBytes(requireNonNull(name, "the lock's name is null")));
    }
}
