/**
 * Creates snapshots of a node's disk, and merges the parts of a cluster snapshot for export.
 *
 * <p>Invariant: a part that is not marked complete cannot be restored.
 *
 * <p>Thread rule: {@code Snapshots} is confined to the control loop and does its I/O in the background.
 * {@code SnapshotMerger} blocks and is used outside a running node.
 */
@NullMarked
package io.gramme.node.replication.snapshot;

import org.jspecify.annotations.NullMarked;
