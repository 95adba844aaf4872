package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The file that exists only between a clean stop and the next start. Its methods block on disk I/O. */
final class CleanMarker {
    private static final String NAME = "CLEAN";

    private CleanMarker() {}

    static void write(Files files, long logEnd) throws IOException {
        new DurableCell(files, "", NAME)
                .write(ByteBuffer.allocate(Long.BYTES).putLong(logEnd).array());
    }

    /** Returns whether the last process stopped cleanly, and deletes the marker. */
    static boolean consume(Files files) throws IOException {
        if (!files.exists(NAME)) {
            return false;
        }
        boolean clean;
        try {
            clean = new DurableCell(files, "", NAME).read().isPresent();
        } catch (DurableCell.DamagedCell e) {
            clean = false;
        }
        files.delete(NAME);
        files.forceDirectory("");
        return clean;
    }
}
