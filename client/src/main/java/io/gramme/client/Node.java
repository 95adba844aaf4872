package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import java.net.URI;

/** The client's view of one node: its load, its availability and when to probe it again. Thread-safe. */
final class Node {
    private static final long MIN_BACKOFF_NANOS = 100_000_000L;
    private static final long MAX_BACKOFF_NANOS = 5_000_000_000L;

    private final URI address;
    private final NodeLoad load = new NodeLoad();
    private static final long FULL_NANOS = 2_000_000_000L;
    private static final long PATCH_TRIAL_NANOS = 5_000_000_000L;

    private int failures;
    private boolean backingOff;
    private long backoffSince;
    private long backoffUntil;
    private boolean probed;
    /** Whether the node has announced that it is draining. It is avoided until it announces that it is serving. */
    private boolean draining;

    private boolean full;
    private long fullUntil;

    private boolean failsPatches;
    private long nextPatchTrial;

    Node(URI address) {
        this.address = address;
    }

    URI address() {
        return address;
    }

    NodeLoad load() {
        return load;
    }

    /** Whether the node served its last request or has responded to a probe since then. */
    synchronized boolean isUp() {
        return !backingOff;
    }

    /** Records that the node is draining. */
    synchronized void onDraining(long now) {
        draining = true;
        backOff(now, now);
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
    synchronized boolean beginProbe(long now) {
        long from = load.pending() == 0 ? backoffUntil : backoffSince + MAX_BACKOFF_NANOS;
        boolean due = backingOff && !probed && now - from >= 0;
        if (due) {
            probed = true;
            load.onSend();
        }
        return due;
    }

    /** Ends the probe. Its result is reported separately. */
    synchronized void endProbe() {
        probed = false;
    }

    /** Reserves a slot for one request, unless {@code maxInFlight} are in flight. Returns whether it succeeded. */
    synchronized boolean tryReserve(int maxInFlight) {
        boolean free = load.pending() < maxInFlight;
        if (free) {
            load.onSend();
        }
        return free;
    }

    /** Records that the node completed an application's request. */
    synchronized void onDone(long elapsedNanos, long now) {
        load.onAnswer(elapsedNanos, now);
        markUp();
    }

    /** Records a retryable error that is unrelated to the node's own availability. */
    synchronized void onResponse() {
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
    synchronized void onProbed(long startNanos, long now) {
        load.onEnd();
        backingOff = draining;
        if (draining) {
            backOff(startNanos, now);
        }
    }

    /** Records that the node found no disk space, locally or elsewhere. Writes avoid it for a while. */
    synchronized void onFull(long now) {
        full = true;
        fullUntil = now + FULL_NANOS;
    }

    /** Records whether the node failed a patch with 503 or 504, as it does when it is cut off from its peers. */
    synchronized void onPatch(boolean failed, long now) {
        failsPatches = failed;
        nextPatchTrial = now + PATCH_TRIAL_NANOS;
    }

    /**
     * Whether to send a patch here. A node that fails patches gets one every few seconds until one succeeds, because
     * each failure uses up the retry budget and may leave a second copy of the patch.
     */
    synchronized boolean claimPatch(long now) {
        if (failsPatches && now - nextPatchTrial < 0) {
            return false;
        }
        nextPatchTrial = now + PATCH_TRIAL_NANOS;
        return true;
    }

    /** Whether the node recently reported a full disk. */
    synchronized boolean isFull(long now) {
        full &= now - fullUntil < 0;
        return full;
    }

    /**
     * Records that the node did not respond or is not serving. It is avoided for 100 ms to 5 s, with backoff.
     *
     * @param startNanos the time at which the request was sent
     */
    synchronized void onUnavailable(long startNanos, long now) {
        load.onEnd();
        backOff(startNanos, now);
    }

    /** Records that an attempt is slow but may still complete. Other nodes are preferred for now. */
    synchronized void onLate(long startNanos, long now) {
        backOff(startNanos, now);
    }

    private void backOff(long startNanos, long now) {
        if (backingOff && startNanos - backoffSince < 0) {
            // The request was already in flight when the backoff began, so it adds no information.
            return;
        }
        backoffSince = now;
        long backoffNanos = Math.min(MAX_BACKOFF_NANOS, MIN_BACKOFF_NANOS << Math.min(10, failures));
        failures++;
        backingOff = true;
        backoffUntil = now + backoffNanos;
    }
}
