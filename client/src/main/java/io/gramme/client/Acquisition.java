package io.gramme.client;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Acquires one lock. It alternates between a request and a wait, which ends when a watch finds the lock free. Its steps
 * run one at a time on the caller's executor; any thread may call {@link #stop}.
 *
 * <p>After an unknown outcome it repeats the same change, because a new one would wait for its own lease. The TTL then
 * still counts from before the first attempt. If the key no longer recognises the repeat ({@code too-late}), it abandons
 * that change and continues with a new one, which at worst waits until the abandoned lease expires.
 */
final class Acquisition {
    private final CompletableFuture<Lease> result = new CompletableFuture<>();
    private final LockCalls lock;
    private final Requests requests;
    private final Executor caller;
    private final String owner;
    private final long deadline;

    private StrongChange change;
    private long startNanos;
    private boolean isUnknown;
    private boolean hasAbandoned;
    private int failures;
    private volatile boolean stopped;
    private volatile @Nullable CompletableFuture<@Nullable Void> waiting;

    Acquisition(LockCalls lock, Executor caller, String owner, Duration wait) {
        this.lock = lock;
        this.requests = lock.requests();
        this.caller = caller;
        this.owner = owner;
        this.startNanos = requests.wire().nanos();
        this.deadline = startNanos + wait.toNanos();
        this.change = lock.newChange();
    }

    CompletableFuture<Lease> start() {
        result.whenComplete((lease, failure) -> stop());
        send();
        return result;
    }

    /** Ends the wait. A request in flight is still evaluated. Idempotent. */
    void stop() {
        stopped = true;
        CompletableFuture<@Nullable Void> wait = waiting;
        if (wait != null) {
            wait.complete(null);
        }
    }

    private void send() {
        lock.acquire(caller, owner, change).whenComplete((token, failure) -> {
            if (failure == null) {
                onGranted(token);
            } else {
                onFailure(Bucket.cause(failure));
            }
        });
    }

    private void onGranted(long token) {
        isUnknown = false;
        if (requests.wire().nanos() - startNanos < lock.ttl().toNanos()) {
            Lease lease = Lease.start(lock, token, startNanos);
            if (!result.complete(lease)) {
                lease.release();
            }
            return;
        }
        lock.release(caller, token).whenComplete((released, failure) -> {
            String detail = "the lease was granted, but its TTL of "
                    + lock.ttl().toMillis() + " ms passed before the response arrived; use a longer TTL";
            retryOrFail(new QuorumTimeoutException(Failure.local("client-timeout", detail, Outcome.UNKNOWN, true)));
        });
    }

    private void onFailure(Throwable failure) {
        if (failure instanceof GrammeException known) {
            isUnknown = known.outcome() != Outcome.NONE;
            retryOrFail(known);
        } else {
            fail(failure);
        }
    }

    private void retryOrFail(GrammeException failure) {
        long leftNanos = deadline - requests.wire().nanos();
        boolean isHeld = failure instanceof LockHeldException;
        boolean isTooLate = failure.failure().type().equals(StrongChange.TOO_LATE);
        if (leftNanos <= 0 || !(isHeld || isTooLate || failure.retryable())) {
            fail(hasAbandoned ? withUnknownOutcome(failure) : failure);
            return;
        }
        if (isTooLate) {
            hasAbandoned |= isUnknown;
            isUnknown = false;
        }
        failures = isHeld ? 0 : failures + 1;
        long pauseNanos =
                isHeld ? leftNanos : Math.min(leftNanos, pauseAfter(failure).toNanos());
        CompletableFuture<@Nullable Void> wait = requests.pause(Duration.ofNanos(pauseNanos));
        waiting = wait;
        if (stopped) {
            wait.complete(null);
        } else if (isHeld) {
            completeWhenFree(wait);
        }
        lock.calls().on(caller).onUserExecutor(wait).whenComplete((nothing, rejection) -> onWaitOver(rejection));
    }

    private static GrammeException withUnknownOutcome(GrammeException failure) {
        return failure instanceof LockHeldException
                ? new LockHeldException(failure.failure().withOutcome(Outcome.UNKNOWN))
                : Requests.withOutcome(failure, Outcome.UNKNOWN);
    }

    private Duration pauseAfter(GrammeException failure) {
        Duration requested = failure.failure().retryAfter();
        return requests.backoff()
                .before(failures, requests.wire().random())
                .plus(requested == null ? Duration.ZERO : requested);
    }

    private void completeWhenFree(CompletableFuture<@Nullable Void> wait) {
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
                            if (!(failure instanceof GrammeException known && known.retryable())) {
                                wait.completeExceptionally(failure);
                            }
                        })
                .start();
        wait.whenComplete((nothing, failure) -> watch.close());
    }

    private void onWaitOver(@Nullable Throwable rejection) {
        if (rejection != null) {
            fail(rejection);
        } else if (stopped) {
            fail(new CancellationException("the wait for the lock " + lock.key() + " was interrupted"));
        } else {
            if (!isUnknown) {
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
