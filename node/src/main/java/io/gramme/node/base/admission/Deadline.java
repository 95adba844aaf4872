package io.gramme.node.base.admission;

import io.gramme.node.base.runtime.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The time until which one change may get its version (decision 79). A request gets it from the {@link PauseDetector} of
 * the event loop on which it enters. Every place that creates a version or edits a replicated map takes it as an
 * argument, and checks it in the task that makes the change. Thread-safe.
 */
public final class Deadline {
    /** For reads, and for the node's own work, which no later request can have superseded. */
    public static final Deadline NONE = new Deadline(null, 0, Limits.of(0));

    private final @Nullable PauseDetector pauses;
    private final long arrivalNanos;
    private final long arrivalWallMillis;
    private final Limits limits;
    private volatile boolean abandoned;

    /**
     * How long a change may wait.
     *
     * @param timeoutMillis counted from its arrival
     * @param peerWaitMillis replaces a shorter timeout unless the node pauses, for changes that first wait for peers
     * @param startByMillis the cluster time from which its sender no longer wants it, or 0 for none
     */
    public record Limits(long timeoutMillis, long peerWaitMillis, long startByMillis) {
        public static Limits of(long timeoutMillis) {
            return new Limits(timeoutMillis, 0, 0);
        }

        /** Returns what is left of these limits after a wait. */
        public Limits after(long waitedMillis) {
            return waitedMillis == 0
                    ? this
                    : new Limits(timeoutMillis - waitedMillis, peerWaitMillis - waitedMillis, startByMillis);
        }
    }

    /** @param waitedNanos how long the request may have waited before this node read it */
    Deadline(@Nullable PauseDetector pauses, long waitedNanos, Limits limits) {
        this.pauses = pauses;
        this.arrivalNanos = pauses == null ? 0 : pauses.clock().monotonicNanos() - waitedNanos;
        this.arrivalWallMillis = pauses == null ? 0 : pauses.clock().localWallMillis() - waitedNanos / 1_000_000;
        this.limits = limits;
    }

    private Deadline(Deadline original) {
        this.pauses = original.pauses;
        this.arrivalNanos = original.arrivalNanos;
        this.arrivalWallMillis = original.arrivalWallMillis;
        this.limits = original.limits;
    }

    /** Returns a copy that the client cannot end early. */
    public Deadline irrevocable() {
        return new Deadline(this);
    }

    /** Ends the deadline, because the client has closed its connection or cancelled the request. */
    public void abandon() {
        abandoned = pauses != null;
    }

    public boolean isAbandoned() {
        return abandoned;
    }

    public boolean hasPassed() {
        return remainingMillis() <= 0;
    }

    /** The time that is left; 0 or less once the deadline has passed. */
    public long remainingMillis() {
        if (pauses == null) {
            return Integer.MAX_VALUE;
        }
        boolean waitsForPeers = limits.peerWaitMillis > limits.timeoutMillis && !spansPause();
        long remainingMillis = (waitsForPeers ? limits.peerWaitMillis : limits.timeoutMillis) - elapsedMillis();
        return abandoned ? 0 : Math.min(remainingMillis, millisUntilStartTime());
    }

    /** The time since the change arrived. A suspended machine may show only on the wall clock. */
    public long elapsedMillis() {
        if (pauses == null) {
            return 0;
        }
        Clock clock = pauses.clock();
        return Math.max(
                (clock.monotonicNanos() - arrivalNanos) / 1_000_000, clock.localWallMillis() - arrivalWallMillis - 1);
    }

    private long millisUntilStartTime() {
        return pauses == null || limits.startByMillis == 0
                ? Long.MAX_VALUE
                : limits.startByMillis - pauses.clock().wallMillis();
    }

    /** Whether the start time that the request's sender chose has passed. */
    public boolean hasMissedStartTime() {
        return millisUntilStartTime() <= 0;
    }

    /** Whether the request has waited through a pause of the event loop on which it entered. */
    public boolean spansPause() {
        return pauses != null && spansPauseOf(pauses);
    }

    /** Whether an event loop has paused since the request arrived. */
    public boolean spansPauseOf(PauseDetector loop) {
        return pauses != null && loop.hasPausedSince(arrivalNanos);
    }

    /** Explains to the client why its change was not made. Call once the deadline has passed. */
    public String describeExpiry() {
        if (hasMissedStartTime()) {
            return "the time in Gramme-Start-By passed " + -millisUntilStartTime()
                    + " ms ago; retry without it, or with a later one";
        } else if (abandoned) {
            return "the client gave up before the change could start";
        }
        return "the timeout expired before the change could start"
                + (spansPause() ? ", because this node was paused or its clock jumped" : "")
                + "; retry if the change is still wanted";
    }
}
