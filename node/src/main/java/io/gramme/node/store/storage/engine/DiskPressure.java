package io.gramme.node.store.storage.engine;

/** What the compactor's last survey found out about the disk. Written by the compactor, and read by all shards. */
final class DiskPressure {
    /** Whether a second copy of half of the log would not fit below the watermark. */
    volatile boolean tight;

    /** Whether compaction is about to free space. */
    volatile boolean reclaiming;
}
