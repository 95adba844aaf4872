package io.gramme.node.replication.restore;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks a restored disk's partitions one at a time, before any of their data is exposed to other nodes. A partition is
 * retried later if one of its owners does not respond. Confined to the shard's event loop.
 */
final class RestoredCheck {
    private static final long RETRY_MILLIS = 2_000;

    private final PartitionTrust trust;
    private final Timers timers;
    private final IntConsumer onChecked;
    private final Set<Integer> checked = new HashSet<>();
    private @Nullable Check check;
    private boolean working;
    private boolean timed;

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

    /** @param onChecked called with each partition once anti-entropy may compare it */
    RestoredCheck(PartitionTrust trust, Timers timers, IntConsumer onChecked) {
        this.trust = trust;
        this.timers = timers;
        this.onChecked = onChecked;
    }

    /** Sets the check to run. */
    void with(Check with) {
        check = with;
        work();
    }

    /** Restarts the check of all untrusted partitions. */
    void begin() {
        checked.clear();
        work();
    }

    /** Whether the partition's data must not be exposed to other nodes yet. */
    boolean holdsBack(int partition) {
        return trust.level(partition) == Level.NOTHING && !checked.contains(partition);
    }

    private void work() {
        Check with = check;
        if (working || with == null) {
            return;
        }
        Iterator<Integer> waiting =
                new TreeSet<>(trust.doubtful()).stream().filter(this::holdsBack).iterator();
        if (waiting.hasNext()) {
            working = true;
            tryNext(with, waiting);
        }
    }

    private void tryNext(Check with, Iterator<Integer> waiting) {
        if (!waiting.hasNext()) {
            working = false;
            later();
            return;
        }
        int partition = waiting.next();
        with.start(partition, done -> {
            if (done) {
                checked.add(partition);
                onChecked.accept(partition);
            }
            // In a separate task, because an empty partition completes synchronously.
            timers.schedule(0, () -> tryNext(with, waiting));
        });
    }

    private void later() {
        boolean more = trust.doubtful().stream().anyMatch(this::holdsBack);
        if (more && !timed) {
            timed = true;
            timers.schedule(RETRY_MILLIS, () -> {
                timed = false;
                work();
            });
        }
    }
}
