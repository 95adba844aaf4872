package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.DiskHeadroom;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.Storage.WriteKind;
import java.util.Locale;

/**
 * The free disk space, and the kinds of write that it allows.
 *
 * @param space the result of the last check. The unfinished results of merges count as free, because their inputs
 *     will be deleted
 * @param requiredBytes the free space that ordinary writes require
 * @param reserveBytes the part of that space in which only deletes and the work that reclaims their space may write
 */
public record DiskSpaceState(
        Level level, Files.Space space, long requiredBytes, long reserveBytes, SpaceClaims claims) {
    /** The state before the first check. */
    static final DiskSpaceState UNKNOWN =
            new DiskSpaceState(Level.AMPLE, new Files.Space(0, 0), 0, 0, SpaceClaims.NONE);

    /** Hysteresis: a full disk accepts ordinary writes again once a tenth more than the limit is free. */
    private static final int HYSTERESIS_DIVISOR = 10;

    /** No segment is deleted before all index groups have been flushed, which takes at least a page for each. */
    private static final long FLUSH_BYTES = 2 << 20;

    private static final double MIB = 1 << 20;

    /** The writes that are accepted. */
    public enum Level {
        /** All writes. */
        AMPLE,
        /** Above the watermark: only deletes, purges, repair and compaction. */
        RELIEF_ONLY,
        /** Only writes that free space at once. */
        NONE
    }

    /** Computes the state from the current free space and the previous state. */
    static DiskSpaceState of(
            LogSettings.DiskLimits limits, Files.Space measured, SpaceClaims claims, DiskSpaceState previous) {
        Files.Space space = new Files.Space(
                Math.min(measured.freeBytes(), Long.MAX_VALUE - claims.mergedBytes()) + claims.mergedBytes(),
                measured.totalBytes(),
                measured.outOfInodes());
        long limitBytes = limits.requiredBytes(space, claims);
        long thresholdBytes = previous.level == Level.AMPLE ? limitBytes : limitBytes + limitBytes / HYSTERESIS_DIVISOR;
        long reserveBytes = limits.reserveBytes(space.totalBytes());
        Level level = new DiskHeadroom(space, thresholdBytes).rejectsWrites() ? Level.RELIEF_ONLY : Level.AMPLE;
        boolean exhausted = space.outOfInodes() || space.freeBytes() < floorBytes(reserveBytes, 2);
        return new DiskSpaceState(exhausted ? Level.NONE : level, space, thresholdBytes, reserveBytes, claims);
    }

    /**
     * Whether a write is accepted. Each kind leaves space for the kinds after it, so that a node can never fill its disk
     * beyond recovery.
     */
    public boolean accepts(WriteKind kind, long bytes) {
        long floorBytes = switch (kind) {
            case ORDINARY -> Long.MAX_VALUE;
            case REPAIR -> repairFloorBytes();
            case RELIEF, LEASE -> floorBytes(reserveBytes, 2);
            case RECLAIM -> floorBytes(reserveBytes, 8);
            case COMPACTION -> compactionFloorBytes(reserveBytes);
        };
        return level == Level.AMPLE || (!space.outOfInodes() && space.freeBytes() - bytes >= floorBytes);
    }

    /** Whether an accepted write has to wait, because flushes and running merges have claimed its space. */
    boolean yieldsToIndex(WriteKind kind, long bytes) {
        return !accepts(kind, bytes + claims.unflushedBytes() + claims.mergingBytes());
    }

    /** Whether a merge of runs of this size can reserve its space, at the latest when the running ones have ended. */
    public boolean hasRoomToCopy(long bytes) {
        return space.totalBytes() == 0 || bytes <= space.bytesForNewFiles() - compactionFloorBytes(reserveBytes) / 2;
    }

    /** Whether the reserve is in use, or will be once the indexes are flushed. */
    public boolean needsReserve() {
        return space.freeBytes() - claims.unflushedBytes() < reserveBytes;
    }

    /** The space that deletes can use without taking the room for the largest merge. It can be negative. */
    public long slackBytes() {
        return space.totalBytes() == 0
                ? Long.MAX_VALUE
                : space.freeBytes() - claims.forMerges() - floorBytes(reserveBytes, 2);
    }

    /** The free space that no write may use. */
    public static long compactionFloorBytes(long reserveBytes) {
        return floorBytes(reserveBytes, 16);
    }

    private static long floorBytes(long reserveBytes, int divisor) {
        long flushBytes = Math.min(FLUSH_BYTES, reserveBytes / 2);
        return flushBytes + (reserveBytes - flushBytes) / divisor;
    }

    private long repairFloorBytes() {
        return (requiredBytes + reserveBytes) / 2;
    }

    /**
     * Whether a write would take space that compaction and index merges may need. The delete of a small value frees
     * nothing before both have run, so it gives way earlier.
     */
    public boolean yieldsToCompaction(WriteKind kind) {
        return space.freeBytes() < (kind == WriteKind.RELIEF ? repairFloorBytes() : reserveBytes);
    }

    /** Whether ordinary writes are rejected. */
    public boolean isFull() {
        return level != Level.AMPLE;
    }

    /** Whether the disk is full or {@linkplain DiskHeadroom#pausesIndexBuilds about to be}. */
    public boolean isNearlyFull() {
        return isFull() || new DiskHeadroom(space, requiredBytes).pausesIndexBuilds();
    }

    /** Describes the free and the required space, for messages. */
    public String text() {
        if (space.outOfInodes()) {
            return "it has no free inodes (see df -i), although " + formatSize(space.freeBytes()) + " are free";
        }
        return formatSize(space.freeBytes()) + " of " + formatSize(space.totalBytes())
                + " are free, but new values require " + formatSize(requiredBytes) + " (storage.highWatermark"
                + (claims.unflushedBytes() + claims.forMerges() > reserveBytes
                        ? ", and room for the index's merges)"
                        : ")")
                + (level == Level.NONE ? ", and deletes " + formatSize(floorBytes(reserveBytes, 2)) : "");
    }

    private static String formatSize(long bytes) {
        return bytes < 10 * 1024 * MIB
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / MIB).replace(".0 ", " ")
                : String.format(Locale.ROOT, "%.1f GiB", bytes / MIB / 1024).replace(".0 ", " ");
    }
}
