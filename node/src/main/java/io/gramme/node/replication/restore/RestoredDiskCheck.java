package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/**
 * Checks a restored disk's partitions before any of their data is exposed to other nodes. A partition is
 * retried later if one of its owners does not respond. Confined to the shard's event loop.
 */
final class RestoredDiskCheck {
    private final PartitionTrust trust;
    private final PartitionSteps steps;
    private final Set<Integer> checked = new HashSet<>();

    /** Checks one partition. {@code onEnd} receives whether the check completed. */
    @FunctionalInterface
    interface Check {
        void start(int partition, Consumer<Boolean> onEnd);

        /** Runs the checks in sequence and stops at the first that does not complete. */
        static Check inOrder(List<Check> steps) {
            return (partition, onEnd) -> {
                if (steps.isEmpty()) {
                    onEnd.accept(true);
                    return;
                }
                steps.get(0).start(partition, done -> {
                    if (done) {
                        inOrder(steps.subList(1, steps.size())).start(partition, onEnd);
                    } else {
                        onEnd.accept(false);
                    }
                });
            };
        }
    }

    /**
     * @param concurrency returns the number of partitions to check at a time
     * @param onChecked called with each partition once anti-entropy may compare it
     */
    RestoredDiskCheck(PartitionTrust trust, Timers timers, IntSupplier concurrency, IntConsumer onChecked) {
        this.trust = trust;
        this.steps = new PartitionSteps(
                timers,
                () -> trust.untrusted().stream().filter(this::isUnchecked).toList(),
                concurrency,
                partition -> {
                    checked.add(partition);
                    onChecked.accept(partition);
                });
    }

    /** Sets the check to run. */
    void with(Check check) {
        steps.with(check);
    }

    /** Restarts the check of all untrusted partitions. */
    void restart() {
        checked.clear();
        steps.startPass();
    }

    /** Whether the partition's data must not be exposed to other nodes yet. */
    boolean isUnchecked(int partition) {
        return trust.level(partition) == Level.NOTHING && !checked.contains(partition);
    }
}
