package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.PurgeMessage.Holding;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.document.Folding;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An owner's part in folding documents. A fold is a trim item that has the record's {@link Folding#digest} in place of
 * its version hash. Confined to the shard's event loop.
 */
final class Folds {
    private static final int MAX_REMEMBERED = 1_024;

    private LongSupplier nowMillis;
    /**
     * The digests of busy documents that are known to be durable. Such a document nearly always waits for an fsync, so a
     * round that finds it waiting prepares the next one.
     */
    private final Map<Key, Long> durable = new HashMap<>();

    Folds(Clock clock) {
        this.nowMillis = clock::wallMillis;
    }

    /** Replaces the wall clock with {@link PurgeScope#foldMillis}. */
    void useFoldClock(LongSupplier foldMillis) {
        nowMillis = foldMillis;
    }

    /** Returns this node's state of a fold, or {@code null} if the item is none or its digest differs. */
    @Nullable
    Holding evaluate(RecordStore records, PurgeItem item) {
        if (folded(records, item) == null) {
            return null;
        }
        if (durable.getOrDefault(item.key(), ~item.versionHash()) == item.versionHash()) {
            return Holding.SAME;
        }
        boolean synced = records.storage().settled(Space.LIVE, item.key(), durability -> remember(item)) != null;
        return synced ? Holding.SAME : Holding.NOT_NOW;
    }

    private void remember(PurgeItem item) {
        if (durable.size() >= MAX_REMEMBERED) {
            durable.clear();
        }
        durable.put(item.key(), item.versionHash());
    }

    /** Returns the record to store, or {@code null} if the item is no fold or its digest differs. */
    @Nullable
    StoredRecord folded(RecordStore records, PurgeItem item) {
        if (!item.trim() || !(records.lookup(Space.LIVE, item.key()) instanceof RecordStore.Held held)) {
            return null;
        }
        long now = nowMillis.getAsLong();
        KeyRecord record = held.stored().record();
        KeyRecord folded = Folding.fold(record, now);
        return folded == null || Folding.digest(record, now) != item.versionHash()
                ? null
                : new StoredRecord(held.stored().marker(), folded);
    }
}
