package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.PurgeMetrics;

/** Records purge metrics. */
final class PurgeRecorder implements PurgeMetrics {
    private final Counter purged;
    private final Counter trimmed;
    private final Counter folded;
    private final LabeledMetrics<BlockReason, Counter> blocked;
    private final Counter ledgerExpired;
    private final Counter expiredBytes;
    private final Counter sweepsLate;
    private final Counter quarantinedRecords;

    PurgeRecorder(Instruments instruments) {
        this.purged = instruments.counter(Families.PURGED);
        this.trimmed = instruments.counter(Families.CLOCKS_TRIMMED);
        this.folded = instruments.counter(Families.DOCUMENT_FOLDS);
        this.blocked = instruments.counters(Families.PURGES_BLOCKED, BlockReason.class);
        this.ledgerExpired = instruments.counter(Families.LEDGER_EXPIRED);
        this.expiredBytes = instruments.counter(Families.EXPIRED_BYTES);
        this.sweepsLate = instruments.counter(Families.EXPIRY_SWEEPS_LATE);
        this.quarantinedRecords = instruments.counter(Families.QUARANTINED);
    }

    @Override
    public void purged(long records) {
        purged.inc(records);
    }

    @Override
    public void trimmed(long records) {
        trimmed.inc(records);
    }

    @Override
    public void folded() {
        folded.inc();
    }

    @Override
    public void blocked(BlockReason reason, long records) {
        blocked.of(reason).inc(records);
    }

    @Override
    public void ledgerEntriesExpired(long entries) {
        ledgerExpired.inc(entries);
    }

    @Override
    public void expiredValuesEmptied(long bytes) {
        expiredBytes.inc(bytes);
    }

    @Override
    public void expirySweepLate() {
        sweepsLate.inc();
    }

    @Override
    public void quarantined(long records) {
        quarantinedRecords.inc(records);
    }
}
