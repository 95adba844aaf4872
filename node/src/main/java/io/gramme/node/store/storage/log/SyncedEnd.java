package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.SerialExecutor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The position up to which the log is fsynced, for a reader that follows it. It is always between frames. Thread-safe.
 */
public final class SyncedEnd {
    private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();
    private final SerialExecutor writer;
    private volatile long position;

    SyncedEnd(SerialExecutor writer) {
        this.writer = writer;
    }

    public long position() {
        return position;
    }

    /** Runs a task once, on any thread, when the end differs from the given position. It replaces an earlier task. */
    public void whenPast(long knownPosition, Runnable task) {
        waiter.set(task);
        if (position != knownPosition) {
            wake();
        }
    }

    /**
     * Runs a task on the writer's thread, once the commits of all frames before the current position are queued on
     * their shards. The position advances before that, so the index may still lack these frames.
     */
    public void afterCommits(Runnable task) {
        writer.execute(task);
    }

    void advance(long newPosition) {
        position = newPosition;
        if (waiter.get() != null) {
            wake();
        }
    }

    private void wake() {
        Runnable task = waiter.getAndSet(null);
        if (task != null) {
            task.run();
        }
    }
}
