/**
 * Moves data after a ring change: partitions are copied to their new owners, verified, switched, and cleaned up on the
 * former owners.
 *
 * <p>Invariants: a partition switches only once its new owners have everything that every live owner had. A former
 * owner's retired data is not merged when the partition moves back to it; it is reinstated, after a check for purged
 * records, only if a ring makes the node a current owner directly.
 *
 * <p>{@code Rebalancer} assembles the node's components. On each shard's event loop, {@code PartitionOwnerships} tracks
 * the node's role per partition, and {@code ShardRebalancer} runs the copying on new owners ({@code PartitionTransfer})
 * and the handoff and cleanup on former owners ({@code FormerOwnerCleanup}). On the control loop, {@code MemberPoll}
 * polls the members' progress, and {@code SwitchProposer} proposes the next ring version when {@code SwitchRules}
 * allows it.
 */
@NullMarked
package io.gramme.node.replication.rebalance;

import org.jspecify.annotations.NullMarked;
