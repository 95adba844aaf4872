package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally builds one sorted run from a frozen delta or from adjacent runs.
 *
 * <p>{@link IndexGroup} creates it on the shard's loop. One background executor then calls {@link #step} at any pace
 * and hands it back to {@link IndexGroup#install} or {@link IndexGroup#abandon} on the loop. The build opens its own
 * inputs, so it shares only immutable state with the loop.
 */
public final class RunBuild {
    /** A build fails rather than use the last free space, which the manifest and the node's metadata need. */
    private static final long MIN_FREE_BYTES = 128 << 10;

    /** The result of a step. */
    public sealed interface Progress {}

    /** The build is unfinished and has written {@code bytes} so far. */
    public record InProgress(long bytes) implements Progress {}

    /** The run is complete and durable, but no manifest lists it yet. */
    public record Done() implements Progress {}

    /** An input is unreadable. Nothing was replaced, so no further data is lost. */
    public record InputDamaged(IndexDamage damage) implements Progress {}

    /**
     * A disk operation failed. If it was an fsync, the node must stop.
     *
     * @param freeBytes the free space at the time of the failure, before the unfinished run was deleted
     */
    public record DiskFailed(IOException cause, long freeBytes) implements Progress {}

    /** Decides which removals a merge that includes the oldest run may drop. Immutable; called off the loop. */
    @FunctionalInterface
    public interface RemovalFilter {
        /** Keeps every removal. */
        RemovalFilter KEEP_ALL = removal -> false;

        /** Whether no frame of the key older than this removal exists in any segment. */
        boolean mayDrop(IndexEntry removal);
    }

    /**
     * The inputs of a merge, and the entries that it omits.
     *
     * @param inputs adjacent runs, oldest first
     * @param droppedIndexes the ids of the secondary indexes whose entries are discarded
     * @param maxBytes the size of the inputs without those entries
     */
    record Merge(List<String> inputs, RemovalFilter removalFilter, Set<Long> droppedIndexes, long maxBytes) {
        static final Merge NONE = new Merge(List.of(), RemovalFilter.KEEP_ALL, Set.of(), 0);
    }

    private final RunStore store;
    private final String name;
    private final @Nullable IndexDelta frozen;
    private final Merge merge;
    private final List<IndexRun> openInputs = new ArrayList<>();
    private @Nullable IndexCursor source;
    private RunStore.@Nullable Writer writer;
    private @Nullable IndexRun builtRun;
    private @Nullable Progress finalProgress;
    private long writtenEntries;
    private long checkedBytes = -1;

    private RunBuild(RunStore store, String name, @Nullable IndexDelta frozen, Merge merge) {
        this.store = store;
        this.name = name;
        this.frozen = frozen;
        this.merge = merge;
    }

    static RunBuild ofDelta(RunStore store, String name, IndexDelta frozen) {
        return new RunBuild(store, name, frozen, Merge.NONE);
    }

    static RunBuild ofRuns(RunStore store, String name, Merge merge) {
        return new RunBuild(store, name, null, merge);
    }

    /**
     * Processes up to {@code maxEntries} entries. The last step also makes the run durable, with two file fsyncs and
     * one directory fsync. Once the build has ended, it keeps returning the same result.
     */
    public Progress step(int maxEntries) {
        if (finalProgress != null) {
            return finalProgress;
        }
        try {
            Progress progress = advance(maxEntries);
            finalProgress = progress instanceof InProgress ? null : progress;
            return progress;
        } catch (IOException cause) {
            finalProgress = new DiskFailed(cause, freeBytes());
            return finalProgress;
        } finally {
            if (finalProgress != null) {
                releaseResources();
            }
        }
    }

    /** Runs the build to its end on the calling thread. */
    Progress runToCompletion() {
        Progress progress = step(Integer.MAX_VALUE);
        while (progress instanceof InProgress) {
            progress = step(Integer.MAX_VALUE);
        }
        return progress;
    }

    /** The name of the new run. */
    public String name() {
        return name;
    }

    /** The runs that the new run replaces, oldest first; empty for a flush. */
    public List<String> inputs() {
        return merge.inputs();
    }

    /** The ids of the secondary indexes that have no entries in the new run. */
    public Set<Long> droppedIndexes() {
        return merge.droppedIndexes();
    }

    /** The disk space that a merge has to reserve. */
    public long maxBytes() {
        return merge.maxBytes();
    }

    /** Entries written so far. */
    public long writtenEntries() {
        return writtenEntries;
    }

    private long freeBytes() {
        try {
            return store.freeBytes();
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Cancels the build. Call it between steps, on the executor that drives the build. */
    public void cancel() {
        if (finalProgress == null) {
            finalProgress = new DiskFailed(new IOException("build of run " + name + " was cancelled"), freeBytes());
        }
        releaseResources();
    }

    boolean isDone() {
        return finalProgress instanceof Done;
    }

    /** The finished run, opened for the group's loop; {@code null} if there was nothing to write. */
    @Nullable
    IndexRun builtRun() {
        Invariants.check(isDone(), "run %s is not built", name);
        return builtRun;
    }

    private Progress advance(int maxEntries) throws IOException {
        IndexCursor cursor = source == null ? begin() : source;
        for (int i = 0; i < maxEntries; i++) {
            switch (cursor.next()) {
                case ENTRY -> copyEntry(cursor);
                case DAMAGED -> {
                    return new InputDamaged(cursor.damage());
                }
                case END -> {
                    return finish();
                }
            }
        }
        return new InProgress(writer == null ? 0 : writer.bytes());
    }

    private IndexCursor begin() throws IOException {
        long maxEntries = 0;
        IndexCursor cursor;
        if (frozen != null) {
            maxEntries = frozen.entryCount();
            cursor = frozen.scan(new byte[0], null);
        } else {
            List<IndexCursor> newestFirst = new ArrayList<>();
            for (int i = inputs().size() - 1; i >= 0; i--) {
                IndexRun run = store.open(inputs().get(i));
                openInputs.add(run);
                maxEntries += run.entryCount();
                newestFirst.add(run.scan(new byte[0], null));
            }
            cursor = new MergedIndexCursor(newestFirst, false);
        }
        source = cursor;
        writer = store.create(name, maxEntries);
        return cursor;
    }

    private void copyEntry(IndexCursor cursor) throws IOException {
        IndexEntry entry = cursor.entry();
        if ((entry.removed() && merge.removalFilter().mayDrop(entry))
                || IndexKey.isTermOf(merge.droppedIndexes(), cursor.key())) {
            return;
        }
        RunStore.Writer output = Invariants.checkNotNull(writer, "the run has no writer");
        if (output.bytes() > checkedBytes && freeBytes() < MIN_FREE_BYTES) {
            throw new IOException(
                    "no space left for run " + name + ": less than " + MIN_FREE_BYTES + " bytes are free");
        }
        checkedBytes = output.bytes();
        output.add(cursor.key(), entry);
        writtenEntries++;
    }

    private Progress finish() throws IOException {
        if (writtenEntries > 0) {
            Invariants.checkNotNull(writer, "the run has no writer").finish();
            builtRun = store.open(name);
        }
        return new Done();
    }

    private void releaseResources() {
        if (source != null) {
            source.close();
        }
        openInputs.forEach(IndexRun::close);
        openInputs.clear();
        if (writer != null) {
            writer.close();
            writer = null;
            deleteUnfinished();
        }
    }

    /** Frees the space immediately. If the deletion fails, the files are deleted when the group is next opened. */
    private void deleteUnfinished() {
        if (builtRun != null) {
            return;
        }
        try {
            store.delete(name);
        } catch (IOException ignored) {
            // see above
        }
    }
}
