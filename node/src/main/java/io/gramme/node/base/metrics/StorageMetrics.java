package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of the storage engine. */
public class StorageMetrics extends MetricGroup {
    /** Records nothing. */
    public static final StorageMetrics NONE = new StorageMetrics();

    private final Metric<Counter> compactionBytes = registry.counter(
            "gramme_compaction_bytes_total", "Bytes that compaction has read or written.", "direction");
    private final Histogram fsyncs = registry.secondsHistogram(
                    "gramme_log_fsync_seconds", "Duration of an fsync of the log.")
            .series();
    private final Histogram syncedRecords = registry.numberHistogram(
                    "gramme_log_fsync_records", "Records that one fsync made durable.")
            .series();
    private final Histogram reads = registry.secondsHistogram(
                    "gramme_storage_read_seconds", "Duration of a read from the store.")
            .series();
    private final Histogram runs = registry.secondsHistogram(
                    "gramme_index_run_build_seconds", "Time to build a sorted run of the index.")
            .series();
    private final Counter logBytes = registry.counter(
                    "gramme_log_written_bytes_total", "Bytes made durable in the log.")
            .series();
    private final Counter compactionRead = compactionBytes.series("read");
    private final Counter compactionWritten = compactionBytes.series("written");
    private final Counter runEntries = registry.counter(
                    "gramme_index_run_entries_total", "Entries written to sorted runs of the index.")
            .series();
    private final Counter prefetches = registry.counter(
                    "gramme_storage_uncached_reads_total",
                    "Reads that missed the page cache and waited for the disk on a reader thread.")
            .series();
    private final Counter errors = registry.counter(
                    "gramme_storage_errors_total", "Records and pages that could not be read.")
            .series();
    private final LabeledMetrics<RefusalReason, Counter> refused = registry.counter(
                    "gramme_storage_refused_total", "Writes the store refused.", "reason")
            .by(RefusalReason.class);
    private final LabeledMetrics<Kind, Gauge> usedBytes = registry.gauge(
                    "gramme_storage_bytes", "Disk space by kind, after compression.", "kind")
            .by(Kind.class);
    private final Gauge full = registry.gauge(
                    "gramme_storage_full", "1 while the disk is too full for new values, otherwise 0.")
            .series();
    private final Gauge logicalBytes = registry.gauge(
                    "gramme_storage_logical_bytes", "Size of the log's live records before compression.")
            .series();
    private final Gauge compression = registry.gauge(
                    "gramme_storage_compression",
                    "1 if the node compresses its log; 0 if that is off, unavailable or awaits feature level 6.")
            .series();
    private final Gauge keys =
            registry.gauge("gramme_storage_keys", "Keys in the index.").series();
    private final Gauge nameIndexPending = registry.gauge(
                    "gramme_name_index_pending_partitions", "Partitions whose name index has yet to be filled.")
            .series();
    private final Gauge indexesBuilding = registry.gauge(
                    "gramme_indexes_building", "Secondary indexes that this node has yet to build.")
            .series();

    protected StorageMetrics() {
        this(MetricsRegistry.NONE);
    }

    public StorageMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /**
     * The log was fsynced.
     *
     * @param nanos the duration of the fsync
     * @param records the number of records that it made durable
     * @param bytes their size in the log
     */
    public void synced(long nanos, int records, long bytes) {
        fsyncs.record(nanos / 1_000);
        syncedRecords.record(records);
        logBytes.inc(bytes);
    }

    /**
     * A read accessed the log or the index.
     *
     * @param nanos its duration
     */
    public void read(long nanos) {
        reads.record(nanos / 1_000);
    }

    /** Compaction has read and rewritten this many bytes. */
    public void compacted(long bytesRead, long bytesWritten) {
        compactionRead.inc(bytesRead);
        compactionWritten.inc(bytesWritten);
    }

    /** A flush or a merge built a sorted run with this many entries. */
    public void runBuilt(long entries, long nanos) {
        runs.record(nanos / 1_000);
        runEntries.inc(entries);
    }

    /** A read missed the page cache and was handed to a reader thread. */
    public void prefetched() {
        prefetches.inc();
    }

    /** A record or page could not be read. */
    public void unreadable() {
        errors.inc();
    }

    /** A write was refused. */
    public void refused(RefusalReason refusal) {
        refused.of(refusal).inc();
    }

    /** Sets whether the disk is too full for new values. */
    public void diskFull(boolean full) {
        this.full.set(full ? 1 : 0);
    }

    /** Sets the current disk usage of one kind. */
    public void diskUsage(Kind kind, long bytes) {
        usedBytes.of(kind).set(bytes);
    }

    /** Sets the size of the log's live records before compression. */
    public void logicalBytes(long bytes) {
        logicalBytes.set(bytes);
    }

    /** Sets whether this node packs its segments. */
    public void compression(boolean active) {
        compression.set(active ? 1 : 0);
    }

    /** Sets the current number of keys in the index. */
    public void keys(long keys) {
        this.keys.set(keys);
    }

    /** Sets the number of partitions whose plain keys are not all in the name index yet. */
    public void nameIndexPending(long partitions) {
        nameIndexPending.set(partitions);
    }

    /** Sets the number of secondary indexes that this node has yet to build. */
    public void indexesBuilding(long count) {
        indexesBuilding.set(count);
    }

    /** The reason for refusing a write. */
    public enum RefusalReason implements Label {
        DISK_FULL("disk_full"),
        QUEUE_FULL("queue_full"),
        COMPACTION_BEHIND("compaction_behind");

        private final String text;

        RefusalReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** A category of disk space. */
    public enum Kind implements Label {
        /** Log segments that hold live records. */
        LOG_LIVE("log_live"),
        /** Space that compaction would free. */
        LOG_DEAD("log_dead"),
        INDEX("index"),
        FREE("free");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
