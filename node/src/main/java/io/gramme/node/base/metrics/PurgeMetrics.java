package io.gramme.node.base.metrics;

/** Metrics of purging. */
public interface PurgeMetrics {
    /** Records nothing. */
    PurgeMetrics NONE = new PurgeMetrics() {};

    /** Dead records were removed from every owner. */
    default void purged(long records) {}

    /** The version vectors of records were trimmed on every owner. */
    default void trimmed(long records) {}

    /** This node folded its copy of a document. */
    default void folded() {}

    /** Dead records were deferred to a later round; {@code reason} is the first obstacle found. */
    default void blocked(BlockReason reason, long records) {}

    /** Expired entries were removed from the purge ledger. */
    default void ledgerEntriesExpired(long entries) {}

    /** Expired values were emptied, which made their records smaller by this many bytes. */
    default void expiredValuesEmptied(long bytes) {}

    /** A shard took so long to sweep the buckets with expiry events that these events may be late. */
    default void expirySweepLate() {}

    /** Records from a restored disk were quarantined, because their keys may have been purged. */
    default void quarantined(long records) {}

    /** The obstacle that prevented a purge. */
    enum BlockReason implements Label {
        OWNER_SILENT("owner_silent"),
        OWNER_DIFFERS("owner_differs"),
        OWNER_NOT_NOW("owner_not_now"),
        MEMBER_SILENT("member_silent"),
        HINTS_KEPT("hints_kept"),
        DATA_UNPUSHED("data_unpushed");

        private final String text;

        BlockReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
