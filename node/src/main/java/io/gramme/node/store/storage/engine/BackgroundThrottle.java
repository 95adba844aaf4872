package io.gramme.node.store.storage.engine;

/** Throttles the engine's background work. In a node it is backed by the background budget. */
@FunctionalInterface
public interface BackgroundThrottle {
    /** No throttling. */
    BackgroundThrottle UNLIMITED = (bytes, onAllowed) -> onAllowed.run();

    /**
     * Calls {@code onAllowed}, on any thread, once this many bytes of background work are allowed. It is called exactly
     * once, unless the node stops first.
     */
    void acquire(long bytes, Runnable onAllowed);

    /** Charges bytes that could not wait, such as those of a flush that frees heap. Callable from any thread. */
    default void charge(long bytes) {}
}
