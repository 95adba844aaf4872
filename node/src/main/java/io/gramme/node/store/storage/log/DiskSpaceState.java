package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.Storage.WriteKind;
import java.util.Locale;

/**
 * The free disk space, and the kinds of write that it allows.
 *
 * @param space the result of the last check
 * @param requiredBytes the free space that ordinary writes require
 */
public record DiskSpaceState(Level level, Files.Space space, long requiredBytes) {
    /** The state before the first check. */
    static final DiskSpaceState UNKNOWN = new DiskSpaceState(Level.AMPLE, new Files.Space(0, 0), 0);

    /** Hysteresis: a full disk accepts ordinary writes again once a tenth more than the limit is free. */
    private static final int HYSTERESIS_DIVISOR = 10;

    private static final double MIB = 1 << 20;

    /** The writes that are accepted. */
    public enum Level {
        /** All writes. */
        AMPLE,
        /** Above the watermark: only deletes, purges, repair and compaction. */
        RELIEF_ONLY,
        /** No writes. */
        NONE
    }

    /** Computes the state from the current free space and the previous state. */
    static DiskSpaceState of(LogSettings.DiskLimits limits, Files.Space space, DiskSpaceState previous) {
        long limitBytes = limits.ordinaryFreeBytes(space.totalBytes());
        long thresholdBytes = previous.level == Level.AMPLE ? limitBytes : limitBytes + limitBytes / HYSTERESIS_DIVISOR;
        if (space.outOfInodes() || space.freeBytes() < limits.reserveBytes(space.totalBytes())) {
            return new DiskSpaceState(Level.NONE, space, thresholdBytes);
        }
        return new DiskSpaceState(
                space.freeBytes() < thresholdBytes ? Level.RELIEF_ONLY : Level.AMPLE, space, thresholdBytes);
    }

    /** Whether a write of this kind is accepted. */
    public boolean accepts(WriteKind kind) {
        return level == Level.AMPLE || (level == Level.RELIEF_ONLY && kind == WriteKind.RELIEF);
    }

    /** Whether ordinary writes are rejected. */
    public boolean isFull() {
        return level != Level.AMPLE;
    }

    /** Whether less than a hundredth of the disk is left for ordinary writes, or less if its headroom is capped. */
    public boolean isNearlyFull() {
        long marginBytes = Math.min(space.totalBytes() / 100, Math.max(requiredBytes, 1L << 30));
        return isFull() || space.freeBytes() - requiredBytes < marginBytes;
    }

    /** Describes the free and the required space, for messages. */
    public String text() {
        if (space.outOfInodes()) {
            return "it has no free inodes (see df -i), although " + formatSize(space.freeBytes()) + " are free";
        }
        return formatSize(space.freeBytes()) + " of " + formatSize(space.totalBytes())
                + " are free, but new values require " + formatSize(requiredBytes) + " (storage.highWatermark)";
    }

    private static String formatSize(long bytes) {
        return bytes < 10 * 1024 * MIB
                ? String.format(Locale.ROOT, "%.0f MiB", bytes / MIB)
                : String.format(Locale.ROOT, "%.0f GiB", bytes / MIB / 1024);
    }
}
