package io.gramme.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;

/** One fault of a case, from the step that arms it. Thread-safe. */
final class Fault {
    enum Action {
        DROP_REQUEST,
        DROP_RESPONSE,
        HOLD_REQUEST,
        HOLD_RESPONSE,
        /** Sends the request to two nodes in turn, and returns the second response. */
        REPLAY,
        /** Relays the request, and sends a copy to another node when the fault is released. */
        LATE_COPY,
        RESPOND,
        EDIT,
        CUT,
        STALL,
        FRAGMENT
    }

    final Action action;
    final JsonNode step;
    private final CountDownLatch released = new CountDownLatch(1);
    private int remaining;
    private int firedCount;
    private int activeCount;
    private int firstNode = -1;

    Fault(JsonNode step) {
        this.step = step;
        this.action = Action.valueOf(
                step.path("fault").asText().toUpperCase(Locale.ROOT).replace('-', '_'));
        this.remaining = step.path("always").asBoolean() ? Integer.MAX_VALUE : 1;
    }

    /**
     * Returns whether the fault applies, in which case the caller must call {@link #onEnded}.
     *
     * @param line a line of a feed, or empty for the request itself
     */
    synchronized boolean claim(Request request, String line) {
        boolean applies = remaining > 0
                && request.matches(step.path("to").asText())
                && (step.has("ring") || !request.isForRingOrStream())
                && step.path("node").asInt(request.node()) == request.node()
                && step.has("line") != line.isEmpty()
                && Pattern.compile(step.path("line").asText()).matcher(line).find()
                && (firstNode < 0
                        || firstNode == request.node()
                        || !step.path("oneNode").asBoolean());
        if (applies) {
            firstNode = request.node();
            remaining--;
            activeCount++;
        }
        return applies;
    }

    synchronized void onFired() {
        firedCount++;
    }

    synchronized void onEnded() {
        activeCount--;
    }

    synchronized int firedCount() {
        return firedCount;
    }

    synchronized boolean isActive() {
        return activeCount > 0;
    }

    /** Blocks the calling thread of the proxy until the case releases the fault. */
    void hold() throws InterruptedException {
        released.await();
    }

    /** Disarms the fault, and lets held requests and responses continue. */
    synchronized void release() {
        remaining = 0;
        released.countDown();
    }

    String edit(String text) {
        return step.has("replace")
                ? text.replaceAll(
                        step.path("replace").asText(), step.path("with").asText())
                : text;
    }

    /** Undoes the last {@link #claim}. */
    synchronized void rearm() {
        remaining++;
    }
}
