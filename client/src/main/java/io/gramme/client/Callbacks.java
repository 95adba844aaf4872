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
final class Callbacks implements Executor {
    private static final int MIN_THREADS = 4;
    private static final int MAX_THREADS = 32_767;
    private static final int IDLE_SECONDS = 10;

    private final @Nullable Executor supplied;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile @Nullable Executor defaultPool;

    Callbacks(@Nullable Executor supplied) {
        this.supplied = supplied;
    }

    /** Always runs the task, so that a full or shut-down executor cannot lose a response. */
    @Override
    public void execute(Runnable task) {
        waiting.incrementAndGet();
        run(() -> {
            waiting.decrementAndGet();
            task.run();
        });
    }

    /** Returns the number of tasks that have not started. */
    int waiting() {
        return waiting.get();
    }

    private void run(Runnable task) {
        if (supplied != null) {
            try {
                supplied.execute(task);
                return;
            } catch (RejectedExecutionException refused) {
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
                    this::thread,
                    null,
                    true,
                    0,
                    MAX_THREADS,
                    threads,
                    full -> true,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS);
            defaultPool = pool;
        }
        return pool;
    }

    private ForkJoinWorkerThread thread(ForkJoinPool pool) {
        ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
        thread.setName("gramme-callback-" + thread.getPoolIndex());
        thread.setContextClassLoader(loader);
        return thread;
    }
}
