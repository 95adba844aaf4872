package io.gramme.bench.scale;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Workers that each loop over acquiring one lock, working and releasing it. A hand-over lasts from the start of a
 * release until another worker's acquire returns. Thread-safe.
 */
final class LockTurns {
    private static final int NO_WORKER = -1;

    private final int[] turnsByWorker;
    private final List<Double> handOverMillis = new ArrayList<>();
    private final long endNanos;
    private int holder = NO_WORKER;
    private int lastHolder = NO_WORKER;
    private long releaseNanos;

    private LockTurns(int workers, int millis) {
        this.turnsByWorker = new int[workers];
        this.endNanos = BenchmarkRun.deadlineAfter(millis / 1e3);
    }

    /** Runs the workers for the given time. Fails if a request fails or two workers hold the lock at once. */
    static LockTurns run(Registers<?> store, int workers, int workMillis, int millis)
            throws InterruptedException, ExecutionException {
        List<Registers.ContendedLock> locks = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            locks.add(store.lock("contended"));
        }
        LockTurns turns = new LockTurns(workers, millis);
        List<Callable<Integer>> loops = new ArrayList<>();
        for (Registers.ContendedLock lock : locks) {
            int worker = loops.size();
            loops.add(() -> {
                turns.loop(worker, lock, workMillis);
                return worker;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(workers);
        try {
            for (Future<Integer> loop : threads.invokeAll(loops)) {
                loop.get();
            }
        } finally {
            threads.shutdownNow();
        }
        return turns;
    }

    private void loop(int worker, Registers.ContendedLock lock, int workMillis) throws InterruptedException {
        while (System.nanoTime() - endNanos < 0) {
            Runnable release = lock.acquire();
            try {
                onAcquired(worker);
                Thread.sleep(workMillis);
                onReleasing();
            } finally {
                release.run();
            }
        }
    }

    /** A turn after the end is not counted, because even a starved worker gets one then. */
    private synchronized void onAcquired(int worker) {
        long nowNanos = System.nanoTime();
        if (holder != NO_WORKER) {
            throw new IllegalStateException("the workers " + holder + " and " + worker + " held the lock at once");
        }
        holder = worker;
        if (nowNanos - endNanos < 0) {
            turnsByWorker[worker]++;
            if (lastHolder != NO_WORKER && lastHolder != worker) {
                handOverMillis.add((nowNanos - releaseNanos) / 1e6);
            }
        }
    }

    private synchronized void onReleasing() {
        lastHolder = holder;
        holder = NO_WORKER;
        releaseNanos = System.nanoTime();
    }

    synchronized int[] turnsByWorker() {
        return turnsByWorker.clone();
    }

    synchronized List<Double> handOverMillis() {
        return List.copyOf(handOverMillis);
    }
}
