package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Partitions;

/**
 * The engine's sizes and thresholds.
 *
 * @param partitions the partitions and leaves, fixed at bootstrap
 * @param treeKey the secret key of the Merkle trees, fixed at bootstrap
 * @param shards the number of event loops that share the groups: 1, 2, 4, 8 or 16
 * @param log the sizes and limits of the value log
 * @param mergePolicy the policy for merging sorted runs
 * @param deltaBytes the heap size at which a group's delta is flushed
 * @param maxUnflushedLogBytes the log growth after which a group is flushed even if its delta is small
 * @param stepEntries the number of index entries processed per background step
 * @param liveRatio the fraction of live bytes below which a sealed segment is compacted, 0..1
 * @param packAfterMillis the age at which a sealed segment is packed
 */
public record EngineSettings(
        Partitions partitions,
        TreeKey treeKey,
        int shards,
        LogSettings log,
        MergePolicy mergePolicy,
        long deltaBytes,
        long maxUnflushedLogBytes,
        int stepEntries,
        double liveRatio,
        long packAfterMillis) {
    private static final long MIN_DELTA_BYTES = 64 << 10;

    public EngineSettings {
        if (shards < 1 || shards > IndexGroups.COUNT || Integer.bitCount(shards) != 1) {
            throw new IllegalArgumentException(shards + " shards; 1, 2, 4, 8 or 16 are possible");
        }
        if (deltaBytes < 1 || maxUnflushedLogBytes < 1 || stepEntries < 1 || liveRatio < 0 || liveRatio > 1) {
            throw new IllegalArgumentException("delta " + deltaBytes + ", age " + maxUnflushedLogBytes + " and step "
                    + stepEntries + " must be positive, live ratio " + liveRatio + " within 0..1");
        }
    }

    /** The default settings for a production node. */
    public static EngineSettings of(Partitions partitions, TreeKey treeKey, int shards) {
        return new EngineSettings(
                partitions,
                treeKey,
                shards,
                LogSettings.DEFAULT,
                MergePolicy.DEFAULT,
                8L << 20,
                256L << 20,
                2_000,
                0.5,
                600_000);
    }

    /**
     * Scales the sizes down for a small volume, so that the unflushed log, the deltas of all groups and one segment are
     * each a small part of it. Has no effect on volumes of 4 GiB or more.
     */
    public EngineSettings scaledToVolume(long volumeBytes) {
        LogSettings scaledLog = log.scaledToVolume(volumeBytes, shards);
        long scaledDeltaBytes = Math.min(deltaBytes, Math.max(MIN_DELTA_BYTES, volumeBytes / 512));
        long scaledAgeBytes = Math.min(maxUnflushedLogBytes, Math.max(4L * scaledLog.segmentBytes(), volumeBytes / 16));
        return new EngineSettings(
                partitions,
                treeKey,
                shards,
                scaledLog,
                mergePolicy,
                scaledDeltaBytes,
                scaledAgeBytes,
                stepEntries,
                liveRatio,
                packAfterMillis);
    }

    /**
     * Scales the sizes down for a small JVM, so that a burst of writes is rejected or flushed before memory runs out.
     * The deltas of all groups get a quarter of the heap. The log's batches get a quarter of the direct memory, because
     * their buffers grow by doubling and the network needs the rest.
     */
    public EngineSettings scaledToMemory(long heapBytes, long directBytes) {
        return withFlush(
                        Math.min(deltaBytes, Math.max(MIN_DELTA_BYTES, heapBytes / 4 / IndexGroups.COUNT)),
                        maxUnflushedLogBytes)
                .withLog(log.withMaxOutstanding(directBytes / 4 / shards));
    }

    /** The size up to which merges run without waiting. The filter of such a merge takes a sixth of a delta's heap. */
    long smallMergeEntries() {
        return deltaBytes / 8;
    }

    /** The number of dictionaries to cache. It shrinks with the heap, as the deltas do, and is 512 at most by default. */
    public int maxDecoders() {
        return (int) Math.max(1, deltaBytes / (16 << 10));
    }

    public EngineSettings withLog(LogSettings settings) {
        return new EngineSettings(
                partitions,
                treeKey,
                shards,
                settings,
                mergePolicy,
                deltaBytes,
                maxUnflushedLogBytes,
                stepEntries,
                liveRatio,
                packAfterMillis);
    }

    public EngineSettings withFlush(long newDeltaBytes, long newFlushAgeBytes) {
        return new EngineSettings(
                partitions,
                treeKey,
                shards,
                log,
                mergePolicy,
                newDeltaBytes,
                newFlushAgeBytes,
                stepEntries,
                liveRatio,
                packAfterMillis);
    }

    public EngineSettings withPackAfter(long millis) {
        return new EngineSettings(
                partitions,
                treeKey,
                shards,
                log,
                mergePolicy,
                deltaBytes,
                maxUnflushedLogBytes,
                stepEntries,
                liveRatio,
                millis);
    }
}
