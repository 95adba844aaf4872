package io.gramme.node.rebalance;

import io.gramme.node.restore.ShardTrust;
import io.gramme.node.storage.RecordStore;
import io.gramme.node.storage.Trees;

/** The shard's storage that rebalancing uses once this node is a ring member. */
public record TransferStore(RecordStore records, Trees trees, LedgerImporter ledger, ShardTrust trust) {}
