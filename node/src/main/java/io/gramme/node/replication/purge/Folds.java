package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.document.Folding;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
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
    private static final int MAX_DURABLE_DIGESTS = 1_024;

    private LongSupplier nowMillis;
    /**
     * The digests of busy documents that are known to be durable. Such a document nearly always waits for an fsync, so
     * a round that finds it waiting prepares the next one.
     */
    private final Map<Key, Long> durableDigests = new HashMap<>();

    Folds(Clock clock) {
        this.nowMillis = clock::wallMillis;
    }

    /** Replaces the wall clock with {@link PurgeScope#foldMillis}. */
    void useFoldClock(LongSupplier foldMillis) {
        nowMillis = foldMillis;
    }

    /**
     * Returns this node's state of a fold, or {@code null} if the item is not a fold or its digest differs.
     *
     * @param prepared whether this node has agreed to the item in this round, so that the digest is durable. A later
     *     patch that waits for its fsync must not stop the fold then: the other owners would fold, and no round could
     *     succeed until anti-entropy had repaired this one
     */
    @Nullable
    PurgeItemState evaluate(RecordStore records, PurgeItem item, boolean prepared) {
        if (foldedRecord(records, item) == null) {
            return null;
        }
        if (prepared || durableDigests.getOrDefault(item.key(), ~item.versionHash()) == item.versionHash()) {
            return PurgeItemState.SAME;
        }
        boolean synced =
                records.storage().checkDurability(KeySpace.LIVE, item.key(), durability -> recordDurable(item)) != null;
        return synced ? PurgeItemState.SAME : PurgeItemState.NOT_NOW;
    }

    private void recordDurable(PurgeItem item) {
        if (durableDigests.size() >= MAX_DURABLE_DIGESTS) {
            durableDigests.clear();
        }
        durableDigests.put(item.key(), item.versionHash());
    }

    /** Returns the record to store, or {@code null} if the item is not a fold or its digest differs. */
    @Nullable
    StoredRecord foldedRecord(RecordStore records, PurgeItem item) {
        if (!item.trim() || !(records.lookup(KeySpace.LIVE, item.key()) instanceof RecordStore.Present present)) {
            return null;
        }
        long foldTimeMillis = nowMillis.getAsLong();
        KeyRecord record = present.stored().record();
        KeyRecord folded = Folding.fold(record, foldTimeMillis);
        return folded == null || Folding.digest(record, foldTimeMillis) != item.versionHash()
                ? null
                : new StoredRecord(present.stored().marker(), folded);
    }
}
