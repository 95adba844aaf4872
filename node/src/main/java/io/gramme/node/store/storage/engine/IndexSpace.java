package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.log.SpaceClaims;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The index's reservations of disk space. An entry claims the space for its flush as soon as it is in
 * memory, and a merge reserves the space for its result before it starts. Thread-safe.
 */
final class IndexSpace {
    private final long[] unflushedBytes = new long[IndexGroups.COUNT];
    private final long[] runBytes = new long[IndexGroups.COUNT];
    private final Map<RunBuild, Long> writtenBytesByMerge = new HashMap<>();
    private final Map<Integer, Map<String, Long>> linkedFilesByGroup = new HashMap<>();

    synchronized void onResized(int group, long unflushed, long inRuns) {
        unflushedBytes[group] = unflushed;
        runBytes[group] = inRuns;
    }

    synchronized void onLinked(int group, Map<String, Long> bytesByFile) {
        linkedFilesByGroup.put(group, bytesByFile);
    }

    /** The bytes of a group's runs that their deletion would not free, because a snapshot links to them. */
    synchronized long linkedBytes(int group, List<String> runs) {
        return linkedFilesByGroup.getOrDefault(group, Map.of()).entrySet().stream()
                .filter(file -> runs.stream().anyMatch(run -> file.getKey().startsWith(run + ".")))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /**
     * Reserves a merge's space until {@link #release}. A merge may take all the room that is left, because it returns
     * at least as much unless a snapshot keeps its inputs. Concurrent merges are limited, so that they do not fill a disk for the sake of speed.
     *
     * @param roomBytes the free space that is not reserved yet
     */
    synchronized boolean tryReserve(RunBuild merge, long roomBytes) {
        SpaceClaims claims = claims();
        long concurrentBytes = claims.largestMergeBytes() + roomBytes / 8;
        boolean fits = merge.maxBytes() <= roomBytes
                && (writtenBytesByMerge.isEmpty() || claims.mergingBytes() + merge.maxBytes() <= concurrentBytes);
        if (fits) {
            writtenBytesByMerge.put(merge, 0L);
        }
        return fits;
    }

    synchronized void onWritten(RunBuild merge, long bytes) {
        writtenBytesByMerge.replace(merge, Math.min(bytes, merge.maxBytes()));
    }

    synchronized void release(RunBuild merge) {
        writtenBytesByMerge.remove(merge);
    }

    synchronized SpaceClaims claims() {
        return new SpaceClaims(
                Arrays.stream(unflushedBytes).sum(),
                writtenBytesByMerge.keySet().stream()
                        .mapToLong(RunBuild::maxBytes)
                        .sum(),
                writtenBytesByMerge.values().stream().mapToLong(Long::longValue).sum(),
                Arrays.stream(runBytes).max().orElse(0));
    }
}
