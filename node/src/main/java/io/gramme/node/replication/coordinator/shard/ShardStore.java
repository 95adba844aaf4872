package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.WriteApplier;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The resources of a ring member's shard: its records, its hints, and the actor numbers for new dots.
 *
 * @param actorNumbers actor numbers, refilled from the node's counter range; while they are exhausted, writes that need
 *     a new actor are rejected
 * @param targetMisses records writes that missed the target replica set
 */
public record ShardStore(
        RecordStore records,
        HintStore hints,
        ShardActorNumbers actorNumbers,
        TargetMisses targetMisses,
        WriteApplier coordination) {
    public ShardStore(RecordStore records, HintStore hints, ShardActorNumbers actorNumbers, TargetMisses targetMisses) {
        this(records, hints, actorNumbers, targetMisses, new WriteApplier(records.identity(), actorNumbers));
    }

    /**
     * Whether this node may coordinate a write of the key. It may not while it has an unchecked record or hint, because
     * it would replicate versions that may have been purged along with the new one.
     */
    public boolean mayCoordinateWrite(Key key) {
        return !records.isUnchecked(key)
                || (records.storage().header(KeySpace.LIVE, key) instanceof Storage.Absent
                        && records.storage().header(KeySpace.HINT, key) instanceof Storage.Absent);
    }

    /** Adds the reported fsync to a traced request as a span. Call only within a storage callback. */
    public void traceFsync(@Nullable OpenSpan span) {
        Storage.Fsync fsync = span == null ? null : records.storage().currentFsync();
        if (span != null && fsync != null) {
            span.startLocalChild().end("fsync", fsync.startNanos(), fsync.endNanos(), Map.of(), null);
        }
    }
}
