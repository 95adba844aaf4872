package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** The file that exists only between a clean stop and the next start. Its methods block on disk I/O. */
final class CleanMarker {
    private static final String NAME = "CLEAN";

    private CleanMarker() {}

    static void write(Files files, long logEnd) throws IOException {
        new DurableCell(files, "", NAME)
                .write(ByteBuffer.allocate(Long.BYTES).putLong(logEnd).array());
    }

    /** Returns the end of the log if the last process stopped cleanly, and deletes the marker. */
    static OptionalLong consume(Files files) throws IOException {
        if (!files.exists(NAME)) {
            return OptionalLong.empty();
        }
        OptionalLong logEnd;
        try {
            logEnd = new DurableCell(files, "", NAME)
                    .read().stream()
                            .mapToLong(payload -> ByteBuffer.wrap(payload).getLong())
                            .findFirst();
        } catch (DurableCell.DamagedCell e) {
            logEnd = OptionalLong.empty();
        }
        files.delete(NAME);
        files.forceDirectory("");
        return logEnd;
    }
}
