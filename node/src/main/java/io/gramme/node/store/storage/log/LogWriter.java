package io.gramme.node.store.storage.log;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.store.storage.Storage.Durability;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The log's single writer. It appends the shards' batches, fsyncs them and notifies the shards.
 *
 * <p>It uses group commit without a timer: the first batch to arrive queues a commit behind the tasks already on the
 * writer's executor. An idle writer therefore commits immediately, and a busy one commits all batches that arrived
 * during the previous fsync. A failed fsync is fatal, because the kernel may have dropped the pages and a retry could
 * falsely succeed. So is a failed append, unless the disk is full: then it is repeated at the same position.
 *
 * <p>{@link #submit}, {@link #barrier}, {@link #seal} and {@link #close} may be called from any thread. The writer's
 * state is confined to its executor.
 */
public final class LogWriter {
    /** The free space is checked after at most this many appended bytes, and sooner on a small disk. */
    private static final long SPACE_CHECK_BYTES = 8L << 20;
    /** It is also checked at this interval, because other processes may fill the disk. */
    private static final long SPACE_CHECK_MILLIS = 1000;
    /** On a nearly full disk, appends wait unless this much would remain free for the next segment and small files. */
    private static final long MIN_FREE_BYTES = 64 << 10;
    /** If another program suddenly fills the disk, appends take at most this much of {@link #MIN_FREE_BYTES}. */
    private static final long MAX_UNCHECKED_BYTES = 16 << 10;
    /** A disk that keeps refusing appends although it reports free space is faulty. */
    private static final int MAX_APPEND_ATTEMPTS = 10;

    private final LogSettings settings;
    private final Files files;
    private final SerialExecutor executor;
    private final Timers timers;
    private final LogListener listener;
    private final FatalHandler fatal;
    private final Clock clock;
    private final StorageMetrics metrics;
    private final Deque<Submission> waiting = new ArrayDeque<>();
    private final ActiveSegment active;
    private final SyncedEnd syncedEnd;
    private volatile DiskSpaceState diskSpace = DiskSpaceState.UNKNOWN;
    private Consumer<DiskSpaceState> onDiskSpace = state -> {};
    private Supplier<SpaceClaims> claims = () -> SpaceClaims.NONE;
    private long spaceCheckBytes = SPACE_CHECK_BYTES;
    private long uncheckedBytes;
    private long bytesSinceSpaceCheck;
    private boolean checkScheduled;
    /** When the last fsync began and ended. */
    private long forceStartNanos;

    private long forceEndNanos;
    private int unsyncedRecords;
    private long unsyncedBytes;
    private boolean commitQueued;
    private boolean forceScheduled;
    private boolean failed;
    private boolean closed;

    private record Submission(ShardLog shard, ShardBatch batch) {}

    private record Committed(Submission submission, long basePosition) {}

    /** The writer's dependencies. */
    public record Ports(
            Files files,
            SerialExecutor executor,
            Timers timers,
            LogListener listener,
            FatalHandler fatal,
            Clock clock,
            StorageMetrics metrics) {}

    /** @param nextSegment the number of the first segment to create; higher than that of any existing segment */
    public LogWriter(LogSettings settings, Ports ports, int nextSegment) {
        this.settings = settings;
        this.files = ports.files();
        this.executor = ports.executor();
        this.syncedEnd = new SyncedEnd(executor);
        this.timers = ports.timers();
        this.listener = ports.listener();
        this.fatal = ports.fatal();
        this.clock = ports.clock();
        this.metrics = ports.metrics();
        this.active = new ActiveSegment(settings, files, listener, nextSegment);
    }

    /**
     * Sets the listener for changes of the disk's level, called on the writer's executor. Set it before {@link #start}.
     */
    public void onDiskSpace(Consumer<DiskSpaceState> callback) {
        onDiskSpace = callback;
    }

    /** Sets the source of the space that writes must leave to the index. Set it before {@link #start}. */
    public void leaveSpaceFor(Supplier<SpaceClaims> indexClaims) {
        claims = indexClaims;
    }

    /** The result of the last check. Shards are notified of it only on a nearly full disk. Any thread. */
    public DiskSpaceState diskSpace() {
        return diskSpace;
    }

    /** Counts the growth of the index towards the next check of the free space. Any thread. */
    public void onIndexGrown(long bytes) {
        executor.execute(() -> {
            bytesSinceSpaceCheck += bytes;
            if (bytesSinceSpaceCheck >= spaceCheckBytes) {
                runGuarded(this::checkSpace);
            }
        });
    }

    /** Creates the first segment and checks the free space. Call it on the opening thread, before any write. */
    public void start() throws IOException {
        active.roll(0);
        syncedEnd.advance(active.position());
        // Must come last, because shards request barriers as soon as they are notified that the disk is full.
        checkSpace();
    }

    public SyncedEnd syncedEnd() {
        return syncedEnd;
    }

    Clock clock() {
        return clock;
    }

    void submit(ShardLog shard, ShardBatch batch) {
        executor.execute(() -> onSubmitted(new Submission(shard, batch)));
    }

    private void onSubmitted(Submission submission) {
        waiting.add(submission);
        if (settings.sync() == SyncMode.ALWAYS) {
            commitThen(() -> {});
        } else if (!commitQueued) {
            commitQueued = true;
            executor.execute(() -> commitThen(() -> commitQueued = false));
        }
    }

    /** Runs the task once all batches are committed. They may have to wait for space that other processes have used. */
    private void commitThen(Runnable task) {
        runGuarded(this::commit);
        if (waiting.isEmpty() || failed || closed) {
            task.run();
        } else {
            runGuarded(this::checkSpace);
            timers.schedule(SPACE_CHECK_MILLIS, () -> commitThen(task));
        }
    }

    private boolean hasSpace() {
        long required = MIN_FREE_BYTES;
        for (Submission submission : waiting) {
            required += submission.batch().bytes();
        }
        try {
            return files.freeBytes() >= required || files.space().totalBytes() == 0;
        } catch (IOException e) {
            return true;
        }
    }

    private void commit() throws IOException {
        List<Committed> appended = new ArrayList<>();
        while (!waiting.isEmpty() && tryAppend(waiting.element(), appended)) {
            waiting.remove();
        }
        if (!appended.isEmpty()) {
            finishCommit(appended);
        }
    }

    /** Returns {@code false} if the disk has no space. Small appends to a disk that had plenty skip the query. */
    private boolean tryAppend(Submission submission, List<Committed> appended) throws IOException {
        ShardBatch batch = submission.batch();
        boolean fits = active.fits(batch.bytes());
        uncheckedBytes += batch.bytes();
        if (!fits || uncheckedBytes > MAX_UNCHECKED_BYTES || diskSpace.isNearlyFull()) {
            if (!hasSpace()) {
                return false;
            }
            uncheckedBytes = 0;
        }
        if (!fits && canRoll()) {
            force();
            deliver(appended, Durability.DURABLE);
            active.roll(batch.bytes());
        }
        for (int attempt = 1; ; attempt++) {
            try {
                appended.add(new Committed(submission, active.append(batch)));
                break;
            } catch (IOException e) {
                if (!hasSpace()) {
                    return false;
                } else if (!(e instanceof Files.NoSpace) || attempt == MAX_APPEND_ATTEMPTS) {
                    throw e;
                }
            }
        }
        bytesSinceSpaceCheck += batch.bytes();
        unsyncedRecords += batch.frameCount();
        unsyncedBytes += batch.bytes();
        return true;
    }

    /**
     * Without an inode for the next segment, the active one grows beyond its size. It receives only the writes that
     * were already admitted, because the check that follows marks the disk as full.
     */
    private boolean canRoll() throws IOException {
        bytesSinceSpaceCheck = spaceCheckBytes;
        return files.canCreateFile();
    }

    private void finishCommit(List<Committed> appended) throws IOException {
        if (settings.sync() == SyncMode.INTERVAL) {
            scheduleForce();
            deliver(appended, Durability.BUFFERED);
        } else {
            force();
            deliver(appended, Durability.DURABLE);
        }
        if (bytesSinceSpaceCheck >= spaceCheckBytes) {
            checkSpace();
        }
    }

    private void force() throws IOException {
        forceStartNanos = clock.monotonicNanos();
        active.force();
        forceEndNanos = clock.monotonicNanos();
        syncedEnd.advance(active.position());
        if (unsyncedRecords > 0) {
            metrics.synced(forceEndNanos - forceStartNanos, unsyncedRecords, unsyncedBytes);
            unsyncedRecords = 0;
            unsyncedBytes = 0;
        }
        if (settings.sync() == SyncMode.INTERVAL) {
            listener.onForced(active.position());
        }
    }

    private void deliver(List<Committed> appended, Durability durability) {
        for (Committed committed : appended) {
            Submission submission = committed.submission();
            if (durability.isDurable()) {
                submission.batch().forceStartNanos = forceStartNanos;
                submission.batch().forceEndNanos = forceEndNanos;
            }
            submission.shard().deliver(submission.batch(), committed.basePosition(), durability);
        }
        appended.clear();
    }

    private void scheduleForce() {
        if (!forceScheduled) {
            forceScheduled = true;
            timers.schedule(settings.intervalMillis(), this::onForceTimer);
        }
    }

    private void onForceTimer() {
        forceScheduled = false;
        runGuarded(this::force);
    }

    /** Makes all earlier submissions durable, then runs the task on the writer's executor. */
    public void barrier(Runnable callback) {
        executor.execute(() -> commitThen(() -> {
            if (runGuarded(this::force)) {
                callback.run();
            }
        }));
    }

    /**
     * Seals the active segment and begins another once that is possible, then runs the task on the writer's executor.
     */
    public void seal(Runnable callback) {
        executor.execute(() -> commitThen(() -> {
            int previousSegment = LogPosition.segment(active.position());
            boolean succeeded = runGuarded(() -> {
                force();
                if (hasSpace() && files.canCreateFile()) {
                    active.roll(0);
                }
            });
            if (succeeded && LogPosition.segment(active.position()) == previousSegment) {
                timers.schedule(SPACE_CHECK_MILLIS, () -> seal(callback));
            } else if (succeeded) {
                callback.run();
            }
        }));
    }

    /** Commits the queued batches, seals the segment and reports the log's end. Later batches are ignored. */
    public void close(CloseListener callback) {
        executor.execute(() -> commitThen(() -> {
            if (runGuarded(() -> {
                force();
                active.close();
            })) {
                closed = true;
                callback.onClosed(active.position());
            }
        }));
    }

    /** Receives the log's final end position. */
    @FunctionalInterface
    public interface CloseListener {
        void onClosed(long endPosition);
    }

    private void checkSpace() throws IOException {
        bytesSinceSpaceCheck = 0;
        // The claims come first, so that a flush that ends meanwhile counts twice instead of not at all.
        SpaceClaims claimed = claims.get();
        Files.Space space = files.space();
        long reserve = settings.disk().reserveBytes(space.totalBytes());
        spaceCheckBytes = Math.max(1, Math.min(SPACE_CHECK_BYTES, reserve / 8));
        DiskSpaceState previous = diskSpace;
        diskSpace = DiskSpaceState.of(settings.disk(), space, claimed, previous);
        if (diskSpace.level() != previous.level()) {
            metrics.diskFull(diskSpace.isFull());
            onDiskSpace.accept(diskSpace);
        }
        if (diskSpace.isNearlyFull() || previous.isNearlyFull()) {
            listener.onDiskSpace(diskSpace);
        }
        if (!checkScheduled) {
            checkScheduled = true;
            timers.schedule(SPACE_CHECK_MILLIS, this::onCheckTimer);
        }
    }

    private void onCheckTimer() {
        checkScheduled = false;
        runGuarded(this::checkSpace);
    }

    /** @return whether the task succeeded */
    private boolean runGuarded(DiskTask task) {
        if (failed || closed) {
            return false;
        }
        try {
            task.run();
            return true;
        } catch (IOException | RuntimeException e) {
            fail(e);
            return false;
        }
    }

    @FunctionalInterface
    private interface DiskTask {
        void run() throws IOException;
    }

    private void fail(Exception failure) {
        failed = true;
        fatal.onFatal(
                "the log could not be written or fsynced at " + LogPosition.format(active.position())
                        + "; the node is stopping and has not acknowledged the failed write. Check the disk, then"
                        + " restart the node",
                failure);
    }
}
