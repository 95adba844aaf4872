package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of anti-entropy. */
public class AntiEntropyMetrics extends MetricGroup {
    /** Records nothing. */
    public static final AntiEntropyMetrics NONE = new AntiEntropyMetrics();

    private final LabeledMetrics<Outcome, Histogram> exchanges = registry.secondsHistogram(
                    "gramme_antientropy_exchange_seconds", "Duration of an exchange with a peer.", "outcome")
            .by(Outcome.class);
    private final Counter repaired = registry.counter(
                    "gramme_antientropy_keys_repaired_total", "Keys that differed and were merged.")
            .series();
    private final Counter sent = registry.counter(
                    "gramme_antientropy_sent_bytes_total", "Bytes sent to compare and repair.")
            .series();
    private final Counter due = registry.level(
                    "gramme_antientropy_partitions_due",
                    "Partitions due for an exchange ahead of schedule, counted once per peer.")
            .series();
    private final Counter drift = registry.counter(
                    "gramme_antientropy_tree_drift_total",
                    "Merkle tree leaves that did not match the store, which indicates a bug.")
            .series();
    private final Counter corruptRecords = registry.counter(
                    "gramme_antientropy_damaged_records_total", "Records that a check found to be unreadable.")
            .series();
    private final Counter restoredRecords = registry.counter(
                    "gramme_antientropy_rescued_records_total", "Unreadable records restored from the other owners.")
            .series();
    private final Counter untrusted = registry.level(
                    "gramme_antientropy_partitions_untrusted",
                    "Partitions that are untrusted on this node until they are repaired.")
            .series();
    private final RegionMetrics regions = new RegionMetrics(registry);

    protected AntiEntropyMetrics() {
        this(MetricsRegistry.NONE);
    }

    public AntiEntropyMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /**
     * An exchange with a peer has ended.
     *
     * @param nanos its duration
     */
    public void exchanged(Outcome outcome, long nanos) {
        exchanges.of(outcome).record(nanos / 1_000);
    }

    /** Keys whose records differed and were merged. */
    public void repaired(long keys) {
        repaired.inc(keys);
    }

    /** Bytes sent for comparison and repair. */
    public void sent(long bytes) {
        sent.inc(bytes);
    }

    /** Merkle tree leaves did not match the store and were corrected. */
    public void leavesCorrected(int leaves) {
        drift.inc(leaves);
    }

    /** A check for corrupt records found an unreadable one. */
    public void corruptRecordFound() {
        corruptRecords.inc();
    }

    /**
     * An unreadable record was restored from the other owners.
     *
     * @param lossless whether all of its versions were recovered
     */
    public void recordRestored(boolean lossless) {
        restoredRecords.inc();
    }

    /** Adjusts the number of untrusted partitions by a delta. */
    public void addUntrusted(int delta) {
        untrusted.inc(delta);
    }

    /** Adjusts the number of (partition, peer) pairs that are due for an exchange ahead of schedule. */
    public void addDue(int delta) {
        due.inc(delta);
    }

    /** The metrics of the replication to other regions. */
    public RegionMetrics regions() {
        return regions;
    }

    /** The result of an exchange. */
    public enum Outcome implements Label {
        EQUAL("equal"),
        REPAIRED("repaired"),
        FAILED("failed"),
        /** The exchange did not start, because the peer is comparing the partition with another owner. */
        POSTPONED("postponed");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
