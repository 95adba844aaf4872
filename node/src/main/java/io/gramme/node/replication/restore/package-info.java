/**
 * Decides which data a node may serve after its disk was restored from a backup or damaged.
 *
 * <p>A backup may contain records that the other owners have since deleted and purged without a trace. A restored disk
 * therefore regains trust one partition at a time:
 *
 * <ol>
 *   <li>{@code NodeTrust} learns of the restore and notifies each shard's {@code ShardTrust}, the entry point for all
 *       other packages. {@code PartitionTrust} holds the state, which survives a restart.
 *   <li>An untrusted partition does not count in reads or take part in repair, and its hints are not delivered. It
 *       accepts a write only if that cannot mix new versions with unchecked ones.
 *   <li>{@code RestoredDiskCheck} processes the partition. Records hashed with another cluster's key are rehashed
 *       ({@code Rehash}), and {@code PurgedRecordCheck} queries the other owners about every record. Records that they
 *       may have purged are moved from the store to quarantine ({@code QuarantineFiles}).
 *   <li>Anti-entropy may now compare the partition. It is trusted after one complete exchange with each other owner,
 *       followed by a copy of that owner's purge ledger ({@code LedgerCopier}).
 * </ol>
 *
 * <p>With several regions, the check needs a trusted owner ({@code Witnesses}). If the local region has none, it
 * queries the other regions, and the last step waits until they have pushed the partition here ({@code RegionRestore}).
 *
 * <p>A replay that skips damage may lose removals, so all steps follow it. After damage that leaves the index intact,
 * only the last step applies: readable records are served, but a not-found does not count until the
 * exchanges are complete. The retired records of a former owner that becomes an owner again go through the same check
 * ({@code ShardTrust.checkRetired}).
 *
 * <p>Thread rule: a shard's state is confined to its event loop; {@code NodeTrust} and {@code UnjoinedDataDetector} are
 * confined to the control loop.
 */
@NullMarked
package io.gramme.node.replication.restore;

import org.jspecify.annotations.NullMarked;
