package io.gramme.client.transport;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request to one node and its future, which ends by response, failure, timeout or cancellation. Thread-safe. */
final class Exchange extends CompletableFuture<RawAnswer> implements Runnable {
    private static final String PREFER = "Prefer";

    final URI node;
    final RawRequest request;
    private @Nullable Runnable timerCanceller;
    private volatile @Nullable Carrier carrier;
    private volatile boolean waitDropped;
    private boolean sent;
    /** Whether {@code sent} has been reported to the caller and must no longer change. */
    private boolean sentIsFinal;

    /** State of the carrying {@link ClientStream}, guarded by that stream's lock. */
    int id;

    long frameEndPosition;

    /** The connection that currently carries the request. */
    interface Carrier {
        /** Abandons the request, because the caller no longer waits for it. */
        void abandon(Exchange exchange);

        /** Called just before a timeout is reported to the caller, so that its retry can avoid this connection. */
        default void onTimeout(Exchange exchange) {}
    }

    Exchange(URI node, RawRequest request) {
        this.node = node;
        this.request = request;
    }

    /** @param cancel cancels the timer that {@linkplain #run runs} this exchange on timeout */
    void setTimer(Runnable cancel) {
        timerCanceller = cancel;
    }

    /** Registers the carrier to notify on timeout or cancellation. Returns whether the caller is still waiting. */
    boolean attachTo(Carrier newCarrier) {
        carrier = newCarrier;
        return !isDone();
    }

    /**
     * Called before the first byte is written, after which the node may have received the request.
     *
     * @return false if the request was already reported as unsent and so must not be sent
     */
    synchronized boolean beginSend() {
        sent |= !sentIsFinal;
        return !sentIsFinal;
    }

    /** Records that no byte was written after all. */
    synchronized void onUnsent() {
        sent = false;
    }

    private synchronized boolean finalizeSent() {
        sentIsFinal = true;
        return sent;
    }

    void onResponse(RawAnswer response) {
        stopTimer();
        complete(response);
    }

    /** Fails the exchange with a timeout. */
    @Override
    public void run() {
        Carrier current = carrier;
        if (current != null && !isDone()) {
            current.onTimeout(this);
        }
        if (completeExceptionally(
                new WireException("no response from " + node + " within the timeout", finalizeSent(), true))) {
            detachFromCarrier();
        }
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        stopTimer();
        finalizeSent();
        boolean cancelled = super.cancel(mayInterrupt);
        if (cancelled) {
            detachFromCarrier();
        }
        return cancelled;
    }

    private void stopTimer() {
        Runnable canceller = timerCanceller;
        if (canceller != null) {
            canceller.run();
        }
    }

    private void detachFromCarrier() {
        Carrier current = carrier;
        if (current != null) {
            current.abandon(this);
        }
    }

    void fail(Throwable cause) {
        stopTimer();
        completeExceptionally(WireException.of(node, cause, finalizeSent()));
    }

    /** Whether this is a long poll, to which a healthy node may not respond for a long time. */
    boolean isLongPoll() {
        String preference = request.headers().get(PREFER);
        return preference != null && preference.contains("wait") && !waitDropped;
    }

    /**
     * Turns a long poll that is not in flight into a request that the node responds to at once. Callers expect that,
     * because a node at its own limit of long polls also ignores the preference.
     */
    void disableLongPoll() {
        waitDropped = true;
    }

    /** Returns the headers to send. */
    Map<String, String> headers() {
        if (!waitDropped) {
            return request.headers();
        }
        Map<String, String> withoutPrefer = new HashMap<>(request.headers());
        withoutPrefer.remove(PREFER);
        return withoutPrefer;
    }
}
