package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.PackedSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The log's segments and their compaction state. Confined to the opening thread during recovery, and to the background
 * executor afterwards.
 */
final class SegmentCatalog {
    /** An existing segment. */
    static final class Segment {
        final int number;
        /** Replaced when the segment is packed. The old file is then closed, so a scan of it must start again. */
        Files.ReadFile file;
        /** The segment's logical length once it is sealed; 0 while it is active. */
        int bytes;
        /** The part of its length that a rewrite would need again; 0 if an earlier process wrote it. */
        int framingBytes;

        /** Whether part of the segment or of its index is unreadable. It is then kept until it has no live frames. */
        boolean damaged;
        /** Whether another program has deleted or replaced its file, whose records are lost unless they are relocated. */
        boolean fileDeleted;
        /** The length of its file at the {@link SegmentWatch}'s last check. */
        long observedBytes;
        /** Whether its removals were released, which happens once it is the oldest segment. */
        boolean removalsReleased;
        /** The segment can be deleted once the manifest has reached this position; 0 while it is still needed. */
        long deletableAfterPosition;
        /** The live bytes when its relocation began, which its deletion does not free. */
        long movedBytes;
        /** Whether it is being relocated or packed, which exclude each other. */
        boolean busy;

        /** The {@link Packer}'s ticks since it was sealed or the engine was opened. */
        int ageTicks;
        /** The room that packing it needs; 0 before the first attempt. */
        long packedBytesEstimate;

        boolean incompressible;
        int packingFailures;

        private Segment(int number, Files.ReadFile file) {
            this.number = number;
            this.file = file;
        }

        boolean isSealed() {
            return bytes > 0;
        }

        boolean isPacked() {
            return file instanceof PackedSegment;
        }

        /** The length of its file once it is sealed; 0 while it is active. */
        long diskBytes() {
            return file instanceof PackedSegment packed ? packed.diskBytes() : bytes;
        }
    }

    private final TreeMap<Integer, Segment> segments = new TreeMap<>();
    private final Set<Integer> deletedFiles = new TreeSet<>();
    private volatile boolean hasDeletedFiles;

    void onOpened(int number, Files.ReadFile file) {
        segments.put(number, new Segment(number, file));
    }

    void onSealed(int number, int bytes) {
        get(number).bytes = bytes;
    }

    Segment get(int number) {
        return Invariants.checkNotNull(segments.get(number), "segment is not in the catalog");
    }

    boolean exists(int number) {
        return segments.containsKey(number);
    }

    /** The segment with this number, or else the next one; {@code null} if there is none. */
    @Nullable
    Segment atOrAfter(int number) {
        Map.Entry<Integer, Segment> entry = segments.ceilingEntry(number);
        return entry == null ? null : entry.getValue();
    }

    void remove(int number) {
        segments.remove(number);
        endRescue(number);
    }

    void onFileDeleted(Segment segment) {
        segment.fileDeleted = true;
        deletedFiles.add(segment.number);
        hasDeletedFiles = true;
    }

    /** Whether the segment's file is deleted, and may still have readable records that exist in no other. */
    boolean needsRescue(Segment segment) {
        return deletedFiles.contains(segment.number);
    }

    /** The segment's readable records have been copied. A damaged segment stays in the catalog even then. */
    void endRescue(int number) {
        deletedFiles.remove(number);
        hasDeletedFiles = !deletedFiles.isEmpty();
    }

    /** Callable from any thread. */
    boolean hasDeletedFiles() {
        return hasDeletedFiles;
    }

    /** Number of the oldest segment. */
    int oldest() {
        return segments.isEmpty() ? 0 : segments.firstKey();
    }

    /** The sealed segments that lie entirely before a position, oldest first. */
    List<Segment> sealedBefore(long position) {
        List<Segment> sealed = new ArrayList<>();
        for (Segment segment : segments.headMap(LogPosition.segment(position)).values()) {
            if (segment.isSealed()) {
                sealed.add(segment);
            }
        }
        return sealed;
    }

    /** All segments, oldest first. */
    List<Segment> all() {
        return List.copyOf(segments.values());
    }

    /** The segments that can be deleted once every group has been flushed up to this position. */
    List<Segment> deletable(long position) {
        List<Segment> deletable = new ArrayList<>();
        for (Map.Entry<Integer, Segment> entry : segments.entrySet()) {
            long required = entry.getValue().deletableAfterPosition;
            if (required > 0 && required <= position) {
                deletable.add(entry.getValue());
            }
        }
        return deletable;
    }
}
