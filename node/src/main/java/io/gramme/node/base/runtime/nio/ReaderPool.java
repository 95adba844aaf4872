package io.gramme.node.base.runtime.nio;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The threads that wait for disk reads in place of the event loops. They exist only while there are such reads. Callers
 * bound the number of queued tasks. A running task is never interrupted, because that would close the file it reads.
 */
public final class ReaderPool implements Executor {
    private static final long IDLE_SECONDS = 60;

    private final ThreadPoolExecutor pool;

    /** @param onFailure called if a task throws; it should stop the node */
    public ReaderPool(int threads, Consumer<Throwable> onFailure) {
        pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> {
                    Thread thread = new Thread(task, "disk-reader");
                    thread.setDaemon(true);
                    thread.setUncaughtExceptionHandler((failedThread, failure) -> onFailure.accept(failure));
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Discards queued and later tasks, and waits for the running ones. */
    public void stop(Duration timeout) throws InterruptedException {
        pool.shutdown();
        pool.getQueue().clear();
        pool.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
