package io.gramme.node.base.runtime;

/** Stops the node after an unrecoverable fault, such as a failed fsync. Callable from any thread. */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Stops the node, which acknowledges nothing further. If it is called more than once, the first call counts.
     *
     * @param message the problem and the remedy, for the operator
     */
    void onFatal(String message, Throwable cause);
}
