/**
 * Quorum reads: a pure decision core, and the operation that turns its effects into messages and local lookups. Thread
 * rule: confined to the shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.read;

import org.jspecify.annotations.NullMarked;
