package io.gramme.node.replication.coordinator.read;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * The records of one read in the node's memory for reads. Confined to the shard's event loop.
 *
 * @param requestId the request to which they are charged; a read that is part of other work has neither this nor a hold
 */
record ReadMemory(@Nullable String requestId, @Nullable MemoryHold hold) {
    static final ReadMemory UNCOUNTED = new ReadMemory(null, null);

    /** Consults only the index, because loading values to refuse them would stall the event loop. */
    boolean isKnownNotToFit(@Nullable ShardStore store, Key key) {
        return hold != null
                && store != null
                && !hold.hasRoom()
                && store.records().storage().header(KeySpace.LIVE, key) instanceof Storage.HeaderFound found
                && found.payloadBytes() > MemoryBudget.SMALL_BYTES;
    }

    /** @param isRequired whether it is too late to refuse the read, so that the record counts even without room */
    boolean tryAdd(KeyRecord record, boolean isRequired) {
        if (hold != null && isRequired) {
            hold.add(record.valueBytes());
        }
        return hold == null || isRequired || hold.tryAdd(record.valueBytes());
    }

    boolean isUnderPressure() {
        return hold != null && hold.isUnderPressure();
    }

    void release() {
        if (hold != null) {
            hold.release();
        }
    }
}
