/**
 * Permanently removes tombstones and expired versions from all owners, and trims long version vectors. The pure cores
 * are {@code PurgeRules}, {@code PurgeRound} and {@code LeftoversPoll}.
 *
 * <p>Invariants: a record is removed only after every owner has confirmed that it has fsynced exactly this version, and
 * every ring member has then confirmed that it has no data of the partition that the owners may lack. An unresponsive
 * node blocks the purge. Each owner adds the record to its purge ledger before removing it, and the entry takes part in
 * every merge until all members have confirmed again. No decision depends on a clock alone.
 *
 * <p>"Every owner" means the owners of all regions ({@code PurgeScope}), so a region that is cut off stops all purges.
 *
 * <p>Thread rule: all work on a shard's partitions runs on that shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.purge;

import org.jspecify.annotations.NullMarked;
