package io.gramme.node.app;

import static io.gramme.node.store.storage.engine.SnapshotCompanion.Timing.AFTER;
import static io.gramme.node.store.storage.engine.SnapshotCompanion.Timing.BEFORE;
import static io.gramme.node.store.storage.engine.SnapshotCompanion.Timing.THROUGHOUT;

import io.gramme.node.store.storage.engine.SnapshotCompanion;
import java.util.List;

/**
 * The metadata files that a snapshot includes, so that a restored node regains its identity. Promises about ring
 * versions are left out: a restore loses the later ones, so none can be relied on.
 */
final class SnapshotCells {
    /** The ring must not change during a snapshot, or a moving partition could be missing from every part. */
    static final SnapshotCompanion RING = cell(NodeDisk.Cell.RING, THROUGHOUT);

    static final List<SnapshotCompanion> ALL = List.of(
            RING,
            cell(NodeDisk.Cell.KEYS, BEFORE),
            // A transfer's cursor asserts which keys are present.
            cell(NodeDisk.Cell.PARTITION_OWNERSHIP, BEFORE),
            // Copied afterwards, so that all dots in the data belong to this generation or an older one.
            cell(NodeDisk.Cell.IDENTITY, AFTER),
            cell(NodeDisk.Cell.PURGE_HORIZONS, AFTER),
            cell(NodeDisk.Cell.UNTRUSTED_PARTITIONS, AFTER),
            cell(NodeDisk.Cell.BUCKETS, AFTER),
            cell(NodeDisk.Cell.INDEXES, AFTER),
            // A restored cluster must still require authentication.
            cell(NodeDisk.Cell.TOKENS, AFTER),
            // A restored cluster must still report that its backup has stalled.
            cell(NodeDisk.Cell.BACKUP, AFTER),
            cell(NodeDisk.Cell.PEERS, AFTER));

    private SnapshotCells() {}

    private static SnapshotCompanion cell(NodeDisk.Cell cell, SnapshotCompanion.Timing timing) {
        return new SnapshotCompanion(NodeDisk.META + "/" + cell.file(), timing);
    }
}
