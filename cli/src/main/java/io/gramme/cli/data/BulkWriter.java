package io.gramme.cli.data;

import io.gramme.cli.api.Await;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The write path of imports and restores. It groups changes by their first owner into batches, writes several
 * batches at once within a bounded amount of memory, and repeats those that fail. Only the command's thread calls the methods.
 *
 * @param <T> one key's change
 */
public final class BulkWriter<T> implements AutoCloseable {
    /** The operations of one batch that a node runs at once. */
    public static final int WRITES_PER_BATCH = 16;

    public static final int DEFAULT_WRITES_IN_FLIGHT = 256;

    private static final int BATCH_KEYS = 200;
    private static final int MAX_FAILED_BATCHES = 4;
    private static final int MAX_UNSENT_BYTES = 1 << 20;
    private static final long MAX_RUNNING_BYTES = 8 << 20;

    /** The ways to write changes. The methods block, and several threads call them at once. */
    public interface Batches<T> {
        /** Sends the changes once, first to the live member at position {@code turn}, and returns the unsettled ones. */
        List<T> attempt(int turn, List<T> changes);

        /** Settles one change, with retries that outlast a restart or an overload. */
        void writeAlone(int turn, T change);

        /** The number of operations that a change still needs. */
        default int operationsLeft(T change) {
            return 1;
        }

        /** Settles the changes for which batches keep failing. */
        default void writeRest(int turn, List<T> changes) {
            changes.forEach(change -> writeAlone(turn, change));
        }
    }

    private final class Batch {
        final List<T> changes = new ArrayList<>();
        long bytes;
    }

    private record Running(Future<?> batch, long bytes) {}

    private final Batches<T> batches;
    private final int maxRunning;
    private final ExecutorService threads;
    private final Deque<Running> running = new ArrayDeque<>();
    private final TreeMap<Integer, Batch> unsent = new TreeMap<>();
    private long unsentBytes;
    private long runningBytes;

    /** @param writesInFlight at least {@link #WRITES_PER_BATCH} */
    public BulkWriter(int writesInFlight, Batches<T> batches) {
        this.batches = batches;
        this.threads = Executors.newFixedThreadPool(writesInFlight / WRITES_PER_BATCH);
        this.maxRunning = 2 * writesInFlight / WRITES_PER_BATCH;
    }

    /** Blocks while too much is in flight. Like {@link #finish}, it throws the failure of an earlier batch. */
    public void add(int owner, T change, int bytes) {
        if (unsentBytes + bytes > MAX_UNSENT_BYTES) {
            submitAll();
        }
        while (running.size() >= maxRunning || (!running.isEmpty() && runningBytes + bytes > MAX_RUNNING_BYTES)) {
            awaitOldest();
        }
        Batch batch = unsent.computeIfAbsent(owner, _ -> new Batch());
        batch.changes.add(change);
        batch.bytes += bytes;
        unsentBytes += bytes;
        if (batch.changes.size() == BATCH_KEYS) {
            submit(owner, batch);
        }
    }

    /** Returns once all batches are written. */
    public void finish() {
        submitAll();
        while (!running.isEmpty()) {
            awaitOldest();
        }
    }

    private void submitAll() {
        new TreeMap<>(unsent).forEach(this::submit);
    }

    private void submit(int owner, Batch batch) {
        unsent.remove(owner);
        unsentBytes -= batch.bytes;
        runningBytes += batch.bytes;
        running.add(new Running(threads.submit(() -> write(owner, batch.changes)), batch.bytes));
    }

    /**
     * After a failure, one change goes ahead alone. Once it has succeeded, the others are sent as a batch again, until
     * several batches in succession have had most of their operations fail.
     */
    private void write(int owner, List<T> changes) {
        List<T> pending = changes;
        for (int turn = owner, failures = 0; failures < MAX_FAILED_BATCHES && !pending.isEmpty(); turn++) {
            int goal = operationsLeft(pending) - (pending.size() + 1) / 2;
            pending = batches.attempt(turn, pending);
            failures = operationsLeft(pending) <= goal ? 0 : failures + 1;
            if (!pending.isEmpty()) {
                batches.writeAlone(turn + 1, pending.remove(0));
            }
        }
        batches.writeRest(owner, pending);
    }

    private int operationsLeft(List<T> changes) {
        return changes.stream().mapToInt(batches::operationsLeft).sum();
    }

    private void awaitOldest() {
        Running oldest = running.remove();
        runningBytes -= oldest.bytes;
        Await.result(oldest.batch);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
