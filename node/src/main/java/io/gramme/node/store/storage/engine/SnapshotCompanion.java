package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;

/**
 * A small file in the data directory that a snapshot includes with the data. It is a {@code DurableCell}, so a copy has
 * either its old or its new content. A missing file is skipped.
 *
 * @param path the path in the data directory and in the snapshot
 * @param timing the point at which it is copied
 */
public record SnapshotCompanion(String path, Timing timing) {
    /** @param root the data directory or a snapshot directory; empty or ending in a slash */
    DurableCell cellIn(Files files, String root) {
        return new DurableCell(files, root + Files.parentOf(path), Files.nameOf(path));
    }

    /** The required age of the copy relative to the snapshot's data. */
    public enum Timing {
        /** No newer than the data, because the file describes the data's contents. */
        BEFORE,
        /** No older than the data, because the file restricts how the data may be used. */
        AFTER,
        /** Must not change while the data is captured; otherwise the snapshot is aborted. */
        THROUGHOUT
    }
}
