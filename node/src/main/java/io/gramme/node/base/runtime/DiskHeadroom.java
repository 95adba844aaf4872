package io.gramme.node.base.runtime;

/**
 * Every threshold of free disk space, each named after its consequence. They are listed roughly in the order in which
 * a filling disk reaches them. Only a disk that {@link #rejectsWrites} is called full.
 *
 * @param space the volume's space, whose total is 0 if it is unknown
 * @param requiredBytes the free space that ordinary writes require: the part above {@code storage.highWatermark}
 */
public record DiskHeadroom(Files.Space space, long requiredBytes) {
    /** The headroom, as a fraction of the required space, below which compaction is urgent. */
    public static final double URGENT_FRACTION = 0.1;

    private static final long MIN_FREE_BYTES = 1 << 20;

    /** The free space below the high watermark, or {@link Long#MAX_VALUE} if it is unknown. */
    public long bytes() {
        return space.totalBytes() == 0 ? Long.MAX_VALUE : Math.max(0, space.freeBytes() - requiredBytes);
    }

    /**
     * Whether a second copy of half of the log might not fit, so that former owners must not keep theirs.
     *
     * @param logBytes the log's logical size, because retirement copies records uncompressed
     */
    public boolean isTight(long logBytes) {
        return bytes() < Math.min(space.totalBytes() / 4, logBytes / 2);
    }

    /** Whether unpacked data may fill the disk before it has aged. */
    public boolean needsEarlyPacking(long segmentBytes) {
        return bytes() < packingMarginBytes(segmentBytes);
    }

    /** Whether writers must wait for packing. */
    public boolean needsUrgentPacking(long segmentBytes) {
        return bytes() < packingMarginBytes(segmentBytes) / 2;
    }

    private long packingMarginBytes(long segmentBytes) {
        return Math.max(space.totalBytes() / 10, 4 * segmentBytes);
    }

    /** Whether compaction runs unthrottled, and spares the segments that snapshots link to. */
    public boolean needsUrgentCompaction() {
        return bytes() < URGENT_FRACTION * requiredBytes;
    }

    /** Whether less than a hundredth of the disk is left for ordinary writes, or less if the headroom is capped. */
    public boolean pausesIndexBuilds() {
        return bytes() < Math.min(space.totalBytes() / 100, Math.max(requiredBytes, 1L << 30));
    }

    /** Whether the disk is beyond its high watermark. */
    public boolean rejectsWrites() {
        return space.freeBytes() < requiredBytes;
    }

    /** Whether a failed write of an index run or a manifest is attributed to a lack of space, and retried. */
    public static boolean explainsFailedWrite(long freeBytes, long totalBytes) {
        return explainsFailedSmallWrite(freeBytes) || freeBytes < totalBytes / 200;
    }

    /** Whether a failed write of a small file is attributed to a lack of space. */
    public static boolean explainsFailedSmallWrite(long freeBytes) {
        return freeBytes < MIN_FREE_BYTES;
    }
}
