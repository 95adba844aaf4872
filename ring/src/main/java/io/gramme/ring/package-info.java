/**
 * The consistent-hash ring: the owners of each partition in each ring version, and the voters for the next version.
 *
 * <p>{@link io.gramme.ring.Ring} is the central value, and {@link io.gramme.ring.Key} provides the hash that places a
 * key. Planning is in {@code ring.plan}, the transitions between versions are in {@code ring.change}, and the wire
 * format is in {@code ring.codec}. The module depends only on the JDK and {@code common.bytes}.
 *
 * <p>Invariants: a replica set has at most N owners, all distinct; a node index is never reused; a replica set changes
 * only in a newly decided ring version. Replica sets come from an explicit table, not from walking the ring (Dynamo
 * 2007 §6.2, strategy 3), so a partition's placement is independent of its neighbours.
 *
 * <p>Every type is an immutable value that threads may share.
 */
@NullMarked
package io.gramme.ring;

import org.jspecify.annotations.NullMarked;
