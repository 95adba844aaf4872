package io.gramme.chaos.reach;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Wraps a disk to count coverage events in the storage engine's file operations. */
final class CoverageFiles implements Files {
    private static final String LOG_PREFIX = "log/";
    private static final String INDEX_PREFIX = "index/";

    private final Files disk;
    private final CoverageCounts coverage;
    private final Set<String> packedSegments = new HashSet<>();
    private boolean starting = true;

    CoverageFiles(Files disk, CoverageCounts coverage) {
        this.disk = disk;
        this.coverage = coverage;
    }

    @Override
    public AppendFile create(String path) throws IOException {
        starting &= !path.startsWith(LOG_PREFIX);
        return disk.create(path);
    }

    @Override
    public ReadFile open(String path) throws IOException {
        ReadFile file = disk.open(path);
        List<Integer> segment = starting && path.startsWith(LOG_PREFIX)
                ? SegmentFile.segments(List.of(path.substring(LOG_PREFIX.length())))
                : List.of();
        boolean mayHaveMovedFrames = !segment.isEmpty()
                && coverage.countOf(CoverageEvent.SEGMENT_DELETED) > 0
                && coverage.countOf(CoverageEvent.RELOCATION_REPLAYED) == 0;
        return mayHaveMovedFrames ? new ReplayRead(file, segment.get(0), coverage) : file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
        if (to.startsWith(INDEX_PREFIX) && isSortedRun(to)) {
            coverage.count(CoverageEvent.SORTED_RUN_BUILT);
        } else if (isSegment(to)) {
            packedSegments.add(to);
            coverage.count(CoverageEvent.SEGMENT_PACKED);
        }
    }

    private static boolean isSegment(String path) {
        return path.endsWith(".seg");
    }

    private static boolean isSortedRun(String path) {
        return path.endsWith(".run");
    }

    @Override
    public void link(String existing, String link) throws IOException {
        disk.link(existing, link);
    }

    @Override
    public void delete(String path) throws IOException {
        disk.delete(path);
        if (packedSegments.remove(path)) {
            coverage.count(CoverageEvent.PACKED_SEGMENT_DELETED);
        }
        if (isSegment(path)) {
            coverage.count(CoverageEvent.SEGMENT_DELETED);
        } else if (path.startsWith(INDEX_PREFIX) && isSortedRun(path)) {
            coverage.count(CoverageEvent.SORTED_RUNS_MERGED);
        }
    }

    @Override
    public void rewrite(String path, long from, long to) throws IOException {
        disk.rewrite(path, from, to);
    }

    @Override
    public void truncate(String path, long length) throws IOException {
        boolean shorter = disk.size(path) > length;
        disk.truncate(path, length);
        if (path.startsWith(LOG_PREFIX) && shorter) {
            coverage.count(CoverageEvent.TORN_TAIL_CUT);
        }
    }

    @Override
    public boolean exists(String path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public long size(String path) throws IOException {
        return disk.size(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        disk.forceDirectory(directory);
    }

    @Override
    public AutoCloseable lock(String path) throws IOException {
        return disk.lock(path);
    }

    @Override
    public Space space() throws IOException {
        return disk.space();
    }

    @Override
    public boolean hasSmallCache() {
        return disk.hasSmallCache();
    }
}
