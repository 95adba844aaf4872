package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.transport.Wire;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the callbacks of one synchronous call on the calling thread, so that the I/O thread wakes only the caller. The
 * wait is bounded by the request's deadline. An interrupt does not end it, but the interrupt status is preserved.
 * A call of many steps has no such bound, and uses {@link #interruptible}.
 */
final class CallerThread implements Executor, ForkJoinPool.ManagedBlocker {
    private final Thread caller = Thread.currentThread();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Wire wire;
    private boolean interrupted;

    CallerThread(Wire wire) {
        this.wire = wire;
    }

    @Override
    public void execute(Runnable task) {
        wire.onCallerWoken();
        tasks.add(task);
        LockSupport.unpark(caller);
    }

    /** @param future a future that one of this executor's tasks completes */
    <T> T await(CompletableFuture<T> future) {
        return await(future, null);
    }

    /** @param onInterrupt an idempotent action that makes the call end soon; runs if the caller is interrupted */
    <T> T await(CompletableFuture<T> future, @Nullable Runnable onInterrupt) {
        while (!future.isDone()) {
            if (interrupted && onInterrupt != null) {
                onInterrupt.run();
            }
            Runnable task = tasks.poll();
            if (task == null) {
                park();
            } else {
                wire.onCallerRunning();
                task.run();
            }
        }
        if (interrupted) {
            caller.interrupt();
        }
        return Bucket.await(future);
    }

    /**
     * Extends the progress listener of a clear or count, so that it stops the call if the caller has been interrupted.
     *
     * @param nextCursor returns the cursor of the following step, if there is one
     */
    <T> Consumer<T> interruptible(Consumer<? super T> onProgress, Function<T, Optional<String>> nextCursor) {
        requireNonNull(onProgress, "onProgress is null");
        return progress -> {
            onProgress.accept(progress);
            if (isInterrupted() && nextCursor.apply(progress).isPresent()) {
                throw new CancellationException("the thread was interrupted before the last step, at " + progress);
            }
        };
    }

    boolean isInterrupted() {
        return interrupted || caller.isInterrupted();
    }

    private void park() {
        try {
            // If the caller is a ForkJoinPool worker, the pool compensates for the blocked thread.
            ForkJoinPool.managedBlock(this);
        } catch (InterruptedException e) {
            interrupted = true;
        }
    }

    @Override
    public boolean isReleasable() {
        return !tasks.isEmpty();
    }

    @Override
    public boolean block() {
        if (tasks.isEmpty()) {
            LockSupport.park(this);
        }
        boolean isInterrupted = Thread.interrupted();
        interrupted |= isInterrupted;
        return isInterrupted || !tasks.isEmpty();
    }
}
