/**
 * The value log: append-only segments of checksummed frames, with one writer for all shards.
 *
 * <p>Invariants: a commit is acknowledged only after its fsync, except with {@code sync: interval}. A segment is
 * fsynced and sealed before the next is created. A torn tail is accepted only at the end of the last segment. Segments
 * are never modified in place.
 *
 * <p>Thread rule: {@code ShardLog} is confined to its shard's event loop and {@code LogWriter} to the writer's
 * executor. They communicate only through {@code SerialExecutor.execute}.
 */
@NullMarked
package io.gramme.node.store.storage.log;

import org.jspecify.annotations.NullMarked;
