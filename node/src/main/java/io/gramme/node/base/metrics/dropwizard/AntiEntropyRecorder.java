package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.RegionMetrics;

/** Records anti-entropy metrics. */
final class AntiEntropyRecorder implements AntiEntropyMetrics {
    private final LabeledMetrics<Outcome, Distribution.Cell> exchanges;
    private final Counter repaired;
    private final Counter sent;
    private final Counter due;
    private final Counter drift;
    private final Counter corruptRecords;
    private final Counter restoredRecords;
    private final Counter untrusted;
    private final RegionMetrics regions;

    AntiEntropyRecorder(Instruments instruments) {
        this.exchanges = instruments.cells(Families.EXCHANGE_SECONDS, Outcome.class);
        this.repaired = instruments.counter(Families.KEYS_REPAIRED);
        this.sent = instruments.counter(Families.REPAIR_BYTES);
        this.due = instruments.counter(Families.PARTITIONS_DUE);
        this.drift = instruments.counter(Families.TREE_DRIFT);
        this.corruptRecords = instruments.counter(Families.CORRUPT_RECORDS);
        this.restoredRecords = instruments.counter(Families.RESTORED_RECORDS);
        this.untrusted = instruments.counter(Families.UNTRUSTED);
        this.regions = new RegionRecorder(instruments);
    }

    @Override
    public RegionMetrics regions() {
        return regions;
    }

    @Override
    public void exchanged(Outcome outcome, long nanos) {
        exchanges.of(outcome).record(nanos / 1_000);
    }

    @Override
    public void repaired(long keys) {
        repaired.inc(keys);
    }

    @Override
    public void sent(long bytes) {
        sent.inc(bytes);
    }

    @Override
    public void addDue(int delta) {
        due.inc(delta);
    }

    @Override
    public void leavesCorrected(int leaves) {
        drift.inc(leaves);
    }

    @Override
    public void corruptRecordFound() {
        corruptRecords.inc();
    }

    @Override
    public void recordRestored(boolean lossless) {
        restoredRecords.inc();
    }

    @Override
    public void addUntrusted(int delta) {
        untrusted.inc(delta);
    }
}
