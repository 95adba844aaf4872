/**
 * The replica's side of requests: merges incoming records into owned copies or hints, and returns the stored ones.
 * Thread rule: confined to the shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.replica;

import org.jspecify.annotations.NullMarked;
