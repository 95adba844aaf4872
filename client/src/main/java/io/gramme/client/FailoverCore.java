package io.gramme.client;

import java.time.Duration;

/**
 * Decides which region a client uses. Regions are numbered in order of preference, and 0 is the client's own. A pure
 * state machine, with times in monotonic nanoseconds. Not thread-safe.
 *
 * <p>A failed request only starts an observation, because it may have failed for another reason, such as a quorum
 * that includes an unreachable region. The client leaves its region if the region is then not seen healthy for {@link
 * #FAILURE_WINDOW}, for the most preferred region that is healthy.
 *
 * <p>It returns to a more preferred region once that has been healthy for the recovery time, and the current region has
 * reported a small replication lag towards it for {@link #RECOVERY_TIME}, so that the client finds its own writes
 * there. The recovery time doubles whenever a region fails again soon after a return.
 */
final class FailoverCore {
    static final Duration FAILURE_WINDOW = Duration.ofSeconds(3);
    static final Duration RECOVERY_TIME = Duration.ofSeconds(5);
    static final Duration MAX_RECOVERY_TIME = Duration.ofMinutes(5);
    static final Duration MAX_CAUGHT_UP_LAG = Duration.ofSeconds(2);

    /** After an outage of the client's own network, the region that happens to respond first must not win. */
    private static final Duration MIN_HEALTHY_TIME = Duration.ofSeconds(1);

    /** A failure within this time after a return shows that the region had not recovered. */
    private static final Duration REPEAT_FAILURE_WINDOW = Duration.ofMinutes(1);

    private final Streak[] healthy;
    private final Streak[] caughtUp;
    private int active;
    private boolean failing;
    private long failingSinceNanos;
    private boolean lastMoveWasFailback;
    private long lastMoveNanos;
    private long recoveryNanos = RECOVERY_TIME.toNanos();

    FailoverCore(int regionCount) {
        healthy = new Streak[regionCount];
        caughtUp = new Streak[regionCount];
        for (int region = 0; region < regionCount; region++) {
            healthy[region] = new Streak();
            caughtUp[region] = new Streak();
        }
    }

    int activeRegion() {
        return active;
    }

    /** Whether the active region has not been seen healthy since a request failed. */
    boolean isFailing() {
        return failing;
    }

    /** Whether time can change the decision. If not, nothing needs to be probed. */
    boolean needsTicks() {
        return failing || active > 0;
    }

    /** Whether the decision depends on a report from the region. */
    boolean needsProbe(int region, long nowNanos) {
        if (failing || region != active) {
            return failing || region < active;
        }
        // The active region reports the lag, which matters only if there is a region to return to.
        for (int preferred = 0; preferred < active; preferred++) {
            if (healthy[preferred].hasLasted(0, nowNanos)) {
                return true;
            }
        }
        return false;
    }

    void onFailure(int region, long nowNanos) {
        if (region == active && !failing) {
            failing = true;
            failingSinceNanos = nowNanos;
        }
    }

    /** Records that a node of the region has acknowledged a write, or has reported enough live nodes for a quorum. */
    void onHealthy(int region, long nowNanos) {
        healthy[region].observe(nowNanos);
        failing &= region != active;
    }

    /** Records the replication lag that a node of one region has reported towards another. */
    void onLag(int from, int to, Duration lag, long nowNanos) {
        if (from == active && lag.compareTo(MAX_CAUGHT_UP_LAG) <= 0) {
            caughtUp[to].observe(nowNanos);
        } else if (from == active) {
            caughtUp[to].end();
        }
    }

    /** Changes the active region if that is due, and returns whether it did. */
    boolean decide(long nowNanos) {
        boolean mustLeave = failing && nowNanos - failingSinceNanos >= FAILURE_WINDOW.toNanos();
        for (int region = 0; region < healthy.length; region++) {
            boolean isBetter = mustLeave
                    ? region != active && healthy[region].hasLasted(MIN_HEALTHY_TIME.toNanos(), nowNanos)
                    : region < active
                            && healthy[region].hasLasted(recoveryNanos, nowNanos)
                            && caughtUp[region].hasLasted(RECOVERY_TIME.toNanos(), nowNanos);
            if (isBetter) {
                moveTo(region, mustLeave, nowNanos);
                return true;
            }
        }
        return false;
    }

    private void moveTo(int region, boolean afterFailure, long nowNanos) {
        if (afterFailure) {
            boolean failedAgain = lastMoveWasFailback && nowNanos - lastMoveNanos < REPEAT_FAILURE_WINDOW.toNanos();
            recoveryNanos =
                    failedAgain ? Math.min(2 * recoveryNanos, MAX_RECOVERY_TIME.toNanos()) : RECOVERY_TIME.toNanos();
            healthy[active].end();
        }
        lastMoveWasFailback = !afterFailure;
        lastMoveNanos = nowNanos;
        active = region;
        failing = false;
        for (Streak streak : caughtUp) {
            streak.end();
        }
    }

    /**
     * Observations without a gap of {@link #FAILURE_WINDOW}. Shorter gaps are probes that went to an unavailable node.
     */
    private static final class Streak {
        private boolean running;
        private long firstNanos;
        private long lastNanos;

        void observe(long nowNanos) {
            firstNanos = hasLasted(0, nowNanos) ? firstNanos : nowNanos;
            lastNanos = nowNanos;
            running = true;
        }

        void end() {
            running = false;
        }

        boolean hasLasted(long durationNanos, long nowNanos) {
            return running
                    && nowNanos - lastNanos < FAILURE_WINDOW.toNanos()
                    && lastNanos - firstNanos >= durationNanos;
        }
    }
}
