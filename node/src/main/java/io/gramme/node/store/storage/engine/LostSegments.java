package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.log.SegmentScan;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the segments that were deleted or shortened while the node was stopped, and that a replay does not read because
 * the index covers them. Blocks the opening thread.
 *
 * <p>The counts of live bytes can be too high, and a segment can lack its seal after a crash, so they only raise a
 * suspicion. A scan of the index then shows whether a record is lost.
 */
final class LostSegments {
    private final SegmentCatalog catalog;
    private final Set<Integer> suspects = new TreeSet<>();
    private final EngineEvents events;

    private LostSegments(SegmentCatalog catalog, EngineEvents events) {
        this.events = events;
        this.catalog = catalog;
    }

    /** @param truncations the end of each segment that a crash has left without a seal */
    static void report(
            List<GroupStore> groups, SegmentCatalog catalog, Map<Integer, Integer> truncations, EngineEvents events)
            throws IOException {
        LostSegments search = new LostSegments(catalog, events);
        for (SegmentCatalog.Segment segment : catalog.all()) {
            Integer end = truncations.get(segment.number);
            boolean isComplete =
                    end == null ? SegmentScan.endsWithSeal(segment.file, segment.number) : segment.file.size() >= end;
            if (!isComplete && !segment.damaged) {
                search.suspects.add(segment.number);
            }
        }
        groups.forEach(group -> group.liveBytes().forEach((segment, bytes) -> {
            if (bytes > 0 && !catalog.exists(segment)) {
                search.suspects.add(segment);
            }
        }));
        groups.forEach(search::scan);
    }

    private void scan(GroupStore group) {
        if (suspects.stream().noneMatch(segment -> group.liveBytes().of(segment) > 0)) {
            return;
        }
        try (IndexCursor cursor = group.index()
                .scan(
                        IndexKey.partitionBound(KeySpace.LIVE, 0),
                        IndexKey.partitionBound(KeySpace.LIVE, Partitions.MAX))) {
            while (cursor.next() == IndexCursor.Step.ENTRY) {
                if (suspects.contains(cursor.entry().segment())) {
                    check(cursor.entry());
                }
            }
        }
    }

    private void check(IndexEntry entry) {
        int number = entry.segment();
        if (!catalog.exists(number)) {
            events.onSegmentLost(number, "is missing");
            suspects.remove(number);
        } else if (!isReadable(catalog.get(number).file, (long) entry.offset() + entry.length() - 1)) {
            catalog.get(number).damaged = true;
            events.onSegmentLost(number, "has been shortened");
            suspects.remove(number);
        }
    }

    private static boolean isReadable(Files.ReadFile file, long position) {
        try {
            return file.load(position, 1).hasRemaining();
        } catch (IOException e) {
            return false;
        }
    }
}
