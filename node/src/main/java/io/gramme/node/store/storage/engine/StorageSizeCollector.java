package io.gramme.node.store.storage.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.StorageMetrics.Kind;
import io.gramme.node.store.storage.TermIndex;
import io.gramme.node.store.storage.log.LogPosition;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Measures the store's size for the metrics. Each shard counts on its own loop, and the background executor adds the
 * results. It costs one pass over the segment counts of the 16 groups and the roots of all Merkle trees.
 */
final class StorageSizeCollector {
    private final EngineContext context;
    private final StorageMetrics metrics;
    private final Set<Long> unbuiltIndexes = new HashSet<>();
    private int pendingReplies;
    private long liveBytes;
    private long indexBytes;
    private long keys;
    private long unfilledPartitions;
    private long end;

    private StorageSizeCollector(EngineContext context, int shards) {
        this.context = context;
        this.metrics = context.backgroundMetrics();
        this.pendingReplies = shards;
    }

    /** Callable from any thread. */
    static void start(EngineContext context, List<ShardStorage> shards) {
        StorageSizeCollector collector = new StorageSizeCollector(context, shards.size());
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardStorage storage = shards.get(shard);
            context.ports().shardLoops().get(shard).execute(() -> collector.measure(storage));
        }
    }

    /** Runs on the shard's loop. */
    private void measure(ShardStorage storage) {
        long[] sizes = new long[4];
        Set<Long> unbuilt = new HashSet<>();
        for (GroupStore group : storage.ownedGroups()) {
            group.liveBytes().forEach((segment, bytes) -> sizes[0] += bytes);
            sizes[1] += group.index().runBytes();
            for (TermIndex index : group.terms().all()) {
                if (index.state() != TermIndex.State.READY && index.state() != TermIndex.State.DROPPING) {
                    unbuilt.add(index.spec().id());
                }
            }
            for (int partition = group.number;
                    partition < storage.partitions().count();
                    partition += IndexGroups.COUNT) {
                var tree = group.trees().tree(partition);
                sizes[2] += tree == null ? 0 : tree.keyCount();
                sizes[3] += group.names().isComplete() ? 0 : 1;
            }
        }
        long committedEnd = storage.log().committedEnd();
        context.background().execute(() -> onMeasured(sizes, unbuilt, committedEnd));
    }

    private void onMeasured(long[] sizes, Set<Long> unbuilt, long committedEnd) {
        unbuiltIndexes.addAll(unbuilt);
        liveBytes += sizes[0];
        indexBytes += sizes[1];
        keys += sizes[2];
        unfilledPartitions += sizes[3];
        end = Math.max(end, committedEnd);
        if (--pendingReplies == 0 && !context.isHalted()) {
            report();
        }
    }

    private void report() {
        long logBytes = LogPosition.offset(end);
        for (SegmentCatalog.Segment segment : context.segments().all()) {
            logBytes += segment.number == LogPosition.segment(end) ? 0 : segment.bytes;
        }
        metrics.diskUsage(Kind.LOG_LIVE, liveBytes);
        metrics.diskUsage(Kind.LOG_DEAD, Math.max(0, logBytes - liveBytes));
        metrics.diskUsage(Kind.INDEX, indexBytes);
        metrics.keys(keys);
        metrics.nameIndexPending(unfilledPartitions);
        metrics.indexesBuilding(unbuiltIndexes.size());
        try {
            metrics.diskUsage(Kind.FREE, context.ports().files().space().freeBytes());
        } catch (IOException e) {
            context.stopNode("the free disk space could not be determined", e);
        }
    }
}
