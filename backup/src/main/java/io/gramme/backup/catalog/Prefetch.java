package io.gramme.backup.catalog;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/** Overlaps downloads within a bounded amount of memory, and uses their results in order on the calling thread. */
final class Prefetch {
    private static final int MAX_DOWNLOADS = 32;
    private static final long MAX_BYTES = 16L << 20;

    /** Processes a finished download. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    private record Pending(FutureTask<Step> download, long bytes) {}

    private final Executor executor;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;

    Prefetch(Executor executor) {
        this.executor = executor;
    }

    void add(long bytes, Callable<Step> download) throws IOException {
        while (pending.size() >= MAX_DOWNLOADS || (!pending.isEmpty() && pendingBytes + bytes > MAX_BYTES)) {
            runOldest();
        }
        FutureTask<Step> task = new FutureTask<>(download);
        pending.add(new Pending(task, bytes));
        pendingBytes += bytes;
        executor.execute(task);
    }

    void finish() throws IOException {
        while (!pending.isEmpty()) {
            runOldest();
        }
    }

    private void runOldest() throws IOException {
        Pending oldest = pending.remove();
        pendingBytes -= oldest.bytes;
        try {
            await(oldest.download).run();
        } catch (IOException e) {
            // Otherwise each of them would be retried for minutes, on threads that the agent's next round needs.
            pending.forEach(other -> other.download.cancel(true));
            throw e;
        }
    }

    private static Step await(FutureTask<Step> download) throws IOException {
        try {
            return download.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
