package io.gramme.node.replication.rebalance;

import io.gramme.ring.Key;

/**
 * Adopts entries from another owner's purge ledger, so that they apply to transferred records. Called on the shard's
 * event loop.
 */
@FunctionalInterface
public interface LedgerImporter {
    /**
     * Merges an entry into this node's ledger.
     *
     * @param payload the entry as the other ledger stores it
     * @return {@code false} if it is malformed or cannot be stored now
     */
    boolean importEntry(Key key, long versionHash, byte[] payload);
}
