package io.gramme.node.base.metrics;

/** Metrics of the storage engine. */
public interface StorageMetrics {
    /** Records nothing. */
    StorageMetrics NONE = new StorageMetrics() {};

    /**
     * The log was fsynced.
     *
     * @param nanos the duration of the fsync
     * @param records the number of records that it made durable
     * @param bytes their size in the log
     */
    default void synced(long nanos, int records, long bytes) {}

    /**
     * A read accessed the log or the index.
     *
     * @param nanos its duration
     */
    default void read(long nanos) {}

    /** Compaction has read and rewritten this many bytes. */
    default void compacted(long bytesRead, long bytesWritten) {}

    /** A flush or a merge built a sorted run with this many entries. */
    default void runBuilt(long entries, long nanos) {}

    /** A read missed the page cache and was handed to a reader thread. */
    default void prefetched() {}

    /** A record or page could not be read. */
    default void unreadable() {}

    /** A write was refused. */
    default void refused(RefusalReason refusal) {}

    /** Sets whether the disk is too full for new values. */
    default void diskFull(boolean full) {}

    /** Sets the current disk usage of one kind. */
    default void diskUsage(Kind kind, long bytes) {}

    /** Sets the size of the log's live records before compression. */
    default void logicalBytes(long bytes) {}

    /** Sets whether this node packs its segments. */
    default void compression(boolean active) {}

    /** Sets the current number of keys in the index. */
    default void keys(long keys) {}

    /** Sets the number of partitions whose plain keys are not all in the name index yet. */
    default void nameIndexPending(long partitions) {}

    /** Sets the number of secondary indexes that this node has yet to build. */
    default void indexesBuilding(long count) {}

    /** The reason for refusing a write. */
    enum RefusalReason implements Label {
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
    enum Kind implements Label {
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
