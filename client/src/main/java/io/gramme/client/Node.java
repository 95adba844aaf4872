package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import io.gramme.client.transport.RawAnswer;
import java.net.URI;

/** The client's view of one node: its load, its availability and when to probe it again. Thread-safe. */
final class Node {
    private static final long MIN_BACKOFF_NANOS = 100_000_000L;
    private static final long MAX_BACKOFF_NANOS = 5_000_000_000L;
    private static final long FULL_DISK_AVOIDANCE_NANOS = 2_000_000_000L;
    private static final long PATCH_TRIAL_INTERVAL_NANOS = 5_000_000_000L;

    /** The {@code Retry-After} of an overloaded node. */
    private static final long OVERLOAD_AVOIDANCE_NANOS = 1_000_000_000L;

    /** Clocks drift apart by a few milliseconds in this time. */
    private static final long TIME_LIFETIME_NANOS = 60_000_000_000L;

    private final URI address;
    private final NodeLoad load = new NodeLoad();
    private final InFlightLimit limit;

    private boolean isConfirmed;
    private int failures;
    private boolean backingOff;
    private long backoffStartNanos;
    private long backoffEndNanos;
    private long failedNanos;
    private long failedAfterNanos;
    private boolean isProbeInFlight;
    /** Whether the node has announced that it is draining. It is avoided until it announces that it is serving. */
    private boolean draining;

    private boolean isDiskFull;
    private long diskFullUntilNanos;

    private boolean failsPatches;
    private long nextPatchTrialNanos;
    private long overloadedNanos;
    private long respondedNanos;
    /** The node's last {@code Gramme-Clock} or {@code Gramme-Time}, or 0 for none. */
    private long timeMillis;

    private long timeReceivedNanos;
    private boolean acceptsStartTimes;

    /** @param isConfirmed false for a discovered member, which gets no request until a probe has confirmed it */
    Node(URI address, int maxInFlight, boolean isConfirmed) {
        this.address = address;
        this.isConfirmed = isConfirmed;
        this.limit = new InFlightLimit(maxInFlight);
    }

    URI address() {
        return address;
    }

    NodeLoad load() {
        return load;
    }

    /** Whether the node served its last request or has responded to a probe since then. */
    synchronized boolean isUp() {
        return isConfirmed && !backingOff;
    }

    synchronized boolean isConfirmed() {
        return isConfirmed;
    }

    /** Returns whether that is a change. */
    synchronized boolean setConfirmed(boolean confirmed) {
        boolean changes = confirmed != isConfirmed;
        isConfirmed = confirmed;
        return changes;
    }

    synchronized boolean isBeingConfirmed() {
        return isProbeInFlight && !isConfirmed;
    }

    /** Records that the node is draining. */
    synchronized void onDraining(long nowNanos) {
        draining = true;
        backOff(nowNanos, nowNanos);
    }

    /** Records that the node is serving, which it announces first on every new stream. */
    synchronized void onServing() {
        if (draining) {
            draining = false;
            backingOff = false;
        }
    }

    /**
     * Claims a probe if the node's backoff has elapsed, and counts it as a request in flight. A dedicated probe is used
     * because an application's request would wait a full attempt timeout for a paused node. Requests in flight delay
     * the probe, since their responses would show that the node is back, but only up to the longest backoff, because
     * they may be lost.
     */
    synchronized boolean tryBeginProbe(long nowNanos) {
        long dueNanos = load.pending() == 0 ? backoffEndNanos : backoffStartNanos + MAX_BACKOFF_NANOS;
        boolean due = !isProbeInFlight && (backingOff ? nowNanos - dueNanos >= 0 : !isConfirmed);
        if (due) {
            isProbeInFlight = true;
            load.onSend();
        }
        return due;
    }

    /** Ends the probe. Its result is reported separately. */
    synchronized void endProbe() {
        isProbeInFlight = false;
    }

    synchronized boolean hasFreeSlot() {
        return load.pending() < limit.requests();
    }

    /** Reserves a slot for one request. Returns whether one was free. */
    synchronized boolean tryReserve() {
        boolean hasFreeSlot = hasFreeSlot();
        if (hasFreeSlot) {
            load.onSend();
        }
        return hasFreeSlot;
    }

    /** Records that the node completed an application's request. */
    synchronized void onCompleted(long elapsedNanos, long nowNanos) {
        load.onAnswer(elapsedNanos, nowNanos);
        limit.onCompleted(nowNanos);
        respondedNanos = nowNanos;
        markUp();
    }

    /** Records the node's time, if the response has it. */
    synchronized void readClock(RawAnswer response, long nowNanos) {
        String clock = response.header("gramme-clock");
        String time = clock == null ? response.header("gramme-time") : clock;
        try {
            if (time != null) {
                timeMillis = Long.parseLong(time);
                timeReceivedNanos = nowNanos;
            }
            acceptsStartTimes = clock != null;
        } catch (NumberFormatException e) {
            acceptsStartTimes = false;
        }
    }

    /** Whether any change may have a start time, and not only one that may be hedged. */
    synchronized boolean acceptsStartTimes() {
        return acceptsStartTimes;
    }

    /** Whether the reading of the clock is precise enough for a hedge. */
    synchronized boolean hasRecentTime(long nanos) {
        return timeMillis > 0 && nanos - timeReceivedNanos <= TIME_LIFETIME_NANOS;
    }

    /** Returns a time that the node's clock has certainly reached at a time of this client. */
    synchronized long timeMillisAt(long nanos) {
        return timeMillis + Math.floorDiv(nanos - timeReceivedNanos, 1_000_000);
    }

    /** Returns the time since the node last completed a request. */
    synchronized long silenceNanos(long nowNanos) {
        return respondedNanos == 0 ? Long.MAX_VALUE : nowNanos - respondedNanos;
    }

    /** Avoids the node if it has completed no request since a late attempt began. Returns whether it does. */
    synchronized boolean avoidIfStalled(long startNanos, long nowNanos) {
        boolean isStalled = respondedNanos == 0 || respondedNanos - startNanos <= 0;
        if (isStalled) {
            backOff(startNanos, nowNanos);
        }
        return isStalled;
    }

    /** Records that the node shed a request that was sent at {@code startNanos}. */
    synchronized void onOverloaded(long startNanos, long nowNanos) {
        limit.onOverloaded(startNanos, nowNanos);
        overloadedNanos = nowNanos;
    }

    /** Whether the node has recently shed a request. It then keeps its own share, but not the whole zone's. */
    synchronized boolean isOverloaded(long nowNanos) {
        return overloadedNanos != 0 && nowNanos - overloadedNanos < OVERLOAD_AVOIDANCE_NANOS;
    }

    /** Records a retryable error that is unrelated to the node's own availability. */
    synchronized void onRetryableError() {
        load.onEnd();
        markUp();
    }

    private void markUp() {
        failures = 0;
        backingOff = draining;
    }

    /**
     * Records a response to a probe. A drained node responds too, so the failure count is kept and the next backoff is
     * longer. A node that announced draining is probed repeatedly, because it may restart while no stream is open to
     * announce that it is serving.
     */
    synchronized void onProbeResponse(long startNanos, long nowNanos) {
        load.onEnd();
        backingOff = draining;
        if (draining) {
            backOff(startNanos, nowNanos);
        }
    }

    /** Records that the node found no disk space, locally or elsewhere. Writes avoid it for a while. */
    synchronized void onDiskFull(long nowNanos) {
        isDiskFull = true;
        diskFullUntilNanos = nowNanos + FULL_DISK_AVOIDANCE_NANOS;
    }

    /** Records whether the node failed a patch with 503 or 504, as it does when it is cut off from its peers. */
    synchronized void onPatchResponse(boolean failed, long nowNanos) {
        failsPatches = failed;
        nextPatchTrialNanos = nowNanos + PATCH_TRIAL_INTERVAL_NANOS;
    }

    /**
     * Whether to send a patch here. A node that fails patches gets one every few seconds until one succeeds, because
     * each failure uses up the retry budget and may leave a second copy of the patch.
     */
    synchronized boolean tryClaimPatch(long nowNanos) {
        if (failsPatches && nowNanos - nextPatchTrialNanos < 0) {
            return false;
        }
        nextPatchTrialNanos = nowNanos + PATCH_TRIAL_INTERVAL_NANOS;
        return true;
    }

    /** Whether the node recently reported a full disk. */
    synchronized boolean isDiskFull(long nowNanos) {
        isDiskFull &= nowNanos - diskFullUntilNanos < 0;
        return isDiskFull;
    }

    /**
     * Records that the node did not respond or is not serving. It is avoided for 100 ms to 5 s, with backoff.
     *
     * @param startNanos the time at which the request was sent
     */
    synchronized void onUnavailable(long startNanos, long nowNanos) {
        load.onEnd();
        backOff(startNanos, nowNanos);
    }

    /** Records that an attempt is slow but may still complete. Other nodes are preferred for now. */
    synchronized void onSlowAttempt(long startNanos, long nowNanos) {
        backOff(startNanos, nowNanos);
    }

    /** Whether the last request or probe failed only after this time, and the next probe cannot be overdue yet. */
    synchronized boolean hasJustHung(long minNanos, long nowNanos) {
        return backingOff
                && failedAfterNanos >= minNanos
                && nowNanos - failedNanos < MAX_BACKOFF_NANOS + 2 * failedAfterNanos;
    }

    private void backOff(long startNanos, long nowNanos) {
        failedNanos = nowNanos;
        failedAfterNanos = nowNanos - startNanos;
        if (backingOff && startNanos - backoffStartNanos < 0) {
            // The request was already in flight when the backoff began, so it adds no information.
            return;
        }
        backoffStartNanos = nowNanos;
        long backoffNanos = Math.min(MAX_BACKOFF_NANOS, MIN_BACKOFF_NANOS << Math.min(10, failures));
        failures++;
        backingOff = true;
        backoffEndNanos = nowNanos + backoffNanos;
    }
}
