package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;

/** Receives the log writer's events, on the writer's executor. */
public interface LogListener {
    /** A new segment was created and is readable. None of its frames commits before this call. */
    void onSegment(int segment, Files.ReadFile file);

    /** A segment was sealed at this offset and is durable. {@code framingBytes} of it belong to no record. */
    void onSealed(int segment, int endOffset, int framingBytes);

    /** Another program has cut off the end of the active segment, which now has a gap. */
    void onShortened(int segment);

    /**
     * The log is fsynced up to this position. Called only with {@link SyncMode#INTERVAL}; other modes fsync commits.
     */
    void onForced(long position);

    /** The free space crossed a limit. Also called after every check while the disk is nearly full. */
    void onDiskSpace(DiskSpaceState diskSpace);
}
