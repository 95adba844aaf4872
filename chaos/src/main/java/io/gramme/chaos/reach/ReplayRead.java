package io.gramme.chaos.reach;

import io.gramme.node.base.runtime.Files.ReadFile;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.SegmentScan;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Wraps a segment read during recovery, to detect frames moved by compaction in the part that is replayed. */
final class ReplayRead implements ReadFile {
    private final ReadFile file;
    private final int segment;
    private final CoverageCounts coverage;
    private boolean inspected;

    ReplayRead(ReadFile file, int segment, CoverageCounts coverage) {
        this.file = file;
        this.segment = segment;
        this.coverage = coverage;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public int read(long position, ByteBuffer into) throws IOException {
        if (!inspected) {
            inspected = true;
            inspect(position);
        }
        return file.read(position, into);
    }

    private void inspect(long position) throws IOException {
        SegmentScan scan = new SegmentScan(file, segment, Math.toIntExact(position));
        Frame frame = scan.next();
        while (frame != null) {
            if (frame.type().isMoved()) {
                coverage.count(CoverageEvent.RELOCATION_REPLAYED);
                return;
            }
            frame = scan.next();
        }
    }

    /** Only a node that has finished its replay asks. A scan would now evict the pages that it is about to read. */
    @Override
    public boolean isCached(long position, int length) {
        inspected = true;
        return file.isCached(position, length);
    }

    @Override
    public boolean isReplaced() throws IOException {
        return file.isReplaced();
    }

    @Override
    public ByteBuffer load(long position, int length) throws IOException {
        return file.load(position, length);
    }

    @Override
    public ByteBuffer map(long position, long length) throws IOException {
        return file.map(position, length);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
