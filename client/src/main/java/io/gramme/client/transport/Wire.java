package io.gramme.client.transport;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The SDK's port to the network, timers, the clock and randomness. Thread-safe. */
public interface Wire extends AutoCloseable {
    /**
     * Sends a request to one node, without retries.
     *
     * @param node the scheme, host and port
     * @param timeout the time allowed until the last byte of the response; must be positive
     * @return a future that completes, on a thread that holds no locks, with a response of any status or a
     *     {@link WireException}; cancelling it cancels the request on the node
     */
    CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout);

    /** Like {@link #send}, but always over plain HTTP. For admin ports and tools. */
    default CompletableFuture<RawAnswer> exchange(URI node, RawRequest request, Duration timeout) {
        return send(node, request, timeout);
    }

    /**
     * Sends a request whose response may never end, on a connection of its own and without a timeout or retries. Does
     * not block, and does not call the listener on the calling thread.
     */
    default ResponseStream stream(URI node, RawRequest request, ResponseStream.Listener listener) {
        throw new UnsupportedOperationException(getClass().getName() + " does not support streamed responses");
    }

    /**
     * Hints that requests to a node will follow, so a connection may be opened now. Does not block.
     *
     * @param headers the headers common to all requests
     */
    default void prepare(URI node, Map<String, String> headers) {}

    /** Moves later requests to a new client stream, which a proxy may lead to another node. Requests in flight go on. */
    default void reconnect(URI node) {}

    /** Looks up the IP addresses of a host, without blocking. There are none if the lookup fails. */
    default CompletableFuture<List<String>> resolve(String host) {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Returns the IP addresses of this machine. */
    default List<String> ownAddresses() {
        return List.of();
    }

    /** Sets the listener for events that nodes push, if the transport supports them. */
    default void hear(NodeNews listener) {}

    /** Signals that a caller is being woken, so that writes can be deferred and batched with its next request. */
    default void onCallerWoken() {}

    /** Called first on the woken thread, once for each {@link #onCallerWoken}. */
    default void onCallerRunning() {}

    /**
     * Runs a task once after a delay, unless the wire is closed first.
     *
     * @return an action that cancels the task; until it is cancelled or has run, the wire retains the task
     */
    Runnable after(Duration delay, Runnable task);

    /** Returns monotonic nanoseconds from an arbitrary origin. */
    long nanos();

    /** Returns the milliseconds since 1970. The SDK uses them only as a hint, so they may be wrong. */
    default long wallMillis() {
        return System.currentTimeMillis();
    }

    /** Returns a random number from 0 (inclusive) to 1 (exclusive). */
    double random();

    /** Returns a new request id for a logical write: 128 random bits as text. */
    String newId();

    /** Stops all connections and timers. Requests in flight fail. Idempotent. */
    @Override
    void close();
}
