package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.FileRange;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One shard's {@link Prefetcher}. Confined to the shard's event loop.
 *
 * <p>Checking whether data is cached costs a system call, so a shard whose data fits in memory does not check. A
 * slow read makes it probe the next few keys, and each probe that finds uncached data keeps it probing for longer. A
 * read is also slow if its thread was preempted, so each round of probes that finds nothing doubles the number of slow
 * reads that start the next.
 *
 * <p>A key may need several disk reads: index pages first, then the record. After each, the key is located again from
 * the current index. The reader threads get only a file range and return nothing, so it is harmless if compaction or a
 * merge deletes the file meanwhile.
 *
 * <p>When too much is waiting, further tasks run at once and block the loop, which slows down the senders.
 */
final class ShardPrefetcher implements Prefetcher {
    /** The limit of {@link #load}. */
    static final int MAX_LOAD = 2048;

    static final int PROBES_AFTER_MISS = 1 << 10;
    static final int READS_PER_BATCH = 8;

    private static final int BYTES_PER_LOAD = 16 << 10;
    private static final long SLOW_READ_NANOS = 100_000;
    private static final int PROBES_AFTER_SLOW_READ = 256;
    private static final int MAX_SLOW_READS = 32;
    /** Ends the wait if data is evicted as fast as it is read. */
    private static final int MAX_READS_PER_TASK = 8;

    private final Locator locator;
    private final SerialExecutor loop;
    private final Executor readers;
    private final Map<Key, Deque<Waiter>> waiting = new HashMap<>();
    /** The disk reads in flight, plus the waiting tasks weighted by their size. */
    private int load;

    private int remainingProbes;
    private int slowReads;
    private int slowReadsNeeded = 1;
    private boolean closed;

    /** Finds the data that a read of a key would wait for. */
    @FunctionalInterface
    interface Locator {
        /** The first uncached range that the read needs, or {@code null} if there is none. */
        @Nullable
        FileRange firstUncachedRange(Key key, Part part);
    }

    private static final class Waiter {
        final Part part;
        final int weight;
        final Runnable task;
        int reads;

        @Nullable
        FileRange lastRead;

        Waiter(Part part, int weight, Runnable task) {
            this.part = part;
            this.weight = weight;
            this.task = task;
        }
    }

    ShardPrefetcher(Locator locator, SerialExecutor loop, Executor readers) {
        this.locator = locator;
        this.loop = loop;
        this.readers = readers;
    }

    /** Receives the duration of each synchronous read. */
    void onRead(long nanos) {
        if (nanos >= SLOW_READ_NANOS && remainingProbes == 0 && ++slowReads >= slowReadsNeeded) {
            remainingProbes = PROBES_AFTER_SLOW_READ;
            slowReads = 0;
            slowReadsNeeded = Math.min(2 * slowReadsNeeded, MAX_SLOW_READS);
        }
    }

    @Override
    public boolean mustWait(Key key, Part part) {
        if (!waiting.isEmpty() && waiting.containsKey(key)) {
            return true;
        }
        if (remainingProbes == 0 || closed) {
            return false;
        }
        boolean missed = locator.firstUncachedRange(key, part) != null;
        remainingProbes = missed ? PROBES_AFTER_MISS : remainingProbes - 1;
        slowReadsNeeded = missed ? 1 : slowReadsNeeded;
        return missed;
    }

    @Override
    public void whenCached(Key key, Part part, int heldBytes, Runnable task) {
        Deque<Waiter> queue = waiting.computeIfAbsent(key, unused -> new ArrayDeque<>(2));
        Waiter waiter = new Waiter(part, 1 + heldBytes / BYTES_PER_LOAD, task);
        queue.add(waiter);
        load += waiter.weight;
        if (queue.size() == 1 || load >= MAX_LOAD) {
            advance(key, queue);
        }
    }

    /** Runs a key's tasks in order, until one has to wait for a disk read. */
    private void advance(Key key, Deque<Waiter> queue) {
        boolean overloaded = load >= MAX_LOAD;
        while (!closed && !queue.isEmpty()) {
            Waiter first = queue.element();
            FileRange range = overloaded || first.reads == MAX_READS_PER_TASK
                    ? null
                    : locator.firstUncachedRange(key, first.part);
            // A range that is still uncached after it was read is unreadable, which the task will detect.
            if (range != null && !range.equals(first.lastRead)) {
                read(range, first, () -> {
                    if (queue.peek() == first) {
                        advance(key, queue);
                    }
                });
                return;
            }
            queue.remove();
            load -= first.weight;
            if (queue.isEmpty()) {
                waiting.remove(key, queue);
            }
            first.task.run();
        }
    }

    private void read(FileRange range, Waiter waiter, Runnable onRead) {
        waiter.reads++;
        waiter.lastRead = range;
        load++;
        readers.execute(() -> {
            range.prefetch();
            loop.execute(() -> {
                load--;
                onRead.run();
            });
        });
    }

    @Override
    public void whenAllCached(Supplier<List<Key>> keys, Runnable task) {
        if (remainingProbes == 0 || closed) {
            task.run();
        } else {
            new Batch(keys.get().iterator(), task).startReads();
        }
    }

    /** Drops the waiting tasks. */
    void close() {
        closed = true;
        waiting.clear();
    }

    private final class Batch {
        private final Iterator<Key> keys;
        private final Runnable task;
        private int inFlight;
        private boolean startingReads;

        Batch(Iterator<Key> keys, Runnable task) {
            this.keys = keys;
            this.task = task;
        }

        void startReads() {
            startingReads = true;
            while (inFlight < READS_PER_BATCH && keys.hasNext()) {
                Key key = keys.next();
                if (mustWait(key, Part.RECORD)) {
                    inFlight++;
                    whenCached(key, Part.RECORD, 0, this::onCached);
                }
            }
            startingReads = false;
            if (inFlight == 0) {
                task.run();
            }
        }

        private void onCached() {
            inFlight--;
            if (!startingReads) {
                startReads();
            }
        }
    }
}
