package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;

/**
 * Notices that another program has deleted, replaced or shortened a segment while the node runs. A deleted file stays readable
 * while it is open, so compaction can still copy its records to a new segment. Confined to the background executor.
 */
final class SegmentWatch {
    private SegmentWatch() {}

    /** Returns whether it has found a new fault. The active segment must then be sealed, and compaction requested. */
    static boolean check(EngineContext context) {
        boolean found = false;
        for (SegmentCatalog.Segment segment : context.segments().all()) {
            try {
                found |= !context.isHalted() && !segment.fileDeleted && check(context, segment);
            } catch (IOException e) {
                // The next check tries again, and reads report a failing disk themselves.
            }
        }
        return found;
    }

    private static boolean check(EngineContext context, SegmentCatalog.Segment segment) throws IOException {
        Files files = context.ports().files();
        String path = SegmentFile.path(segment.number);
        if (!files.exists(path) || segment.file.isReplaced()) {
            context.segments().onFileDeleted(segment);
            context.ports().events().onSegmentDeleted(segment.number);
            return true;
        }
        long expectedBytes = segment.isSealed() ? segment.diskBytes() : segment.observedBytes;
        segment.observedBytes = files.size(path);
        // The catalog counts one byte for an empty segment.
        return Math.max(1, segment.observedBytes) < expectedBytes && reportShortened(context, segment);
    }

    /** Returns whether the fault is new. */
    static boolean reportShortened(EngineContext context, SegmentCatalog.Segment segment) {
        if (segment.damaged) {
            return false;
        }
        segment.damaged = true;
        context.ports().events().onSegmentLost(segment.number, "has been shortened");
        return true;
    }
}
