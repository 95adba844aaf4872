package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.StorageMetrics;

/** Records storage engine metrics. */
final class StorageRecorder implements StorageMetrics {
    private final Distribution.Cell fsyncs;
    private final Distribution.Cell syncedRecords;
    private final Distribution.Cell reads;
    private final Distribution.Cell runs;
    private final Counter logBytes;
    private final Counter compactionRead;
    private final Counter compactionWritten;
    private final Counter runEntries;
    private final Counter prefetches;
    private final Counter errors;
    private final LabeledMetrics<RefusalReason, Counter> refused;
    private final LabeledMetrics<Kind, Instruments.SettableGauge> usedBytes;
    private final Instruments.SettableGauge full;
    private final Instruments.SettableGauge logicalBytes;
    private final Instruments.SettableGauge compression;
    private final Instruments.SettableGauge keys;
    private final Instruments.SettableGauge nameIndexPending;
    private final Instruments.SettableGauge indexesBuilding;

    StorageRecorder(Instruments instruments) {
        this.fsyncs = instruments.cell(Families.FSYNC_SECONDS);
        this.syncedRecords = instruments.cell(Families.SYNCED_RECORDS);
        this.reads = instruments.cell(Families.READ_SECONDS);
        this.runs = instruments.cell(Families.RUN_SECONDS);
        this.logBytes = instruments.counter(Families.LOG_BYTES);
        this.compactionRead = instruments.counter(Families.COMPACTION_BYTES, "read");
        this.compactionWritten = instruments.counter(Families.COMPACTION_BYTES, "written");
        this.runEntries = instruments.counter(Families.RUN_ENTRIES);
        this.prefetches = instruments.counter(Families.PREFETCHES);
        this.errors = instruments.counter(Families.STORAGE_ERRORS);
        this.refused = instruments.counters(Families.STORAGE_REFUSED, RefusalReason.class);
        this.usedBytes = instruments.settableGauges(Families.STORAGE_BYTES, Kind.class);
        this.full = instruments.settableGauge(Families.STORAGE_FULL);
        this.logicalBytes = instruments.settableGauge(Families.STORAGE_LOGICAL_BYTES);
        this.compression = instruments.settableGauge(Families.STORAGE_COMPRESSION);
        this.keys = instruments.settableGauge(Families.STORAGE_KEYS);
        this.nameIndexPending = instruments.settableGauge(Families.NAME_INDEX_PENDING);
        this.indexesBuilding = instruments.settableGauge(Families.INDEXES_BUILDING);
    }

    @Override
    public void synced(long nanos, int records, long bytes) {
        fsyncs.record(nanos / 1_000);
        syncedRecords.record(records);
        logBytes.inc(bytes);
    }

    @Override
    public void read(long nanos) {
        reads.record(nanos / 1_000);
    }

    @Override
    public void compacted(long bytesRead, long bytesWritten) {
        compactionRead.inc(bytesRead);
        compactionWritten.inc(bytesWritten);
    }

    @Override
    public void runBuilt(long entries, long nanos) {
        runs.record(nanos / 1_000);
        runEntries.inc(entries);
    }

    @Override
    public void prefetched() {
        prefetches.inc();
    }

    @Override
    public void unreadable() {
        errors.inc();
    }

    @Override
    public void refused(RefusalReason refusal) {
        refused.of(refusal).inc();
    }

    @Override
    public void diskFull(boolean isFull) {
        full.set(isFull ? 1 : 0);
    }

    @Override
    public void diskUsage(Kind kind, long bytes) {
        usedBytes.of(kind).set(bytes);
    }

    @Override
    public void logicalBytes(long bytes) {
        logicalBytes.set(bytes);
    }

    @Override
    public void compression(boolean active) {
        compression.set(active ? 1 : 0);
    }

    @Override
    public void keys(long count) {
        keys.set(count);
    }

    @Override
    public void nameIndexPending(long partitions) {
        nameIndexPending.set(partitions);
    }

    @Override
    public void indexesBuilding(long count) {
        indexesBuilding.set(count);
    }
}
