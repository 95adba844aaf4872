package io.gramme.node.store.storage.engine;

import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.FileRange;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LoadedRanges;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One shard's {@link Prefetcher}. Confined to the shard's event loop.
 *
 * <p>Every call is a series of attempts. An attempt runs ordinary storage code, which consults {@link #find} before it
 * touches a file. If the range is not in the page cache, the attempt is abandoned, a reader thread loads the range into
 * a buffer, and the next attempt locates everything again from the current index. A written range never changes, so it
 * is harmless if compaction or a merge deletes its file meanwhile.
 *
 * <p>A check costs a system call. Cursors always make it, once per page, and batches once per task. Other reads make it
 * only while the shard is probing. A slow read makes it probe the next few keys, and each miss keeps it probing for
 * much longer. A read is also slow if its thread was preempted or had to decompress it, so it counts only if the thread
 * has read from a disk. That check costs time too, so each one that leads to no miss doubles the number of slow reads
 * before the next.
 */
final class ShardPrefetcher implements Prefetcher, LoadedRanges {
    /** The {@link #load} at which requests are rejected. At twice as much, tasks block the loop. */
    static final int MAX_LOAD = 4096;

    static final int PROBES_AFTER_MISS = 1 << 16;
    static final int READS_PER_BATCH = 8;
    static final int ITEMS_PER_TASK = 64;

    private static final long MAX_TASK_NANOS = 500_000;
    private static final int BYTES_PER_LOAD = 16 << 10;
    private static final long SLOW_READ_NANOS = 100_000;
    private static final int PROBES_AFTER_SLOW_READ = 256;
    private static final int MAX_SLOW_READS = 32;
    private static final List<KeySpace> SPACES = List.of(KeySpace.values());

    private final KeyReader keyReader;
    private final Ports ports;
    private final RecentKeys recentKeys = new RecentKeys();
    private final Map<Key, Deque<KeyTask>> waiting = new HashMap<>();

    /** The waiting reads whose scans must learn of commits. */
    private final List<PendingRead> yieldedReads = new ArrayList<>();

    /** The read whose attempt or callback is running. */
    private @Nullable PendingRead current;

    private Predicate<Key> isIndexed = key -> false;
    private KeyGuard guard = KeyGuard.NONE;
    private SerialExecutor loop;
    private boolean attempting;

    /** The waiting tasks, weighted by the bytes that they hold. */
    private long load;

    private int remainingProbes;
    private int slowReads;
    private int slowReadsNeeded = 1;
    private long diskReadBytes;
    private boolean closed;

    /** Reads a key and discards the result. */
    @FunctionalInterface
    interface KeyReader {
        void read(KeySpace space, Key key, Part part);
    }

    /**
     * @param alwaysProbes see {@link Files#hasSmallCache}
     * @param diskReadBytes see {@link Files#threadDiskReadBytes}
     */
    record Ports(
            Clock clock, SerialExecutor loop, Executor readers, boolean alwaysProbes, LongSupplier diskReadBytes) {}

    ShardPrefetcher(KeyReader keyReader, Ports ports) {
        this.keyReader = keyReader;
        this.ports = ports;
        this.loop = ports.loop();
        recentKeys.setEnabled(ports.alwaysProbes());
    }

    /** Sets the guard of the tasks that have waited. */
    void setGuard(KeyGuard shardGuard) {
        guard = shardGuard;
        loop = guard.around(ports.loop());
    }

    /** Sets the keys with a secondary index. A write needs their previous record even if the writer does not. */
    void loadRecordsOf(Predicate<Key> indexedKeys) {
        isIndexed = indexedKeys;
    }

    RecentKeys recentKeys() {
        return recentKeys;
    }

    /** Receives the duration of each synchronous read. */
    void onRead(long nanos) {
        if (nanos >= SLOW_READ_NANOS && !isProbing() && ++slowReads >= slowReadsNeeded) {
            long before = diskReadBytes;
            diskReadBytes = ports.diskReadBytes().getAsLong();
            if (diskReadBytes < 0 || diskReadBytes != before) {
                probeNext(PROBES_AFTER_SLOW_READ);
            }
            slowReads = 0;
            slowReadsNeeded = Math.min(2 * slowReadsNeeded, MAX_SLOW_READS);
        }
    }

    private boolean isProbing() {
        return recentKeys.isEnabled();
    }

    private void probeNext(int probes) {
        remainingProbes = probes;
        if (isProbing() != (probes > 0 || ports.alwaysProbes())) {
            recentKeys.setEnabled(probes > 0);
        }
    }

    @Override
    public @Nullable ByteBuffer find(Files.ReadFile file, long position, int length, boolean isScan)
            throws IOException {
        if (current == null) {
            return null;
        }
        FileRange range = new FileRange(file, position, length);
        ByteBuffer bytes = current.find(range);
        if (bytes == null && attempting && (isScan || isProbing()) && load < 2 * MAX_LOAD) {
            current.requireCached(range);
        }
        return bytes;
    }

    /** Opens a scan of live entries, which yields on long runs of removals if it is part of an attempt. */
    IndexCursor scan(IndexGroup index, byte[] from, byte[] to) {
        return attempting && current != null ? current.scan(index, from, to) : index.scan(from, to);
    }

    /** Receives each change of a logged index entry. */
    void onReplaced(byte[] indexKey, IndexEntry entry) {
        for (int i = 0; i < yieldedReads.size(); i++) {
            yieldedReads.get(i).onReplaced(indexKey, entry);
        }
    }

    void checkMayWrite() {
        Invariants.check(!attempting, "a read that may be repeated must not write");
    }

    @Override
    public boolean mustWait(Key key, Part part) {
        return (!waiting.isEmpty() && waiting.containsKey(key)) || isUncached(key, part);
    }

    private boolean isUncached(Key key, Part part) {
        return isProbing() && !closed && !attempt(new PendingRead(), () -> readKeys(List.of(key), part));
    }

    /** Like {@link #isUncached}, for a shard that is not probing. It goes on probing only after a miss. */
    private boolean probeOnce(Key key, Part part) {
        probeNext(PROBES_AFTER_SLOW_READ);
        boolean missed = isUncached(key, part);
        probeNext(missed ? PROBES_AFTER_MISS : 0);
        return missed;
    }

    private void readKeys(List<Key> keys, Part part) {
        PendingRead read = Invariants.checkNotNull(current, "an attempt is running");
        read.readEach(keys, key -> {
            Part needed = part == Part.HEADER && isIndexed.test(key) ? Part.RECORD : part;
            read.readEach(SPACES, space -> keyReader.read(space, key, needed));
        });
    }

    @Override
    public void retain(Supplier<Stream<Key>> keys) {
        recentKeys.retain(keys);
    }

    @Override
    public boolean isFull() {
        return load >= MAX_LOAD;
    }

    @Override
    public void whenCached(Key key, Part part, int retainedBytes, Runnable task) {
        if (!isProbing() && !closed && !waiting.containsKey(key)) {
            task.run();
            return;
        }
        new KeyTask(key, part, 1 + retainedBytes / BYTES_PER_LOAD, task).enqueue();
    }

    @Override
    public <T> void forEach(List<T> items, Function<T, Key> keyOf, Part part, Consumer<T> action, Runnable onEnd) {
        new Batch<>(items, keyOf, part, action, onEnd).proceed();
    }

    @Override
    public <T extends @Nullable Object> void read(Supplier<T> reads, Consumer<T> onResult) {
        List<T> result = new ArrayList<>(1);
        run(new PendingRead(), () -> result.add(reads.get()), () -> onResult.accept(result.get(0)));
    }

    @Override
    public void readAhead(KeySpace space, Part part, Supplier<List<Key>> keys) {
        if (attempting && current != null && isProbing()) {
            current.readEach(keys.get(), key -> keyReader.read(space, key, part));
        }
    }

    /** Returns whether the reads completed. */
    private boolean attempt(PendingRead read, Runnable reads) {
        Invariants.check(!attempting, "a read that may be repeated must not start another");
        if (isProbing()) {
            probeNext(Math.max(0, remainingProbes - 1));
            recentKeys.age(ports.clock().monotonicNanos());
        }
        PendingRead outer = current;
        current = read;
        attempting = true;
        read.beginAttempt();
        try {
            reads.run();
            return true;
        } catch (PendingRead.Abandoned abandoned) {
            if (!read.missing().isEmpty()) {
                probeNext(PROBES_AFTER_MISS);
                slowReadsNeeded = 1;
            }
            return false;
        } finally {
            attempting = false;
            current = outer;
        }
    }

    private void run(PendingRead read, Runnable reads, Runnable onDone) {
        if (closed) {
            return;
        }
        if (!attempt(read, reads)) {
            new Wait(read, () -> run(read, reads, onDone)).begin();
            return;
        }
        PendingRead outer = current;
        current = read;
        try {
            onDone.run();
        } finally {
            current = outer;
        }
    }

    /** Drops the waiting tasks and all later ones. Timers and late replies run until the process exits. */
    void close() {
        closed = true;
        waiting.clear();
    }

    /** The time between two attempts. It loads a few ranges at a time, to leave the disk to others. */
    private final class Wait {
        private final PendingRead read;
        private final Runnable retry;
        private final Iterator<FileRange> ranges;
        private final long weight;
        private int inFlight;

        Wait(PendingRead read, Runnable retry) {
            this.read = read;
            this.retry = retry;
            this.ranges = read.missing().iterator();
            this.weight = 1 + read.heldBytes() / BYTES_PER_LOAD;
        }

        void begin() {
            load += weight;
            if (read.hasYielded()) {
                yieldedReads.add(read);
            }
            if (ranges.hasNext()) {
                loadMore();
            } else {
                loop.executeAfterIo(this::end);
            }
        }

        private void loadMore() {
            for (; inFlight < READS_PER_BATCH && ranges.hasNext() && !closed; inFlight++) {
                FileRange range = ranges.next();
                ports.readers().execute(() -> {
                    PendingRead.Loaded loaded = PendingRead.Loaded.from(range);
                    loop.execute(() -> onLoaded(range, loaded));
                });
            }
        }

        private void onLoaded(FileRange range, PendingRead.Loaded loaded) {
            read.onLoaded(range, loaded);
            inFlight--;
            loadMore();
            if (inFlight == 0) {
                end();
            }
        }

        private void end() {
            load -= weight;
            yieldedReads.remove(read);
            if (!closed) {
                retry.run();
            }
        }
    }

    /** A task in the queue of its key. Only the first task of a queue reads. */
    private final class KeyTask {
        private final Key key;
        private final Part part;
        private final int weight;
        private final Runnable task;

        KeyTask(Key key, Part part, int weight, Runnable task) {
            this.key = key;
            this.part = part;
            this.weight = weight;
            this.task = task;
        }

        void enqueue() {
            Deque<KeyTask> queue = waiting.computeIfAbsent(key, _ -> new ArrayDeque<>(2));
            queue.add(this);
            load += weight;
            if (queue.size() == 1) {
                run(new PendingRead(), this::read, () -> runQueue(queue));
            }
        }

        private void read() {
            if (!closed) {
                readKeys(List.of(key), part);
            }
        }

        /** Runs this task and those behind it, until one needs more than has been loaded. */
        private void runQueue(Deque<KeyTask> queue) {
            PendingRead loaded = Invariants.checkNotNull(current, "a read has completed");
            while (!closed) {
                KeyTask first = queue.remove();
                KeyTask next = queue.peek();
                load -= first.weight;
                if (next == null) {
                    waiting.remove(key);
                }
                guard.contain(Work.TASK, key, first.task);
                if (next == null) {
                    return;
                }
                if (!attempt(loaded, next::read)) {
                    new Wait(loaded, () -> run(loaded, next::read, () -> runQueue(queue))).begin();
                    return;
                }
            }
        }
    }

    /** The progress of {@link #forEach}. */
    private final class Batch<T> {
        private final List<T> items;
        private final Function<T, Key> keyOf;
        private final Part part;
        private final Consumer<T> action;
        private final Runnable onEnd;
        private int next;

        Batch(List<T> items, Function<T, Key> keyOf, Part part, Consumer<T> action, Runnable onEnd) {
            this.items = items;
            this.keyOf = keyOf;
            this.part = part;
            this.action = action;
            this.onEnd = onEnd;
        }

        void proceed() {
            long startNanos = ports.clock().monotonicNanos();
            for (int done = 0; next < items.size() && !closed; done++) {
                if (done == ITEMS_PER_TASK
                        || (done > 0 && ports.clock().monotonicNanos() - startNanos > MAX_TASK_NANOS)) {
                    loop.executeAfterIo(this::proceed);
                    return;
                }
                Key key = keyOf.apply(items.get(next));
                if ((done == 0 && !isProbing()) ? probeOnce(key, part) : isUncached(key, part)) {
                    awaitNextKeys();
                    return;
                }
                action.accept(items.get(next++));
            }
            if (!closed) {
                onEnd.run();
            }
        }

        private void awaitNextKeys() {
            List<Key> keys = items.subList(next, Math.min(items.size(), next + READS_PER_BATCH)).stream()
                    .map(keyOf)
                    .toList();
            run(new PendingRead(), () -> readKeys(keys, part), () -> {
                action.accept(items.get(next++));
                proceed();
            });
        }
    }
}
