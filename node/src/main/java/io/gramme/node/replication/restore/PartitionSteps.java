package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.restore.RestoredDiskCheck.Check;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one step of a restore for each partition that needs it, and repeats it later for those where it did not
 * complete. Confined to the shard's event loop.
 */
final class PartitionSteps {
    private static final long RETRY_MILLIS = 2_000;

    private final Timers timers;
    private final Supplier<List<Integer>> pending;
    private final IntSupplier concurrency;
    private final IntConsumer onDone;
    private @Nullable Check step;
    private int activeWorkers;
    private boolean retryScheduled;

    /**
     * @param pending returns the partitions that need the step, ascending
     * @param concurrency returns the number of partitions to process at a time
     */
    PartitionSteps(Timers timers, Supplier<List<Integer>> pending, IntSupplier concurrency, IntConsumer onDone) {
        this.timers = timers;
        this.pending = pending;
        this.concurrency = concurrency;
        this.onDone = onDone;
    }

    /** Sets or replaces the step. */
    void with(Check newStep) {
        step = newStep;
        startPass();
    }

    /** Starts a pass over the waiting partitions, unless one is running. */
    void startPass() {
        Check check = step;
        if (activeWorkers > 0 || check == null) {
            return;
        }
        List<Integer> partitions = pending.get();
        int count = Math.min(partitions.size(), concurrency.getAsInt());
        Iterator<Integer> remaining = partitions.iterator();
        activeWorkers = count;
        for (int worker = 0; worker < count; worker++) {
            tryNext(check, remaining);
        }
    }

    private void tryNext(Check check, Iterator<Integer> remaining) {
        if (!remaining.hasNext()) {
            if (--activeWorkers == 0) {
                scheduleRetry();
            }
            return;
        }
        int partition = remaining.next();
        check.start(partition, done -> {
            if (done) {
                onDone.accept(partition);
            }
            // In a separate task, because an empty partition completes synchronously.
            timers.schedule(0, () -> tryNext(check, remaining));
        });
    }

    private void scheduleRetry() {
        if (!retryScheduled && !pending.get().isEmpty()) {
            retryScheduled = true;
            timers.schedule(RETRY_MILLIS, () -> {
                retryScheduled = false;
                startPass();
            });
        }
    }
}
