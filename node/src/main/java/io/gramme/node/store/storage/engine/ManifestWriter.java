package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.FatalHandler;
import io.gramme.node.base.runtime.SerialExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes the manifest. Changes that groups publish during one write are batched into the next. Confined to the
 * background executor, except for {@link #publish} and {@link #publishRebuild}.
 */
final class ManifestWriter {
    private final DurableCell cell;
    private final SerialExecutor background;
    private final FatalHandler fatal;
    private final List<Runnable> waiting = new ArrayList<>();
    private Runnable afterWrite = () -> {};
    private BooleanSupplier isOutOfSpace = () -> false;
    private Consumer<Runnable> retryScheduler = task -> {};
    private Manifest manifest;
    private long durablePosition;
    private boolean writeQueued;
    private boolean stopped;

    ManifestWriter(DurableCell cell, Manifest manifest, SerialExecutor background, FatalHandler fatal) {
        this.cell = cell;
        this.manifest = manifest;
        this.durablePosition = manifest.minPosition();
        this.background = background;
        this.fatal = fatal;
    }

    /** Sets the task that runs on the background executor after each write. */
    void afterWrite(Runnable task) {
        afterWrite = task;
    }

    /** Sets how a full disk is detected and the write retried. The old manifest remains in place meanwhile. */
    void retryWhenFull(BooleanSupplier diskFullCheck, Consumer<Runnable> afterDelay) {
        isOutOfSpace = diskFullCheck;
        retryScheduler = afterDelay;
    }

    /** The newest manifest, durable unless a replacement is queued. */
    Manifest current() {
        return manifest;
    }

    /** The log position at which recovery would start after a crash. */
    long durablePosition() {
        return durablePosition;
    }

    /**
     * Replaces a group's state; {@code onDurable} runs on the background executor when a manifest with it is durable.
     */
    void publish(GroupState state, Runnable onDurable) {
        background.execute(() -> {
            List<GroupState> groups = new ArrayList<>(manifest.groups());
            groups.set(state.group(), state);
            queueWrite(
                    new Manifest(manifest.partitions(), groups, manifest.truncations(), manifest.groupsToRebuild()),
                    onDurable);
        });
    }

    /** Marks a group's index to be rebuilt at the next start. */
    void publishRebuild(int group) {
        background.execute(() -> {
            TreeSet<Integer> groupsToRebuild = new TreeSet<>(manifest.groupsToRebuild());
            if (groupsToRebuild.add(group)) {
                queueWrite(
                        new Manifest(
                                manifest.partitions(),
                                manifest.groups(),
                                manifest.truncations(),
                                List.copyOf(groupsToRebuild)),
                        () -> {});
            }
        });
    }

    /** Drops a deleted segment's truncation offset. The change is persisted with the next write. */
    void removeTruncationOffset(int segment) {
        if (manifest.truncations().containsKey(segment)) {
            TreeMap<Integer, Integer> truncations = new TreeMap<>(manifest.truncations());
            truncations.remove(segment);
            manifest = new Manifest(manifest.partitions(), manifest.groups(), truncations, manifest.groupsToRebuild());
        }
    }

    /** Stops all further writes, because the directory is about to be closed. */
    void stop() {
        stopped = true;
    }

    private void queueWrite(Manifest next, Runnable onDurable) {
        manifest = next;
        waiting.add(onDurable);
        if (!writeQueued) {
            writeQueued = true;
            background.execute(this::write);
        }
    }

    private void write() {
        writeQueued = false;
        if (stopped) {
            return;
        }
        List<Runnable> callbacks = List.copyOf(waiting);
        waiting.clear();
        try {
            cell.write(manifest.encode());
        } catch (IOException e) {
            if (isOutOfSpace.getAsBoolean()) {
                waiting.addAll(0, callbacks);
                writeQueued = true;
                retryScheduler.accept(this::write);
                return;
            }
            stopped = true;
            fatal.onFatal(
                    "the manifest could not be replaced; the node is stopping. Check the disk, then restart the node",
                    e);
            return;
        }
        durablePosition = manifest.minPosition();
        callbacks.forEach(Runnable::run);
        afterWrite.run();
    }
}
