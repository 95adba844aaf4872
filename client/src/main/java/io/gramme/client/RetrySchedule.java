package io.gramme.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request is retried, and after which pause. Guarded by the request's lock.
 *
 * <p>Retries after a refused connection, a starting or stopping node, or an access token's rate limit do not use the
 * budget, because they put no load on the cluster. An overload has {@linkplain OverloadPauses its own pauses}.
 */
final class RetrySchedule {
    /** The cause of a retry beside an attempt that is merely slow. */
    static final Failure ATTEMPT_TIMEOUT = Failure.local("no-answer", "no response yet", Outcome.UNKNOWN, true);

    private final RequestDispatcher requests;
    private final Call call;
    private final StartTimes startTimes;
    private final long deadlineNanos;
    private final long windowEndNanos;
    private int retries;
    private int maxAttempts;

    /** An attempt whose connection failed, and which a node may still start until its due time. */
    private @Nullable Attempt abandoned;

    RetrySchedule(RequestDispatcher requests, Call call, StartTimes startTimes, long deadlineNanos) {
        this.requests = requests;
        this.call = call;
        this.startTimes = startTimes;
        this.deadlineNanos = deadlineNanos;
        this.windowEndNanos = requests.wire().nanos() + SenderPool.RETRY_WINDOW.toNanos();
        this.maxAttempts = requests.settings().maxAttempts();
    }

    boolean hasRetried() {
        return retries > 0;
    }

    int maxAttempts() {
        return maxAttempts;
    }

    long remainingMillis() {
        return (deadlineNanos - requests.wire().nanos()) / 1_000_000;
    }

    void onAbandoned(Attempt attempt) {
        abandoned = attempt;
    }

    /**
     * Returns the pause before the next attempt, or {@code null} if there is none.
     *
     * @param hasExpired whether the node refused the attempt because its start time had passed
     */
    @Nullable
    Duration pauseAfter(Failure cause, boolean hasExpired, int sentCount, boolean hasUntriedNode) {
        boolean isRefused =
                (cause.status() == 0 && cause.outcome() == Outcome.NONE) || ErrorMapper.isUnavailable(cause);
        boolean isRateLimited = cause.status() == ErrorMapper.RATE_LIMITED;
        boolean isExcused = startTimes.excuses(cause, requests.wire().nanos());
        boolean isOverloaded = OverloadPauses.applyTo(cause);
        maxAttempts += isExcused || (isOverloaded && requests.settings().attemptLimit() == null) ? 1 : 0;
        if (hasExpired) {
            // This retry stands for the hedge that was about to be sent.
            requests.hedging().budget().tryAcquire();
        }
        boolean isBudgetExempt = isRefused || isRateLimited || hasExpired || isExcused || isOverloaded;
        if (!cause.retryable()
                || sentCount >= maxAttempts
                || remainingMillis() <= 0
                || !(isBudgetExempt || requests.retryBudget().tryAcquire())) {
            return null;
        }
        retries++;
        // Strong keys depend on one node at a time, so a pause after its death would be a gap in their service.
        boolean failsOver = isRefused || (cause.status() == 0 && call.isStrong());
        boolean retriesImmediately =
                cause.equals(ATTEMPT_TIMEOUT) || (hasExpired && !isExcused) || (failsOver && hasUntriedNode);
        Duration pause = retriesImmediately
                ? Duration.ZERO
                : requests.backoff().delayBefore(retries, requests.wire().random());
        pause = isRateLimited && cause.retryAfter() != null ? pause.plus(cause.retryAfter()) : pause;
        pause = isOverloaded ? new OverloadPauses(requests).take(retries, cause.retryAfter()) : pause;
        if (abandoned != null) {
            long restNanos = abandoned.dueNanos - requests.wire().nanos();
            pause = Duration.ofNanos(Math.max(pause.toNanos(), restNanos));
        }
        boolean leavesWindow = isOverloaded
                && !call.isRead()
                && pause.toNanos() >= windowEndNanos - requests.wire().nanos();
        return pause.toMillis() >= remainingMillis() || leavesWindow ? null : pause;
    }
}
