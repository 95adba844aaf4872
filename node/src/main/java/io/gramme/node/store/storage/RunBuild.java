package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally builds one sorted run from a frozen delta or from adjacent runs.
 *
 * <p>{@link IndexGroup} creates it on the shard's loop. One background executor then calls {@link #step} at any pace
 * and hands it back to {@link IndexGroup#install} or {@link IndexGroup#abandon} on the loop. The build opens its own
 * inputs, so it shares only immutable state with the loop.
 */
public final class RunBuild {
    /** The result of a step. */
    public sealed interface Progress {}

    /** The build is unfinished and has written {@code bytes} so far. */
    public record Working(long bytes) implements Progress {}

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
    public interface RemovalGate {
        /** Keeps every removal. */
        RemovalGate KEEP_ALL = removal -> false;

        /** Whether no frame of the key older than this removal exists in any segment. */
        boolean mayDrop(IndexEntry removal);
    }

    private final RunStore store;
    private final String name;
    private final @Nullable IndexDelta frozen;
    private final List<String> inputs;
    private final RemovalGate gate;
    private final List<IndexRun> opened = new ArrayList<>();
    private @Nullable IndexCursor source;
    private RunStore.@Nullable Writer writer;
    private @Nullable IndexRun built;
    private @Nullable Progress ended;
    private long written;

    private RunBuild(RunStore store, String name, @Nullable IndexDelta frozen, List<String> inputs, RemovalGate gate) {
        this.store = store;
        this.name = name;
        this.frozen = frozen;
        this.inputs = List.copyOf(inputs);
        this.gate = gate;
    }

    static RunBuild ofDelta(RunStore store, String name, IndexDelta frozen) {
        return new RunBuild(store, name, frozen, List.of(), RemovalGate.KEEP_ALL);
    }

    /** @param inputs oldest first */
    static RunBuild ofRuns(RunStore store, String name, List<String> inputs, RemovalGate gate) {
        return new RunBuild(store, name, null, inputs, gate);
    }

    /**
     * Processes up to {@code maxEntries} entries. The last step also makes the run durable, with two file fsyncs and
     * one directory fsync. Once the build has ended, it keeps returning the same result.
     */
    public Progress step(int maxEntries) {
        if (ended != null) {
            return ended;
        }
        try {
            Progress progress = advance(maxEntries);
            ended = progress instanceof Working ? null : progress;
            return progress;
        } catch (IOException cause) {
            ended = new DiskFailed(cause, freeBytes());
            return ended;
        } finally {
            if (ended != null) {
                end();
            }
        }
    }

    /** Runs the build to its end on the calling thread. */
    Progress complete() {
        Progress progress = step(Integer.MAX_VALUE);
        while (progress instanceof Working) {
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
        return inputs;
    }

    /** Entries written so far. */
    public long written() {
        return written;
    }

    private long freeBytes() {
        try {
            return store.freeBytes();
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    /** Cancels the build. Call it between steps, on the executor that drives the build. */
    public void cancel() {
        if (ended == null) {
            ended = new DiskFailed(new IOException("build of run " + name + " was cancelled"), freeBytes());
        }
        end();
    }

    boolean isDone() {
        return ended instanceof Done;
    }

    /** The finished run, opened for the group's loop; {@code null} if there was nothing to write. */
    @Nullable
    IndexRun built() {
        Invariants.check(isDone(), "run %s is not built", name);
        return built;
    }

    private Progress advance(int maxEntries) throws IOException {
        IndexCursor from = source == null ? begin() : source;
        for (int i = 0; i < maxEntries; i++) {
            switch (from.next()) {
                case ENTRY -> take(from);
                case DAMAGED -> {
                    return new InputDamaged(from.damage());
                }
                case END -> {
                    return finish();
                }
            }
        }
        return new Working(writer == null ? 0 : writer.bytes());
    }

    private IndexCursor begin() throws IOException {
        long maxEntries = 0;
        IndexCursor from;
        if (frozen != null) {
            maxEntries = frozen.entries();
            from = frozen.scan(new byte[0], null);
        } else {
            List<IndexCursor> newestFirst = new ArrayList<>();
            for (int i = inputs.size() - 1; i >= 0; i--) {
                IndexRun run = store.open(inputs.get(i));
                opened.add(run);
                maxEntries += run.entries();
                newestFirst.add(run.scan(new byte[0], null));
            }
            from = new MergedIndexCursor(newestFirst, false);
        }
        source = from;
        writer = store.create(name, maxEntries);
        return from;
    }

    private void take(IndexCursor from) throws IOException {
        IndexEntry entry = from.entry();
        if (entry.removed() && gate.mayDrop(entry)) {
            return;
        }
        Invariants.present(writer, "the run has no writer").add(from.key(), entry);
        written++;
    }

    private Progress finish() throws IOException {
        if (written > 0) {
            Invariants.present(writer, "the run has no writer").finish();
            built = store.open(name);
        }
        return new Done();
    }

    private void end() {
        if (source != null) {
            source.close();
        }
        opened.forEach(IndexRun::close);
        opened.clear();
        if (writer != null) {
            writer.close();
            writer = null;
            deleteUnfinished();
        }
    }

    /** Frees the space immediately. If the deletion fails, the files are deleted when the group is next opened. */
    private void deleteUnfinished() {
        if (built != null) {
            return;
        }
        try {
            store.delete(name);
        } catch (IOException ignored) {
            // see above
        }
    }
}
