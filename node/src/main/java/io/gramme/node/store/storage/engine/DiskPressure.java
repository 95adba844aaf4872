package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.Storage.WriteKind;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the compactor's last survey found out about the disk. Written by the compactor, and read by all shards. */
final class DiskPressure {
    /** Whether a second copy of half of the log would not fit below the watermark. */
    volatile boolean tight;

    /** Whether compaction is about to free space. */
    volatile boolean reclaiming;

    /** The bytes on disk for each logical byte of the sealed segments. */
    volatile double diskShare = 1;

    /** Whether the log may hold the values of a dropped bucket. */
    volatile boolean hasDroppedBuckets;

    /** The paths of the segments that snapshots link to. It is kept current only while the disk is full. */
    volatile Set<String> linkedSegments = Set.of();

    /** The failure after which packing pauses, or {@code null}. */
    volatile @Nullable String packingFailure;

    /** Whether unpacked segments are about to take the disk beyond its watermark. */
    volatile boolean packingBehind;

    /** Repair normally ignores the {@link WriteAllowance}, but it would fill the disk with data that packing shrinks. */
    boolean needsAllowance(WriteKind kind) {
        return kind == WriteKind.ORDINARY || (kind == WriteKind.REPAIR && packingBehind);
    }

    /** A record that replaces a value of twice its size frees nothing if that value was packed to less than half. */
    WriteKind kindOnDisk(WriteKind kind, int payloadBytes) {
        return kind == WriteKind.RECLAIM && payloadBytes > 0 && diskShare < 0.5 ? WriteKind.RELIEF : kind;
    }
}
