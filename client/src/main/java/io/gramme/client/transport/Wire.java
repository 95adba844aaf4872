package io.gramme.client.transport;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The SDK's view of the world outside. Thread-safe. */
public interface Wire extends AutoCloseable {
    /**
     * Sends a request to one node, once.
     *
     * @param node scheme, host and port
     * @param timeout from now to the last byte of the answer; above zero
     * @return the answer of any status, or a {@link WireException}, on a thread that holds no lock of anybody's; to cancel it
     *     tells the node that nobody waits any more
     */
    CompletableFuture<RawAnswer> send(URI node, RawRequest request, Duration timeout);

    /** The same as plain HTTP, whatever else the node offers: for admin ports, and for tools. */
    default CompletableFuture<RawAnswer> exchange(URI node, RawRequest request, Duration timeout) {
        return send(node, request, timeout);
    }

    /**
     * Says that requests will go to a node soon: a connection may be opened now. Does not wait for it.
     *
     * @param headers those that all requests have
     */
    default void prepare(URI node, Map<String, String> headers) {}

    /** Names who hears from now on what nodes tell unasked, where they can. */
    default void hear(NodeNews listener) {}

    /** A thread that waits for an answer is being woken. It may ask again, so requests may wait to leave together with its own. */
    default void onCallerWoken() {}

    /** On that thread, before it does anything else; once for each {@link #onCallerWoken}. */
    default void onCallerRunning() {}

    /**
     * Runs a task once after a delay, unless closed before.
     *
     * @return forgets the task, if it has not run: until then the wire holds all that the task holds
     */
    Runnable after(Duration delay, Runnable task);

    /** Monotonic nanoseconds from an arbitrary start. */
    long nanos();

    /** A random number, 0 inclusive to 1 exclusive. */
    double random();

    /** A new name for a logical write: 128 random bits as text. */
    String newId();

    /** Ends connections and timers. What is under way fails. Idempotent. */
    @Override
    void close();
}
