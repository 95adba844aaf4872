package io.gramme.node.replication.rebalance;

import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import java.util.function.IntPredicate;

/**
 * The shard's storage that rebalancing uses once this node is a ring member.
 *
 * @param canVote whether this node counts in the quorums of a partition's strong keys
 * @param writeQuorum the configured W, or a larger number if it is a majority
 * @param reclaimSpace compacts the log thoroughly
 */
public record TransferStore(
        RecordStore records,
        MerkleTrees trees,
        LedgerImporter ledger,
        PurgeHorizons horizons,
        ShardTrust trust,
        IntPredicate canVote,
        int writeQuorum,
        Runnable reclaimSpace) {}
