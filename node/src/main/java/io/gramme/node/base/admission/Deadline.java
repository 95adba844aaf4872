package io.gramme.node.base.admission;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * The time limit of one request (decision 79). Its response is <em>due</em> one timeout after this node has read it. A
 * change may get its version only until the deadline has <em>passed</em>. That can be earlier, because it counts from
 * the earliest time at which the change can have arrived, and its client can end it.
 *
 * <p>A change gets its deadline from the {@link PauseDetector} of the event loop on which it enters. Every place that
 * creates a version or edits a replicated map takes it as an argument, and checks it in the task that makes the change.
 * Thread-safe.
 */
public final class Deadline {
    /** For this node's own edits, which no later request can have superseded. */
    public static final Deadline NONE = after(Integer.MAX_VALUE);

    private final @Nullable PauseDetector pauses;
    private final long arrivalNanos;
    private final long arrivalWallMillis;
    private final Limits limits;
    private final boolean isStarted;
    private final long dueNanos;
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
    }

    /** @param waitedNanos how long the request may have waited before this node read it */
    Deadline(PauseDetector pauses, long waitedNanos, Limits limits) {
        long nowNanos = pauses.clock().monotonicNanos();
        this.pauses = pauses;
        this.arrivalNanos = nowNanos - waitedNanos;
        this.arrivalWallMillis = pauses.clock().localWallMillis() - waitedNanos / 1_000_000;
        this.limits = limits;
        this.isStarted = true;
        this.dueNanos = nowNanos + limits.timeoutMillis * 1_000_000;
    }

    private Deadline(long timeoutMillis) {
        this.pauses = null;
        this.arrivalNanos = 0;
        this.arrivalWallMillis = 0;
        this.limits = Limits.of(timeoutMillis);
        this.isStarted = false;
        this.dueNanos = 0;
    }

    private Deadline(Deadline original, long dueNanos) {
        this.pauses = original.pauses;
        this.arrivalNanos = original.arrivalNanos;
        this.arrivalWallMillis = original.arrivalWallMillis;
        this.limits = original.limits;
        this.isStarted = true;
        this.dueNanos = dueNanos;
    }

    /**
     * Returns the deadline of a read, or of this node's own work, which never passes. Its timeout starts when a
     * coordinator receives the request, so a watch can send the same request again.
     */
    public static Deadline after(long timeoutMillis) {
        return new Deadline(timeoutMillis);
    }

    /** Returns this deadline if its timeout has started, and otherwise a copy whose timeout starts now. */
    public Deadline started(long nowNanos) {
        return isStarted ? this : new Deadline(this, nowNanos + limits.timeoutMillis * 1_000_000);
    }

    /** The monotonic time at which the response is due. */
    public long dueNanos() {
        Invariants.check(isStarted, "the timeout of a request has not started");
        return dueNanos;
    }

    /** Returns 0 or less once the response is due. */
    public int millisUntilDue(long nowNanos) {
        return (int) ((dueNanos() - nowNanos) / 1_000_000);
    }

    /** The whole timeout, however much of it has elapsed. */
    public int timeoutMillis() {
        return (int) limits.timeoutMillis;
    }

    /** Returns a copy that the client cannot end early. */
    public Deadline irrevocable() {
        return new Deadline(this, dueNanos());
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

    /** The time within which a change must get its version; 0 or less once the deadline has passed. */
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
