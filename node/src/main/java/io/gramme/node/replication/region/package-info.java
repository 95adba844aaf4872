/**
 * Delivers the writes that relays have missed to the other regions, measures the lag, and completes the addition and
 * removal of regions.
 *
 * <p>There are no hints between regions. A node only records which partitions are <em>due</em> to which region
 * ({@code Backlog}), so an outage of any length needs no disk space. A <em>push round</em> compares a partition with
 * one owner in that region, the gateway, and sends the records that it lacks ({@code PushRound}, {@code
 * PushRoundService}). The same rounds fill a new region and drain a leaving one ({@code TransitionRules}).
 *
 * <p>Invariants: a partition stays due until a round that began after it was marked has completed, or until its owners
 * have taken over the mark. A round completes only when a majority of the other region's owners hold everything that
 * this node held at its start. Records of a restored disk are not sent before they have been checked. No mark depends
 * on a clock.
 *
 * <p>Thread rule: {@code ShardRegions} and its parts are confined to their shard's event loop, and {@code NodeRegions}
 * and its parts to the control loop. A {@code RegionStatus} is immutable.
 */
@NullMarked
package io.gramme.node.replication.region;

import org.jspecify.annotations.NullMarked;
