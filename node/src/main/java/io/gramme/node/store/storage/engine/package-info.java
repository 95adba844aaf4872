/**
 * The storage engine. It implements the {@code Storage} port with a value log and sixteen index groups, and handles
 * recovery, flushes, compaction and snapshots.
 *
 * <p>Invariants: index entries point only to committed frames. The manifest lists only durable files. A segment is
 * deleted only when no recovery from the manifest can need it.
 *
 * <p>Thread rule: a group is confined to its shard's event loop. Background work receives immutable inputs, runs in
 * short steps on the background executor, and installs its results on the loop.
 */
@NullMarked
package io.gramme.node.store.storage.engine;

import org.jspecify.annotations.NullMarked;
