package io.gramme.node.replication.restore;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Tracks which untrusted partitions have completed their {@link Refill}. Confined to the shard's event loop. */
final class Refills {
    private final Map<Integer, Refill> started = new HashMap<>();
    private final Set<Integer> complete = new HashSet<>();
    private IntFunction<Refill> factory = partition -> onEnd -> onEnd.accept(false);

    /** Sets the source of refills, when the store opens or is replaced. */
    void with(IntFunction<Refill> newFactory) {
        factory = newFactory;
        reset();
    }

    /** Discards all progress, because the disk may have lost records again. */
    void reset() {
        started.clear();
        complete.clear();
    }

    boolean isComplete(int partition) {
        return complete.contains(partition);
    }

    /** Records that push rounds have completed a partition instead. */
    void onPushed(int partition) {
        complete.add(partition);
    }

    void startOrResume(int partition, Consumer<Boolean> onEnd) {
        Refill refill = started.computeIfAbsent(partition, factory::apply);
        refill.startOrResume(done -> {
            if (done && started.remove(partition, refill)) {
                complete.add(partition);
            }
            onEnd.accept(isComplete(partition));
        });
    }
}
