/**
 * The coordinator's requests to other regions: the relay of each write, and reads that need more than the local region.
 *
 * <p>Invariants: without faults, a write crosses once to each other region. Every relay is reported to the
 * {@link io.gramme.node.replication.coordinator.relay.RelayLog} as answered or missed. A request waits for another
 * region only if it asks for one, or if its session is ahead of the local region.
 *
 * <p>Thread rule: confined to the shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.relay;

import org.jspecify.annotations.NullMarked;
