/**
 * A node's durable store: the {@code Storage} port, the record layer above it, and the index structures. The value log
 * is in {@code storage.log}, the files of sorted runs in {@code storage.mapdb}, and the engine that combines them in
 * {@code storage.engine}.
 *
 * <p>Invariants: a write is reported as durable only after its fsync. A storage error is never reported as not-found.
 * Nothing on disk is modified in place.
 *
 * <p>Thread rule: calls for a key are made on the event loop of the shard that owns its index group, and callbacks run
 * on that loop.
 */
@NullMarked
package io.gramme.node.store.storage;

import org.jspecify.annotations.NullMarked;
