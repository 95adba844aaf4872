package io.gramme.node.replication.rebalance;

import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Trees;

/** The shard's storage that rebalancing uses once this node is a ring member. */
public record TransferStore(
        RecordStore records, Trees trees, LedgerImporter ledger, PurgeHorizons horizons, ShardTrust trust) {}
