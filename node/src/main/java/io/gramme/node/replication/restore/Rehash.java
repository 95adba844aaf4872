package io.gramme.node.replication.restore;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.Present;
import io.gramme.ring.Key;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recomputes the version hashes of a restored partition if they were made with another cluster's key. This happens if a
 * snapshot without its cluster's keys is started in a newly bootstrapped cluster. Identical records would otherwise
 * differ forever, and no transfer could be verified.
 *
 * <p>Only the oldest record of each page is checked. If its hash is correct, so is the whole page, because records
 * written with the new key are newer than the restored ones. Confined to the shard's event loop.
 */
final class Rehash implements RestoredDiskCheck.Check {
    private static final int PAGE_KEYS = 256;

    private final RecordStore records;
    private final Background background;
    private final BooleanSupplier stopped;

    /** @param stopped whether the store is closing; work in progress then never completes */
    Rehash(RecordStore records, Background background, BooleanSupplier stopped) {
        this.records = records;
        this.background = background;
        this.stopped = stopped;
    }

    @Override
    public void start(int partition, Consumer<Boolean> onEnd) {
        rehashPage(partition, null, onEnd);
    }

    private void rehashPage(int partition, @Nullable Key after, Consumer<Boolean> onEnd) {
        if (stopped.getAsBoolean()) {
            return;
        }
        records.storage().scanPage(KeySpace.LIVE, partition, after, PAGE_KEYS, page -> {
            if (page.failed() || page.items().isEmpty()) {
                onEnd.accept(!page.failed());
                return;
            }
            Key oldest = Collections.min(
                            page.items(),
                            Comparator.comparingLong(item -> item.header().hlc()))
                    .key();
            Prefetcher prefetcher = records.storage().prefetcher();
            prefetcher.whenCached(oldest, Part.RECORD, 0, () -> {
                List<Key> keys = attempt(oldest, () -> hasValidHash(oldest)) ? List.of() : page.keys();
                boolean[] complete = {true};
                Consumer<Key> rewrite = key -> complete[0] &= attempt(key, () -> rewrite(key));
                prefetcher.forEach(keys, key -> key, Part.RECORD, rewrite, () -> {
                    if (complete[0]) {
                        continueAfter(partition, page.lastKey(), onEnd);
                    } else {
                        onEnd.accept(false);
                    }
                });
            });
        });
    }

    private void continueAfter(int partition, @Nullable Key last, Consumer<Boolean> onEnd) {
        if (!background.request(Task.REPAIR, PAGE_KEYS, () -> rehashPage(partition, last, onEnd))) {
            onEnd.accept(false);
        }
    }

    private boolean attempt(Key key, Supplier<Boolean> step) {
        return records.storage().guard().attempt(Work.RESTORE, key, step, false);
    }

    private boolean hasValidHash(Key key) {
        return !(records.lookup(KeySpace.LIVE, key) instanceof Present present) || records.hasCurrentHash(present);
    }

    /** Returns {@code false} if the record keeps a wrong hash. */
    private boolean rewrite(Key key) {
        if (records.lookup(KeySpace.LIVE, key) instanceof Present present) {
            records.reinstate(ChangeCause.RESTORE, key, present.stored().record());
        }
        return hasValidHash(key);
    }
}
