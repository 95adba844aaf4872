package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.SegmentScan;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.util.ArrayList;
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
    private final List<LogDamage> lost = new ArrayList<>();

    private LostSegments(SegmentCatalog catalog) {
        this.catalog = catalog;
    }

    /** @param truncations the end of each segment that a crash has left without a seal */
    static List<LogDamage> find(List<GroupStore> groups, SegmentCatalog catalog, Map<Integer, Integer> truncations)
            throws IOException {
        LostSegments search = new LostSegments(catalog);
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
        return search.lost;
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
            lost.add(new LogDamage(number, 0, 0, "the segment is missing"));
            suspects.remove(number);
        } else if (!isReadable(catalog.get(number).file, (long) entry.offset() + entry.length() - 1)) {
            catalog.get(number).damaged = true;
            lost.add(new LogDamage(number, entry.offset(), entry.offset() + entry.length(), "its end is missing"));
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
