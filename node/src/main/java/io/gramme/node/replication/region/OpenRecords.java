package io.gramme.node.replication.region;

import io.gramme.node.replication.repair.PartitionContents;
import io.gramme.node.store.storage.RecordStore;

/** A shard's records under the current actor identity, and the view of them that rounds compare. */
record OpenRecords(RecordStore records, PartitionContents contents) {}
