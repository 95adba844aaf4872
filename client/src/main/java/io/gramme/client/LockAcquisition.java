package io.gramme.client;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Acquires one lock. It alternates between a request and a wait in the lock's queue, which ends at its turn. If it may
 * wait, it joins the queue before the first request, or a client that loops would overtake all waiters. Its steps run
 * one at a time on the caller's executor; any thread may call {@link #stop}.
 *
 * <p>After an unknown outcome it repeats the same change, because a new one would wait for its own lease. The TTL then
 * still counts from before the first attempt. If the key no longer recognises the repeat ({@code too-late}), it
 * abandons that change and continues with a new one, which at worst waits until the abandoned lease expires.
 */
final class LockAcquisition {
    private final CompletableFuture<Lease> result = new CompletableFuture<>();
    private final LockCalls lock;
    private final RequestDispatcher requests;
    private final Executor callerExecutor;
    private final String owner;
    private final long deadlineNanos;
    private final boolean mayWait;
    private final LockTicket ticket = new LockTicket();

    private StrongChange change;
    private long startNanos;
    private boolean isOutcomeUnknown;
    private boolean hasAbandonedChange;
    private int failures;
    private volatile boolean stopped;
    private volatile @Nullable CompletableFuture<@Nullable Void> currentWait;

    LockAcquisition(LockCalls lock, Executor callerExecutor, String owner, Duration wait) {
        this.lock = lock;
        this.requests = lock.requests();
        this.callerExecutor = callerExecutor;
        this.owner = owner;
        this.startNanos = requests.wire().nanos();
        this.deadlineNanos = startNanos + wait.toNanos();
        this.mayWait = !wait.isZero();
        this.change = lock.newChange();
    }

    CompletableFuture<Lease> start() {
        result.whenComplete((lease, failure) -> stop());
        if (mayWait) {
            lock.isTurn(callerExecutor, ticket).whenComplete(this::onFirstPlace);
        } else {
            send();
        }
        return result;
    }

    /** A rejection does not end the acquisition, because a free lock can be acquired without read permission. */
    private void onFirstPlace(@Nullable Boolean isTurn, @Nullable Throwable failure) {
        if (failure != null && Bucket.cause(failure) instanceof GrammeException cause && cause.retryable()) {
            retryOrFail(cause);
        } else if (Boolean.FALSE.equals(isTurn)) {
            pause(Math.max(0, deadlineNanos - requests.wire().nanos()), true);
        } else {
            startNanos = requests.wire().nanos();
            send();
        }
    }

    /** Ends the wait. A request in flight is still evaluated. Idempotent. */
    void stop() {
        stopped = true;
        CompletableFuture<@Nullable Void> wait = currentWait;
        if (wait != null) {
            wait.complete(null);
        }
    }

    private void send() {
        lock.acquire(callerExecutor, owner, change).whenComplete((token, failure) -> {
            if (failure == null) {
                onGranted(token);
            } else {
                onFailure(Bucket.cause(failure));
            }
        });
    }

    private void onGranted(long token) {
        isOutcomeUnknown = false;
        if (requests.wire().nanos() - startNanos < lock.ttl().toNanos()) {
            Lease lease = Lease.start(lock, token, startNanos);
            if (!result.complete(lease)) {
                lease.release();
            }
            return;
        }
        lock.release(callerExecutor, token).whenComplete((released, failure) -> {
            String detail = "the lease was granted, but its TTL of "
                    + lock.ttl().toMillis() + " ms passed before the response arrived; use a longer TTL";
            retryOrFail(new QuorumTimeoutException(Failure.local("client-timeout", detail, Outcome.UNKNOWN, true)));
        });
    }

    private void onFailure(Throwable failure) {
        if (failure instanceof GrammeException grammeFailure) {
            isOutcomeUnknown = grammeFailure.outcome() != Outcome.NONE;
            retryOrFail(grammeFailure);
        } else {
            fail(failure);
        }
    }

    private void retryOrFail(GrammeException failure) {
        long remainingNanos = deadlineNanos - requests.wire().nanos();
        boolean isHeld = failure instanceof LockHeldException;
        boolean isTooLate = failure.failure().type().equals(StrongChange.TOO_LATE);
        if (remainingNanos <= 0 || !(isHeld || isTooLate || failure.retryable())) {
            fail(hasAbandonedChange ? withUnknownOutcome(failure) : failure);
            return;
        }
        if (isTooLate) {
            hasAbandonedChange |= isOutcomeUnknown;
            isOutcomeUnknown = false;
        }
        failures = isHeld ? 0 : failures + 1;
        long pauseNanos = isHeld
                ? remainingNanos
                : Math.min(remainingNanos, pauseAfter(failure).toNanos());
        pause(pauseNanos, isHeld);
    }

    private void pause(long pauseNanos, boolean endsAtTurn) {
        CompletableFuture<@Nullable Void> wait = requests.completeAfter(Duration.ofNanos(pauseNanos));
        currentWait = wait;
        if (stopped) {
            wait.complete(null);
        } else if (endsAtTurn) {
            completeAtTurn(wait);
        }
        lock.calls()
                .on(callerExecutor)
                .onUserExecutor(wait)
                .whenComplete((ignored, rejection) -> onWaitEnded(rejection));
    }

    private static GrammeException withUnknownOutcome(GrammeException failure) {
        return failure instanceof LockHeldException
                ? new LockHeldException(failure.failure().withOutcome(Outcome.UNKNOWN))
                : RequestDispatcher.withOutcome(failure, Outcome.UNKNOWN);
    }

    private Duration pauseAfter(GrammeException failure) {
        Duration retryAfter = failure.failure().retryAfter();
        return requests.backoff()
                .delayBefore(failures, requests.wire().random())
                .plus(retryAfter == null ? Duration.ZERO : retryAfter);
    }

    private void completeAtTurn(CompletableFuture<@Nullable Void> wait) {
        Watch watch = new Watch(
                        lock.calls().on(lock.background()),
                        lock.key(),
                        Paths.of(Paths.LOCKS, lock.key()),
                        response -> {
                            if (response.isNotFound()) {
                                wait.complete(null);
                            }
                        },
                        failure -> {
                            if (!(failure instanceof GrammeException grammeFailure && grammeFailure.retryable())) {
                                wait.completeExceptionally(failure);
                            }
                        })
                .startInQueue(ticket);
        wait.whenComplete((ignored, failure) -> watch.close());
    }

    private void onWaitEnded(@Nullable Throwable rejection) {
        if (rejection != null) {
            fail(rejection);
        } else if (stopped) {
            fail(new CancellationException("the wait for the lock " + lock.key() + " was interrupted"));
        } else {
            if (!isOutcomeUnknown) {
                change = lock.newChange();
                startNanos = requests.wire().nanos();
            }
            send();
        }
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(new CompletionException(failure));
    }
}
