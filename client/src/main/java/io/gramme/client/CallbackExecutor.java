package io.gramme.client;

import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's callbacks for asynchronous requests, on the application's executor or on the client's own
 * pool. Thread-safe.
 *
 * <p>The pool has a few threads and adds one for each thread that blocks in {@code join()}, {@code get()} or a
 * synchronous call, so callbacks that wait for other requests cannot deadlock. Idle threads exit. The pool is never
 * shut down, because requests that are pending when the client closes must still be completed.
 */
final class CallbackExecutor implements Executor {
    private static final int MIN_THREADS = 4;
    private static final int MAX_THREADS = 32_767;
    private static final int IDLE_SECONDS = 10;

    private final @Nullable Executor userExecutor;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final AtomicInteger queuedTasks = new AtomicInteger();
    private volatile @Nullable Executor defaultPool;

    CallbackExecutor(@Nullable Executor userExecutor) {
        this.userExecutor = userExecutor;
    }

    /** Always runs the task, so that a full or shut-down executor cannot lose a response. */
    @Override
    public void execute(Runnable task) {
        queuedTasks.incrementAndGet();
        submit(() -> {
            queuedTasks.decrementAndGet();
            task.run();
        });
    }

    /** Returns the number of tasks that have not started. */
    int queuedTasks() {
        return queuedTasks.get();
    }

    private void submit(Runnable task) {
        if (userExecutor != null) {
            try {
                userExecutor.execute(task);
                return;
            } catch (RejectedExecutionException e) {
                // Fall back to the client's own pool.
            }
        }
        Executor pool = defaultPool;
        (pool == null ? defaultPool() : pool).execute(task);
    }

    private synchronized Executor defaultPool() {
        Executor pool = defaultPool;
        if (pool == null) {
            int threads = Math.max(MIN_THREADS, Runtime.getRuntime().availableProcessors());
            pool = new ForkJoinPool(
                    threads,
                    this::newThread,
                    null,
                    true,
                    0,
                    MAX_THREADS,
                    threads,
                    saturatedPool -> true,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS);
            defaultPool = pool;
        }
        return pool;
    }

    private ForkJoinWorkerThread newThread(ForkJoinPool pool) {
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("gramme-callback-" + thread.getPoolIndex());
        thread.setContextClassLoader(loader);
        return thread;
    }
}
