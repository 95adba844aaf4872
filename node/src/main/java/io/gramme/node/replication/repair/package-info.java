/**
 * Anti-entropy (Dynamo 2007 §4.7). Two owners of a partition compare their Merkle trees by root, branches and leaves,
 * then compare the keys of differing leaves, and merge the differing records in both directions.
 *
 * <p>Invariants: incoming records are merged and never overwrite. Only differences are sent. Comparison requests change
 * nothing on the responding side, so they may be repeated or lost. Only the partition's owners take part, and both must
 * use the same replica sets.
 *
 * <p>Thread rule: all work on a shard's partitions runs on that shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.repair;

import org.jspecify.annotations.NullMarked;
