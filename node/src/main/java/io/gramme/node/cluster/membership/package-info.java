/**
 * Cluster membership and liveness: drives the gossip core and publishes immutable snapshots to every shard.
 *
 * <p>Invariant: liveness orders candidates and counts missing replicas; it never changes the owners of a partition.
 *
 * <p>Thread rule: the service is confined to the control loop (shard 0); a
 * {@link io.gramme.node.cluster.membership.ClusterView} may be read on any thread.
 */
@NullMarked
package io.gramme.node.cluster.membership;

import org.jspecify.annotations.NullMarked;
