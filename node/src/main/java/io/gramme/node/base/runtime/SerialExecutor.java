package io.gramme.node.base.runtime;

/**
 * Runs tasks one at a time in submission order, like a shard's event loop or the log writer. Tasks on an event loop
 * must not block. An exception that no guard contains stops the node.
 */
public interface SerialExecutor {
    /** Queues a task; callable from any thread. The task never runs inside this call. */
    void execute(Runnable task);

    /** Like {@link #execute}, but an event loop first serves its sockets. Long work uses this between its steps. */
    default void executeAfterIo(Runnable task) {
        execute(task);
    }
}
