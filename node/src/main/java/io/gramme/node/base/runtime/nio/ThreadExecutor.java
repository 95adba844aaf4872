package io.gramme.node.base.runtime.nio;

import io.gramme.node.base.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A serial executor with its own daemon thread, for the log writer, whose tasks may block on disk I/O. It dequeues
 * tasks in batches to reduce locking.
 *
 * <p>The thread is never interrupted, because that would close the channels it uses. If a task throws, the thread
 * notifies the handler and exits.
 */
public final class ThreadExecutor implements SerialExecutor {
    private static final int BATCH_SIZE = 1024;

    private final LinkedBlockingQueue<Runnable> queue;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private final Runnable stopTask = this::markStopped;
    private boolean stopped; // confined to the executor's thread

    /**
     * Starts the thread.
     *
     * @param name the thread's name, for logs and dumps
     * @param capacity the maximum number of queued tasks; callers stay within it by reserving capacity, so an overflow
     *     is a bug
     * @param onFailure called on the thread if a task throws; it should stop the node
     */
    public ThreadExecutor(String name, int capacity, Consumer<Throwable> onFailure) {
        this.queue = new LinkedBlockingQueue<>(capacity);
        this.onFailure = onFailure;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** @throws RejectedExecutionException if the queue is full */
    @Override
    public void execute(Runnable task) {
        if (!queue.offer(task)) {
            throw new RejectedExecutionException(thread.getName() + ": task queue is full (" + queue.size() + ")");
        }
    }

    /**
     * Stops the thread after the tasks queued so far and waits for it to exit. Later tasks never run. Must not be
     * called from the executor's own thread.
     *
     * @return whether the thread exited in time
     * @throws InterruptedException if the waiting thread is interrupted
     */
    public boolean stop(Duration timeout) throws InterruptedException {
        if (thread.isAlive() && !queue.offer(stopTask, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return false;
        }
        thread.join(Math.max(1, timeout.toMillis()));
        return !thread.isAlive();
    }

    private void markStopped() {
        stopped = true;
    }

    private void run() {
        List<Runnable> batch = new ArrayList<>(BATCH_SIZE);
        try {
            while (!stopped) {
                batch.add(queue.take());
                queue.drainTo(batch, BATCH_SIZE - 1);
                for (int i = 0; i < batch.size() && !stopped; i++) {
                    batch.get(i).run();
                }
                batch.clear();
            }
        } catch (Throwable failure) {
            onFailure.accept(failure);
        }
    }
}
