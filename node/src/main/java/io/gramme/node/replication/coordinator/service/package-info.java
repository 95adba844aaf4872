/**
 * The coordinator's entry points: one coordinator per shard, and routing to the shard that owns a key. Thread rule:
 * each instance is confined to its shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.service;

import org.jspecify.annotations.NullMarked;
