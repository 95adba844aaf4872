package io.gramme.client;

import io.gramme.client.transport.NodeLoad;
import java.net.URI;

/** One node as this client sees it: its load, whether it answers, and when it is tried again. Thread-safe. */
final class Node {
    private static final long FIRST_REST_NANOS = 100_000_000L;
    private static final long LONGEST_REST_NANOS = 5_000_000_000L;

    private final URI address;
    private final NodeLoad load = new NodeLoad();
    private static final long FULL_NANOS = 2_000_000_000L;

    private int failures;
    private boolean resting;
    private long restsSince;
    private long restsUntil;
    private boolean probed;
    /** It said that it will stop, and has not said since that it serves: it rests as long. */
    private boolean drains;

    private boolean full;
    private long fullUntil;

    Node(URI address) {
        this.address = address;
    }

    URI address() {
        return address;
    }

    NodeLoad load() {
        return load;
    }

    /** Whether it served the last time, or has answered a probe since. */
    synchronized boolean isUp() {
        return !resting;
    }

    /** It has said that it will stop. */
    synchronized void onDraining(long now) {
        drains = true;
        rest(now, now);
    }

    /** It has said that it serves, as it does first of all. */
    synchronized void onServing() {
        if (drains) {
            drains = false;
            resting = false;
        }
    }

    /**
     * Whether its rest is over and somebody should find out; then this counts as a request sent to it. A request of nobody's
     * own: one of an application's would wait for a node that stands still as long as an attempt may take. While it owes
     * answers, these would tell; but they may be lost, and waited for much longer than the node is away.
     */
    synchronized boolean beginProbe(long now) {
        long from = load.pending() == 0 ? restsUntil : restsSince + LONGEST_REST_NANOS;
        boolean due = resting && !probed && now - from >= 0;
        if (due) {
            probed = true;
            load.onSend();
        }
        return due;
    }

    /** The probe has ended; what came of it is told too. */
    synchronized void endProbe() {
        probed = false;
    }

    /** Counts one more request as sent to it, unless {@code most} are outstanding; whether it did. */
    synchronized boolean tryReserve(int most) {
        boolean free = load.pending() < most;
        if (free) {
            load.onSend();
        }
        return free;
    }

    /** It did what a request of an application's asked for. */
    synchronized void onDone(long elapsedNanos, long now) {
        load.onAnswer(elapsedNanos, now);
        isBack();
    }

    /** It refused for a reason that is not its own life. */
    synchronized void onAnswer() {
        load.onEnd();
        isBack();
    }

    private void isBack() {
        failures = 0;
        resting = drains;
    }

    /**
     * It answered a probe, as one that is drained does too: should it serve nobody, it rests longer than the last time. One
     * that has said so itself is asked again and again, since it may be started anew with nobody there to hear that it serves.
     */
    synchronized void onProbed(long begun, long now) {
        load.onEnd();
        resting = drains;
        if (drains) {
            rest(begun, now);
        }
    }

    /** It has no room for new values, nor found anybody who has: for a while writes go there last. */
    synchronized void onFull(long now) {
        full = true;
        fullUntil = now + FULL_NANOS;
    }

    /** Whether it has lately said that it has no room for new values. */
    synchronized boolean isFull(long now) {
        full &= now - fullUntil < 0;
        return full;
    }

    /**
     * No answer came, or that it serves nobody now: it rests, longer each time, 100 ms to 5 s.
     *
     * @param begun when it was asked
     */
    synchronized void onAway(long begun, long now) {
        load.onEnd();
        rest(begun, now);
    }

    /** It takes too long, and still may answer: others are asked rather than it. */
    synchronized void onLate(long begun, long now) {
        rest(begun, now);
    }

    private void rest(long begun, long now) {
        if (resting && begun - restsSince < 0) {
            // One of many that were under way together: it tells nothing new.
            return;
        }
        restsSince = now;
        long rest = Math.min(LONGEST_REST_NANOS, FIRST_REST_NANOS << Math.min(10, failures));
        failures++;
        resting = true;
        restsUntil = now + rest;
    }
}
