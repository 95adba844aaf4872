package io.gramme.client;

import static java.util.Objects.requireNonNull;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The right to hold a lock for a limited time. The client renews it after every third of its TTL, until it is closed or
 * lost. Always close a lease, because an open one keeps its lock for as long as the client runs. Thread-safe.
 *
 * <p>The TTL is counted on this process's monotonic clock, from before the first attempt of the acquire or of the last
 * successful renewal. The cluster starts counting later and keeps the lock 3 seconds longer, so the lease ends here
 * before the lock expires there. A lease that has become invalid never becomes valid again.
 */
public final class Lease implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final int RENEWALS_PER_TTL = 3;
    /** How long the cluster keeps a lease beyond its TTL. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private static final Backoff RELEASE_BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(5));

    private enum State {
        HELD,
        LOST,
        CLOSED
    }

    private final LockCalls lock;
    private final RequestDispatcher requests;
    private final long token;
    private final List<Runnable> listeners = new ArrayList<>();
    private State state = State.HELD;
    private long validUntilNanos;
    private int failures;
    private @Nullable Throwable lastFailure;
    /** The release that is in flight or has succeeded. */
    private @Nullable CompletableFuture<Boolean> releaseResult;

    private int failedReleases;
    private long retryReleaseUntilNanos;
    private Runnable cancelReleaseRetry = () -> {};
    private Runnable cancelRenewal = () -> {};
    private Runnable cancelExpiry = () -> {};
    private Runnable unregister = () -> {};

    private Lease(LockCalls lock, long token) {
        this.lock = lock;
        this.requests = lock.requests();
        this.token = token;
    }

    /** @param startNanos a time before the first attempt of the acquire */
    static Lease start(LockCalls lock, long token, long startNanos) {
        Lease lease = new Lease(lock, token);
        lease.extendFrom(startNanos);
        lease.onRegistered(lock.requests().onClose(() -> lease.markLost("the client is closed")));
        return lease;
    }

    private synchronized void onRegistered(Runnable removeCloseHook) {
        unregister = removeCloseHook;
        if (state != State.HELD) {
            removeCloseHook.run();
        }
    }

    /** Returns the name of the lock. */
    public String name() {
        return new String(lock.key().name(), StandardCharsets.UTF_8);
    }

    /**
     * Returns the fencing token, which is higher than that of every earlier lease on this lock. Pass it with each write
     * that the lock protects, using {@link StrongOptions#withFence} or another system's equivalent.
     */
    public long token() {
        return token;
    }

    /**
     * Returns whether the lease is neither closed, lost nor past its TTL. Sends no request. The result may be outdated
     * by the time it is used, so it can save wasted work but cannot replace the {@linkplain #token() token}.
     */
    public synchronized boolean isValid() {
        return state == State.HELD && requests.wire().nanos() - validUntilNanos < 0;
    }

    /**
     * Adds a listener that runs once, on the callback executor, if the lease is or has been lost: its TTL passed
     * without a renewal, the lock was broken, or the client was closed. It does not run if the lease is closed while
     * valid.
     */
    public Lease onLost(Runnable listener) {
        requireNonNull(listener, "the listener is null");
        synchronized (this) {
            if (state == State.HELD) {
                listeners.add(listener);
            }
            if (state != State.LOST) {
                return this;
            }
        }
        notifyLost(listener);
        return this;
    }

    /**
     * Ends the lease at once and releases the lock without blocking. Idempotent. After a failure, another call sends a
     * new request. If the failure is {@linkplain GrammeException#retryable() retryable}, the client also keeps trying in
     * the background, until the lock expires by itself or the client is closed.
     *
     * @return whether the lock was still held under this lease; false if a failed call has released it after all
     */
    public CompletableFuture<Boolean> release() {
        return lock.calls().onUserExecutor(release(lock.background(), new CompletableFuture<>()));
    }

    /**
     * Ends the lease and waits until the lock is released. A failure is only logged, and is retried as by {@link
     * #release}. Idempotent.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // the future identifies the call that releases
    public void close() {
        CallerThread caller = new CallerThread(requests.wire());
        CompletableFuture<Boolean> thisRelease = new CompletableFuture<>();
        CompletableFuture<Boolean> firstRelease = release(caller, thisRelease);
        if (firstRelease != thisRelease) {
            firstRelease.exceptionally(failure -> false).join();
            return;
        }
        try {
            caller.await(thisRelease);
        } catch (GrammeException | IllegalStateException failure) {
            LOG.warn("a lock in bucket {} was not released yet: {}", bucketName(), failure.getMessage());
        }
    }

    /** Returns the future of a release that is in flight or has succeeded, or else starts {@code thisRelease}. */
    private CompletableFuture<Boolean> release(Executor executor, CompletableFuture<Boolean> thisRelease) {
        markLostIfExpired();
        synchronized (this) {
            if (releaseResult != null) {
                return releaseResult;
            }
            releaseResult = thisRelease;
            cancelReleaseRetry.run();
            if (failedReleases == 0) {
                retryReleaseUntilNanos =
                        requests.wire().nanos() + lock.ttl().plus(GRACE).toNanos();
            }
            if (state == State.HELD) {
                end(State.CLOSED);
            }
        }
        // Even a lost lease may still hold the lock in the cluster.
        lock.release(executor, token).whenComplete((wasHeld, failure) -> {
            if (failure == null) {
                thisRelease.complete(wasHeld);
            } else {
                onReleaseFailed(Bucket.cause(failure));
                thisRelease.completeExceptionally(failure);
            }
        });
        return thisRelease;
    }

    private synchronized void onReleaseFailed(Throwable failure) {
        releaseResult = null;
        Duration pause =
                RELEASE_BACKOFF.delayBefore(++failedReleases, requests.wire().random());
        long retryNanos = requests.wire().nanos() + pause.toNanos();
        if (failure instanceof GrammeException cause
                && (cause.retryable() || cause.failure().type().equals(StrongChange.TOO_LATE))
                && retryNanos - retryReleaseUntilNanos < 0
                && !requests.isClosed()) {
            cancelReleaseRetry = scheduleAt(retryNanos, () -> release(lock.background(), new CompletableFuture<>()));
        }
    }

    private synchronized void extendFrom(long startNanos) {
        long ttlNanos = lock.ttl().toNanos();
        validUntilNanos = startNanos + ttlNanos;
        failures = 0;
        lastFailure = null;
        cancelExpiry.run();
        cancelExpiry = scheduleAt(validUntilNanos, this::onExpiryTimer);
        cancelRenewal = scheduleAt(startNanos + ttlNanos / RENEWALS_PER_TTL, this::renew);
    }

    private Runnable scheduleAt(long timeNanos, Runnable task) {
        Duration delay =
                Duration.ofNanos(Math.max(0, timeNanos - requests.wire().nanos()));
        return requests.wire().after(delay, () -> lock.background().execute(task));
    }

    private void renew() {
        long startNanos = requests.wire().nanos();
        if (isValid()) {
            lock.renew(token).whenComplete((renewedToken, failure) -> onRenewed(startNanos, failure));
        }
    }

    private void onRenewed(long startNanos, @Nullable Throwable failure) {
        if (failure != null && LockCalls.isLockLost(failure)) {
            markLost("the lock was broken or has expired");
            return;
        }
        synchronized (this) {
            if (!isValid()) {
                return;
            }
            if (failure == null) {
                extendFrom(startNanos);
            } else {
                lastFailure = Bucket.cause(failure);
                Duration pause = requests.backoff()
                        .delayBefore(++failures, requests.wire().random());
                cancelRenewal = scheduleAt(requests.wire().nanos() + pause.toNanos(), this::renew);
            }
        }
    }

    private void onExpiryTimer() {
        synchronized (this) {
            if (isValid()) {
                // The timer was early, or raced with a renewal.
                cancelExpiry.run();
                cancelExpiry = scheduleAt(validUntilNanos, this::onExpiryTimer);
                return;
            }
        }
        markLostIfExpired();
    }

    private void markLostIfExpired() {
        Throwable cause;
        synchronized (this) {
            if (isValid()) {
                return;
            }
            cause = lastFailure;
        }
        markLost("it was not renewed within its TTL" + (cause == null ? "" : ": " + cause.getMessage()));
    }

    private void markLost(String reason) {
        List<Runnable> toNotify;
        synchronized (this) {
            if (state != State.HELD) {
                return;
            }
            toNotify = List.copyOf(listeners);
            end(State.LOST);
        }
        LOG.warn("the lease {} on a lock in bucket {} is lost, because {}", token, bucketName(), reason);
        toNotify.forEach(this::notifyLost);
    }

    private void end(State finalState) {
        state = finalState;
        listeners.clear();
        cancelRenewal.run();
        cancelExpiry.run();
        unregister.run();
    }

    private void notifyLost(Runnable listener) {
        lock.calls().userExecutor().execute(() -> {
            try {
                listener.run();
            } catch (RuntimeException | Error e) {
                LOG.warn("the listener of a lost lease threw an exception", e);
            }
        });
    }

    private String bucketName() {
        return Paths.encodeBytes(lock.key().bucket());
    }

    @Override
    public String toString() {
        return "Lease[lock=" + lock.key() + ", token=" + token + "]";
    }
}
