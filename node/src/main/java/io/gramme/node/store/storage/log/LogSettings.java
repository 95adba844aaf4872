package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;

/**
 * The log's sizes and limits.
 *
 * @param sync when appends are acknowledged
 * @param segmentBytes the size of a segment; a larger frame gets a segment of its own
 * @param batchBytes the size at which a shard hands its buffer to the writer
 * @param outstandingBytes the maximum bytes per shard that are reserved or written but not yet committed
 * @param maxPayloadBytes the maximum record size
 * @param intervalMillis the time between fsyncs with {@link SyncMode#INTERVAL}
 * @param preallocate whether a new segment is first filled with zeros. Off by default, because it writes every byte
 *     twice, stalls the writer at each new segment, and did not speed up puts on the disk measured
 * @param disk the limits at which the disk counts as full
 */
public record LogSettings(
        SyncMode sync,
        int segmentBytes,
        int batchBytes,
        long outstandingBytes,
        int maxPayloadBytes,
        long intervalMillis,
        boolean preallocate,
        DiskLimits disk) {
    public static final LogSettings DEFAULT =
            new LogSettings(SyncMode.GROUP, 64 << 20, 256 << 10, 64L << 20, 32 << 20, 10, false, DiskLimits.DEFAULT);

    private static final int MIN_SEGMENT_BYTES = 256 << 10;

    public LogSettings {
        if (segmentBytes < 4096 || batchBytes < 1024 || maxPayloadBytes < 1 || maxPayloadBytes > 512 << 20) {
            throw new IllegalArgumentException("segment >= 4096, batch >= 1024, payload 1..512 MiB, got " + segmentBytes
                    + ", " + batchBytes + ", " + maxPayloadBytes);
        }
    }

    public LogSettings withSync(SyncMode mode) {
        return new LogSettings(
                mode, segmentBytes, batchBytes, outstandingBytes, maxPayloadBytes, intervalMillis, preallocate, disk);
    }

    /** Lowers the bytes that one shard may have in flight. */
    public LogSettings withMaxOutstanding(long bytes) {
        long outstanding = Math.min(outstandingBytes, Math.max(MIN_SEGMENT_BYTES, bytes));
        return new LogSettings(
                sync, segmentBytes, batchBytes, outstanding, maxPayloadBytes, intervalMillis, preallocate, disk);
    }

    /** Scales the limits to a volume, so that the writes in flight can never consume the whole reserve. */
    public LogSettings scaledToVolume(long volumeBytes, int shards) {
        long reserve = disk.reserveBytes(volumeBytes);
        if (disk.ordinaryFreeFraction() == 0) {
            return this;
        }
        return new LogSettings(
                sync,
                (int) Math.min(segmentBytes, Math.max(MIN_SEGMENT_BYTES, reserve / 4)),
                batchBytes,
                Math.min(outstandingBytes, Math.max(MIN_SEGMENT_BYTES, reserve / 2 / shards)),
                (int) Math.min(maxPayloadBytes, Math.max(MIN_SEGMENT_BYTES, reserve / 2)),
                intervalMillis,
                preallocate,
                disk);
    }

    /**
     * The limits at which the disk counts as full.
     *
     * @param ordinaryFreeFraction the fraction of the volume that must be free for ordinary writes, 0..1
     * @param maxReserveBytes the limit on the reserve, which is otherwise half of that fraction
     */
    public record DiskLimits(double ordinaryFreeFraction, long maxReserveBytes) {
        public static final DiskLimits DEFAULT = new DiskLimits(0.10, 256L << 20);

        /** The part of the volume above the high watermark. */
        public long ordinaryFreeBytes(long volumeBytes) {
            return (long) (volumeBytes * ordinaryFreeFraction);
        }

        /**
         * The free space that ordinary writes require. It exceeds the configured part if the index needs more. Refusing
         * writes keeps the room for the largest merge, but cannot bring it back, so room that is gone is not required.
         */
        public long requiredBytes(Files.Space space, SpaceClaims claims) {
            long volumeBytes = space.totalBytes();
            long roomBytes = space.freeBytes() - DiskSpaceState.compactionFloorBytes(reserveBytes(volumeBytes)) / 2;
            long mergeBytes = claims.forMerges() <= roomBytes ? claims.forMerges() : claims.mergingBytes();
            long indexBytes = ordinaryFreeFraction == 0 || volumeBytes == 0 ? 0 : claims.unflushedBytes() + mergeBytes;
            return Math.max(ordinaryFreeBytes(volumeBytes), reserveBytes(volumeBytes) + indexBytes);
        }

        /** The free space that is kept for deletes and for the work that reclaims their space. */
        public long reserveBytes(long volumeBytes) {
            return Math.min(maxReserveBytes, ordinaryFreeBytes(volumeBytes) / 2);
        }
    }
}
