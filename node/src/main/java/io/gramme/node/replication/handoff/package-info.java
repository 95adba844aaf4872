/**
 * Hinted handoff (Dynamo 2007 §4.6): stores records for unreachable owners and delivers them later. Hints are stored in
 * {@code Space.HINT} and share the log and its fsync with the data (decision record 0004).
 *
 * <p>Invariants: delivery merges a hint and never creates a dot or an actor marker. An owner is removed from a hint
 * only after it has acknowledged exactly that record, as durably as for a client write. A hint is deleted when no owner
 * remains; a hint that changed after it was sent is kept.
 *
 * <p>Thread rule: all work on a shard's partitions runs on that shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.handoff;

import org.jspecify.annotations.NullMarked;
