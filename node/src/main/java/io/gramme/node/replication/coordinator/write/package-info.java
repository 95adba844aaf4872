/**
 * Quorum writes: a pure decision core, the operation that drives it, and the forwarding of writes to a coordinator.
 * Thread rule: confined to the shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.write;

import org.jspecify.annotations.NullMarked;
