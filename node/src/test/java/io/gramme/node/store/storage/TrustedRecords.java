package io.gramme.node.store.storage;

import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.SipHash;
import io.gramme.ring.Partitions;

/** Creates record stores whose guards allow everything, for tests without a whole node. */
public final class TrustedRecords {
    public static final ReplicaTrust FULL_TRUST = (partition, use) -> true;

    private TrustedRecords() {}

    public static RecordStore of(
            Storage storage, ActorIdentity identity, SipHash treeKey, RecordStore.LedgerLookup ledger) {
        RecordStore records = new RecordStore(storage, identity, treeKey, ledger);
        records.setLiveKeyFilter(key -> true);
        records.setTrust(FULL_TRUST, new Partitions(16));
        return records;
    }
}
