package io.gramme.client;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Synchronous access to the locks of one bucket, with the guarantees of {@link AsyncLocks}. Immutable and thread-safe.
 *
 * <pre>{@code
 * try (Lease lease = gramme.locks("jobs").acquire("invoices", Duration.ofSeconds(10), Duration.ofMinutes(1))) {
 *     progress.put("invoices", next, StrongOptions.defaults().withFence(lease.token()));
 * }
 * }</pre>
 */
public final class Locks {
    private final AsyncLocks async;

    Locks(AsyncLocks async) {
        this.async = async;
    }

    /** Returns the asynchronous view of these locks. */
    public AsyncLocks async() {
        return async;
    }

    /**
     * Returns a view that records an owner with each lease, so that operators can see who holds a lock. The owner
     * grants no rights.
     *
     * @param owner at most 255 bytes of UTF-8, such as a host name
     */
    public Locks withOwner(String owner) {
        return new Locks(async.withOwner(owner));
    }

    /**
     * Acquires a lock, waiting if it is held; see {@link AsyncLocks#acquire}.
     *
     * @throws LockHeldException if the lock is still held after the wait
     * @throws java.util.concurrent.CancellationException if the thread is interrupted while it waits; the interrupt
     *     status is preserved
     */
    public Lease acquire(String name, Duration ttl, Duration wait) {
        CallerThread caller = async.newCallerThread();
        LockAcquisition acquisition = async.newAcquisition(caller, name, ttl, wait);
        return caller.await(acquisition.start(), acquisition::stop);
    }

    /** Acquires a lock without waiting; the result is empty if the lock is held. */
    public Optional<Lease> tryAcquire(String name, Duration ttl) {
        try {
            return Optional.of(acquire(name, ttl, Duration.ZERO));
        } catch (LockHeldException e) {
            return Optional.empty();
        }
    }

    /** Returns the current holder of a lock; the result is empty if the lock is free. */
    public Optional<LockHolder> holder(String name) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).holder(name));
    }

    /** Lists one page of held locks; see {@link AsyncLocks#list}. */
    public KeyPage<LockHolder> list(KeyQuery query) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).list(query));
    }

    /** Returns a stream of all held locks that match the query; see {@link Bucket#allKeys}. */
    public Stream<LockHolder> all(KeyQuery query) {
        return Bucket.streamPages(query, this::list);
    }

    /** Takes a lock away from its holder; see {@link AsyncLocks#breakLock}. */
    public Optional<LockHolder> breakLock(String name) {
        CallerThread caller = async.newCallerThread();
        return caller.await(async.on(caller).breakLock(name));
    }
}
