/**
 * The state that a shard's operations share: its records, hints, access to peers and request timer. Thread rule:
 * confined to the shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.shard;

import org.jspecify.annotations.NullMarked;
