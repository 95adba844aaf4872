package io.gramme.node.replication.restore;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.RecordStore.Held;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recomputes the version hashes of a restored partition if they were made with another cluster's key. This happens if a
 * snapshot without its cluster's keys is started in a newly bootstrapped cluster. Identical records would otherwise
 * differ forever, and no transfer could be verified.
 *
 * <p>Only the oldest record of each page is checked. If its hash is correct, so is the whole page, because records
 * written with the new key are newer than the restored ones. Confined to the shard's event loop.
 */
final class Rehash implements RestoredCheck.Check {
    private static final int PAGE = 256;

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
        page(partition, null, onEnd);
    }

    private void page(int partition, @Nullable Key after, Consumer<Boolean> onEnd) {
        if (stopped.getAsBoolean()) {
            return;
        }
        List<Key> keys = new ArrayList<>();
        Key oldest = null;
        long oldestStamp = Long.MAX_VALUE;
        try (Storage.Cursor cursor = records.storage().scan(Space.LIVE, partition, after)) {
            while (keys.size() < PAGE && cursor.next()) {
                keys.add(cursor.key());
                if (oldest == null || cursor.header().hlc() < oldestStamp) {
                    oldest = cursor.key();
                    oldestStamp = cursor.header().hlc();
                }
            }
            if (cursor.interruption() != null) {
                onEnd.accept(false);
                return;
            }
        }
        if (oldest == null) {
            onEnd.accept(true);
            return;
        }
        Key last = keys.get(keys.size() - 1);
        boolean hashed = !(records.lookup(Space.LIVE, oldest) instanceof Held held) || records.isHashed(held);
        if (!hashed) {
            keys.forEach(this::storeAgain);
        }
        if (!background.request(Task.PURGE, PAGE, () -> page(partition, last, onEnd))) {
            onEnd.accept(false);
        }
    }

    private void storeAgain(Key key) {
        if (records.lookup(Space.LIVE, key) instanceof Held held) {
            records.reinstate(Cause.RESTORE, key, held.stored().record());
        }
    }
}
