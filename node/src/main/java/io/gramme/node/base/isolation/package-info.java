/**
 * Failure isolation. All owners of a key hold the same record, so a defect that depends on data must fail the work on
 * that key and not the node (decision 75).
 *
 * <p>Invariant: work that has failed never counts as done, and its key never reads as absent.
 *
 * <p>Thread rule: each shard has one {@link io.gramme.node.base.isolation.ShardGuard}, confined to its event loop.
 */
@NullMarked
package io.gramme.node.base.isolation;

import org.jspecify.annotations.NullMarked;
