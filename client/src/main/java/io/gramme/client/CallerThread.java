package io.gramme.client;

import io.gramme.client.transport.Wire;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs what a synchronous call leaves to do on the thread that waits for it: the SDK's thread that read the answer wakes the
 * caller and no other. For one call. An interrupt does not end the wait, the request's deadline does; it is kept for the
 * caller.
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

    /** @param future which a task given to this executor completes */
    <T> T await(CompletableFuture<T> future) {
        while (!future.isDone()) {
            Runnable task = tasks.poll();
            if (task == null) {
                rest();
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

    private void rest() {
        try {
            // Where the caller is a thread of a pool of this kind, the pool makes up for it.
            ForkJoinPool.managedBlock(this);
        } catch (InterruptedException kept) {
            interrupted = true;
        }
    }

    @Override
    public boolean isReleasable() {
        return !tasks.isEmpty();
    }

    @Override
    public boolean block() {
        interrupted |= Thread.interrupted();
        if (tasks.isEmpty()) {
            LockSupport.park(this);
        }
        return !tasks.isEmpty();
    }
}
