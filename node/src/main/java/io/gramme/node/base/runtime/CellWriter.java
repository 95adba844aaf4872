package io.gramme.node.base.runtime;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Writes a {@link DurableCell} asynchronously for an event loop. Writes run in order on an executor that may block, and
 * the loop is notified when each is durable. A failed write stops the node, and nothing queued behind it runs. After
 * {@link #waitingForSpace}, a write to a full disk instead waits for space, as does everything behind it.
 */
public final class CellWriter {
    private static final long RETRY_MILLIS = 1_000;

    private final DurableCell cell;
    private final String description;
    private final SerialExecutor disk;
    private final SerialExecutor loop;
    private final FatalHandler fatal;
    /** Confined to the disk executor. Bounded by the number of operations that the callers have in flight. */
    private final Deque<Step> steps = new ArrayDeque<>();

    private @Nullable Files files;
    private @Nullable Timers timers;
    private boolean failed;

    /** A queued action, which returns {@code false} if it must be retried. */
    @FunctionalInterface
    private interface Step {
        boolean tryRun();
    }

    /**
     * @param description describes the content in error messages
     * @param disk the executor on which writes block
     * @param loop the event loop that calls this writer and receives its callbacks
     */
    public CellWriter(
            DurableCell cell, String description, SerialExecutor disk, SerialExecutor loop, FatalHandler fatal) {
        this.cell = cell;
        this.description = description;
        this.disk = disk;
        this.loop = loop;
        this.fatal = fatal;
    }

    /**
     * Makes writes wait for space on a full disk instead of failing. Call it before the first write.
     *
     * @param cellFiles the disk that holds the cell
     * @param retryTimers timers that can be called from any thread
     */
    public CellWriter waitingForSpace(Files cellFiles, Timers retryTimers) {
        files = cellFiles;
        timers = retryTimers;
        return this;
    }

    /** Replaces the content and takes ownership of the array. */
    public void write(byte[] payload, Runnable onDurable) {
        add(() -> tryWrite(payload, onDurable));
    }

    /** Runs a task on the loop once all earlier writes are durable. */
    public void afterWrites(Runnable task) {
        add(() -> {
            loop.execute(task);
            return true;
        });
    }

    /** Runs a task on the loop if an earlier write is waiting for disk space. */
    public void ifWaitingForSpace(Runnable task) {
        disk.execute(() -> {
            if (!failed && !steps.isEmpty()) {
                loop.execute(task);
            }
        });
    }

    private void add(Step step) {
        disk.execute(() -> {
            steps.add(step);
            if (steps.size() == 1) {
                runSteps();
            }
        });
    }

    private void runSteps() {
        while (!failed && !steps.isEmpty()) {
            if (!steps.element().tryRun()) {
                Invariants.checkNotNull(timers, "a write cannot wait for disk space without timers")
                        .schedule(RETRY_MILLIS, () -> disk.execute(this::runSteps));
                return;
            }
            steps.remove();
        }
    }

    private boolean tryWrite(byte[] payload, Runnable onDurable) {
        try {
            cell.write(payload);
            loop.execute(onDurable);
        } catch (IOException e) {
            if (isOutOfSpace()) {
                return false;
            }
            failed = true;
            fatal.onFatal(description + " could not be made durable", e);
        }
        return true;
    }

    private boolean isOutOfSpace() {
        Files cellFiles = files;
        try {
            return cellFiles != null
                    && DiskHeadroom.explainsFailedSmallWrite(cellFiles.space().bytesForNewFiles());
        } catch (IOException e) {
            return false;
        }
    }
}
