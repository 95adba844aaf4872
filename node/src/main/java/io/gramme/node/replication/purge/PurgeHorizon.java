package io.gramme.node.replication.purge;

/**
 * The purge horizon of each partition: the newest timestamp among purged or trimmed records that have been dropped from
 * the purge ledger. A record on a restored disk that is not newer may have been purged. The horizon never falls.
 * Confined to the event loop for which it was created.
 */
public interface PurgeHorizon {
    /** A horizon that always stays at 0. */
    PurgeHorizon NONE = new PurgeHorizon() {
        @Override
        public long newest(int partition) {
            return 0;
        }

        @Override
        public void raise(int partition, long hlc, Runnable onDurable) {
            onDurable.run();
        }
    };

    /** Returns the horizon, or 0 if no ledger entry has been dropped. */
    long newest(int partition);

    /**
     * Raises the horizon. Call before dropping ledger entries.
     *
     * @param onDurable called on this event loop once the horizon is fsynced
     */
    void raise(int partition, long hlc, Runnable onDurable);
}
