package io.gramme.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Chooses the {@code Gramme-Start-By} of each attempt of one request: the time at which the client gives up on that
 * attempt (rule 15 of the rules for clients). Guarded by the request's lock.
 */
final class StartTimes {
    /** A node that has resumed from a pause refuses changes for this long. */
    private static final long RECOVERY_NANOS = 1_000_000_000;

    private final Call call;
    private int stalls;
    private boolean hasExpiredEarly;
    private long expiredNanos;

    StartTimes(Call call) {
        this.call = call;
    }

    /**
     * Returns the attempt's headers with its start time, if it has one.
     *
     * @param mayRetry whether another attempt may follow
     */
    Map<String, String> add(Attempt attempt, Map<String, String> headers, long deadlineNanos, boolean mayRetry) {
        attempt.isFenced = !call.isRead() && !hasExpiredEarly && attempt.node.acceptsStartTimes();
        // The attempt timeout says nothing about an upload, which may therefore take until the deadline.
        attempt.isReplaceable = attempt.isFenced && mayRetry && !call.isLarge() && !call.isClearOrCount();
        long limitNanos = deadlineNanos - attempt.startNanos;
        limitNanos = attempt.isReplaceable ? Math.min(limitNanos, attempt.timeout.toNanos()) : limitNanos;
        attempt.startByNanos = attempt.mayHedge ? attempt.dueNanos : attempt.startNanos + limitNanos;
        if (call.isRead() || !(attempt.isFenced || attempt.mayHedge)) {
            return headers;
        }
        Map<String, String> withStart = new HashMap<>(headers);
        withStart.put("Gramme-Start-By", Long.toString(attempt.node.timeMillisAt(attempt.startByNanos)));
        return withStart;
    }

    /** The time of an attempt doubles after each one that has stalled. */
    Duration nextTimeout(Duration first) {
        return first.multipliedBy(1L << stalls);
    }

    void onStalled() {
        stalls++;
    }

    /** An expiry before the start time shows that the reading of the clock is useless, so later attempts have none. */
    void onExpired(Attempt attempt, long nowNanos) {
        if (attempt.isFenced && nowNanos - attempt.startByNanos < 0) {
            hasExpiredEarly = true;
            expiredNanos = nowNanos;
        } else if (attempt.isReplaceable && nowNanos - attempt.startNanos >= attempt.timeout.toNanos()) {
            // Only an empty retry budget has kept it from being replaced.
            onStalled();
        }
    }

    /** Whether a timeout follows an early expiry so closely that it must not count against the request's limits. */
    boolean excuses(Failure cause, long nowNanos) {
        return hasExpiredEarly && cause.status() == 504 && nowNanos - expiredNanos < RECOVERY_NANOS;
    }
}
