package io.gramme.node.store.storage.engine;

/** Throttles the engine's background work. In a node it is backed by the background budget. */
@FunctionalInterface
public interface BackgroundThrottle {
    /** No throttling. */
    BackgroundThrottle UNLIMITED = (bytes, next) -> next.run();

    /**
     * Calls {@code next}, on any thread, once this many bytes of background work are allowed. It is called exactly
     * once, unless the node stops first.
     */
    void next(long bytes, Runnable next);

    /** Charges bytes that could not wait, such as those of a flush that frees heap. Callable from any thread. */
    default void took(long bytes) {}
}
