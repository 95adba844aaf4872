/**
 * Frees the bytes of expired values long before their records are purged. Each replica empties its own copies, without
 * messages. The pure cores are {@code SteadyTime} and {@code ExpiryForecast}.
 *
 * <p>Invariants: a value is emptied only if it has expired on every known clock and its TTL has elapsed on this node's
 * monotonic clock. Emptying changes neither dots nor the version hash, so replicas remain equal for repair and purges.
 *
 * <p>{@code ExpiryEvents} stores newly expired records again in the buckets that ask for it, so that change feeds find
 * a frame of them. Its pure core is {@code ExpiryWindow}.
 *
 * <p>{@code EarlyPurge} finds the expired keys of buckets that are short of quota, and empties them or has them purged.
 *
 * <p>Thread rule: all work on a shard's partitions runs on that shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.expiry;

import org.jspecify.annotations.NullMarked;
