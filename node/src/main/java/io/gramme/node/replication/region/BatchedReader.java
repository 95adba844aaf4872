package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Timers;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.ring.Key;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads the records of many keys in short event loop tasks, each after its records are in the page cache, so that
 * clients are served in between. Confined to the shard's event loop.
 *
 * @param cancelled ends the work silently
 */
record BatchedReader(Timers timers, Prefetcher prefetcher, BooleanSupplier cancelled) {
    static final int KEYS_PER_BATCH = 64;

    /** Applies an action to each item in order, and then runs {@code onEnd}; possibly all within this call. */
    <T> void forEachPrefetched(List<T> items, Function<T, Key> keyOf, Consumer<T> action, Runnable onEnd) {
        List<T> batch = items.subList(0, Math.min(KEYS_PER_BATCH, items.size()));
        prefetcher.whenAllCached(() -> batch.stream().map(keyOf).toList(), () -> {
            if (cancelled.getAsBoolean()) {
                return;
            }
            batch.forEach(action);
            if (batch.size() == items.size()) {
                onEnd.run();
            } else {
                timers.schedule(
                        0, () -> forEachPrefetched(items.subList(batch.size(), items.size()), keyOf, action, onEnd));
            }
        });
    }
}
