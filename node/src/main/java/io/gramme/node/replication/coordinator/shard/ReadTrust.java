package io.gramme.node.replication.coordinator.shard;

/**
 * Decides whether this node's copy of a partition counts towards R. A restored or damaged copy does not count until it
 * is repaired. Called on the shard's event loop for each read.
 */
public interface ReadTrust {
    /** Whether a stored record counts. */
    boolean canVote(int partition);

    /** Whether a not-found counts, which requires that the copy has lost no keys. */
    boolean canVoteNotFound(int partition);

    /** Counts every response. */
    ReadTrust FULL = new ReadTrust() {
        @Override
        public boolean canVote(int partition) {
            return true;
        }

        @Override
        public boolean canVoteNotFound(int partition) {
            return true;
        }
    };
}
