package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.restore.RestoredCheck.Check;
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
    private final Supplier<List<Integer>> waiting;
    private final IntSupplier concurrency;
    private final IntConsumer onDone;
    private @Nullable Check step;
    private int lanes;
    private boolean timed;

    /**
     * @param waiting returns the partitions that need the step, ascending
     * @param concurrency returns the number of partitions to process at a time
     */
    PartitionSteps(Timers timers, Supplier<List<Integer>> waiting, IntSupplier concurrency, IntConsumer onDone) {
        this.timers = timers;
        this.waiting = waiting;
        this.concurrency = concurrency;
        this.onDone = onDone;
    }

    /** Sets or replaces the step. */
    void with(Check with) {
        step = with;
        work();
    }

    /** Starts a pass over the waiting partitions, unless one is running. */
    void work() {
        Check with = step;
        if (lanes > 0 || with == null) {
            return;
        }
        List<Integer> partitions = waiting.get();
        int count = Math.min(partitions.size(), concurrency.getAsInt());
        Iterator<Integer> rest = partitions.iterator();
        lanes = count;
        for (int lane = 0; lane < count; lane++) {
            tryNext(with, rest);
        }
    }

    private void tryNext(Check with, Iterator<Integer> rest) {
        if (!rest.hasNext()) {
            if (--lanes == 0) {
                later();
            }
            return;
        }
        int partition = rest.next();
        with.start(partition, done -> {
            if (done) {
                onDone.accept(partition);
            }
            // In a separate task, because an empty partition completes synchronously.
            timers.schedule(0, () -> tryNext(with, rest));
        });
    }

    private void later() {
        if (!timed && !waiting.get().isEmpty()) {
            timed = true;
            timers.schedule(RETRY_MILLIS, () -> {
                timed = false;
                work();
            });
        }
    }
}
