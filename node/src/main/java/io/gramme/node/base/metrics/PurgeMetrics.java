package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;

/** Metrics of purging. */
public class PurgeMetrics extends MetricGroup {
    /** Records nothing. */
    public static final PurgeMetrics NONE = new PurgeMetrics();

    private final Counter purged = registry.counter(
                    "gramme_purged_total", "Dead records that this node confirmed as purged from every owner.")
            .series();
    private final Counter trimmed = registry.counter(
                    "gramme_clocks_trimmed_total",
                    "Records that this node confirmed as trimmed or folded on every owner.")
            .series();
    private final Counter folded = registry.counter(
                    "gramme_document_folds_total", "Documents whose metadata this node folded in a purge round.")
            .series();
    private final LabeledMetrics<BlockReason, Counter> blocked = registry.counter(
                    "gramme_purges_blocked_total",
                    "Dead records deferred to a later purge round, by the first obstacle.",
                    "block")
            .by(BlockReason.class);
    private final Counter ledgerExpired = registry.counter(
                    "gramme_purge_ledger_forgotten_total", "Expired entries removed from the purge ledger.")
            .series();
    private final Counter expiredBytes = registry.counter(
                    "gramme_expired_bytes_total", "Bytes of expired values that were emptied.")
            .series();
    private final Counter sweepsLate = registry.counter(
                    "gramme_expiry_sweeps_late_total",
                    "Sweeps of the buckets with expiryEvents that took over 45 s, so events may take over two minutes.")
            .series();
    private final Counter quarantinedRecords = registry.counter(
                    "gramme_fenced_total", "Records from restored disks quarantined because they may have been purged.")
            .series();

    protected PurgeMetrics() {
        this(MetricsRegistry.NONE);
    }

    public PurgeMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** Dead records were removed from every owner. */
    public void purged(long records) {
        purged.inc(records);
    }

    /** The version vectors of records were trimmed on every owner. */
    public void trimmed(long records) {
        trimmed.inc(records);
    }

    /** This node folded its copy of a document. */
    public void folded() {
        folded.inc();
    }

    /** Dead records were deferred to a later round; {@code reason} is the first obstacle found. */
    public void blocked(BlockReason reason, long records) {
        blocked.of(reason).inc(records);
    }

    /** Expired entries were removed from the purge ledger. */
    public void ledgerEntriesExpired(long entries) {
        ledgerExpired.inc(entries);
    }

    /** Expired values were emptied, which made their records smaller by this many bytes. */
    public void expiredValuesEmptied(long bytes) {
        expiredBytes.inc(bytes);
    }

    /** A shard took so long to sweep the buckets with expiry events that these events may be late. */
    public void expirySweepLate() {
        sweepsLate.inc();
    }

    /** Records from a restored disk were quarantined, because their keys may have been purged. */
    public void quarantined(long records) {
        quarantinedRecords.inc(records);
    }

    /** The obstacle that prevented a purge. */
    public enum BlockReason implements Label {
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
