package io.gramme.node.store.storage.engine;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.StorageMetrics.Kind;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.TermIndex;
import io.gramme.node.store.storage.log.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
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
    private final Runnable onReported;
    private final Set<Long> unbuiltIndexes = new HashSet<>();
    private final List<LiveBytes> liveBytesOfGroups = new ArrayList<>();
    private int pendingReplies;
    private long indexBytes;
    private long keys;
    private long unfilledPartitions;
    private long end;

    private StorageSizeCollector(EngineContext context, int shards, Runnable onReported) {
        this.context = context;
        this.onReported = onReported;
        this.metrics = context.backgroundMetrics();
        this.pendingReplies = shards;
    }

    /** Callable from any thread; {@code onReported} runs on the background executor. */
    static void start(EngineContext context, List<ShardStorage> shards, Runnable onReported) {
        StorageSizeCollector collector = new StorageSizeCollector(context, shards.size(), onReported);
        for (int shard = 0; shard < shards.size(); shard++) {
            ShardStorage storage = shards.get(shard);
            context.ports().shardLoops().get(shard).execute(() -> collector.measure(storage));
        }
    }

    /** Runs on the shard's loop. */
    private void measure(ShardStorage storage) {
        long[] sizes = new long[3];
        List<LiveBytes> liveBytes = new ArrayList<>();
        Set<Long> unbuilt = new HashSet<>();
        for (GroupStore group : storage.ownedGroups()) {
            liveBytes.add(group.liveBytes().copy());
            sizes[0] += group.index().runBytes();
            for (TermIndex index : group.terms().all()) {
                if (index.state() != TermIndex.State.READY && !index.isDropped()) {
                    unbuilt.add(index.spec().id());
                }
            }
            for (int partition = group.number;
                    partition < storage.partitions().count();
                    partition += IndexGroups.COUNT) {
                var tree = group.trees().tree(partition);
                sizes[1] += tree == null ? 0 : tree.keyCount();
                sizes[2] += group.names().isComplete() ? 0 : 1;
            }
        }
        long committedEnd = storage.log().committedEnd();
        context.background().execute(() -> onMeasured(sizes, liveBytes, unbuilt, committedEnd));
    }

    private void onMeasured(long[] sizes, List<LiveBytes> liveBytes, Set<Long> unbuilt, long committedEnd) {
        unbuiltIndexes.addAll(unbuilt);
        liveBytesOfGroups.addAll(liveBytes);
        indexBytes += sizes[0];
        keys += sizes[1];
        unfilledPartitions += sizes[2];
        end = Math.max(end, committedEnd);
        if (--pendingReplies == 0 && !context.isHalted()) {
            report();
            onReported.run();
        }
    }

    /** Assumes that the live and the dead frames of a packed segment compress equally well. */
    private void reportLog() {
        long logicalBytes = 0;
        long liveBytes = 0;
        long logBytes = 0;
        for (SegmentCatalog.Segment segment : context.segments().all()) {
            long live = liveBytesOfGroups.stream()
                    .mapToLong(group -> group.of(segment.number))
                    .sum();
            logicalBytes += live;
            liveBytes += segment.isPacked() ? live * segment.diskBytes() / segment.bytes : live;
            boolean isActive = !segment.isSealed() && segment.number == LogPosition.segment(end);
            logBytes += isActive ? LogPosition.offset(end) : segment.diskBytes();
        }
        metrics.logicalBytes(logicalBytes);
        metrics.diskUsage(Kind.LOG_LIVE, liveBytes);
        metrics.diskUsage(Kind.LOG_DEAD, Math.max(0, logBytes - liveBytes));
    }

    private void report() {
        reportLog();
        metrics.compression(context.ports().compression().obstacle() == null);
        metrics.diskUsage(Kind.INDEX, indexBytes);
        metrics.keys(keys);
        metrics.nameIndexPending(unfilledPartitions);
        metrics.indexesBuilding(unbuiltIndexes.size());
        try {
            Files.Space space = context.ports().files().space();
            metrics.diskUsage(Kind.FREE, space.freeBytes());
            long roomBytes = space.freeBytes() - context.requiredBytes(space);
            context.ports().usage().disk().onMeasured(roomBytes, space.totalBytes(), context.nowNanos() / 1_000_000);
        } catch (IOException e) {
            context.stopNode("the free disk space could not be determined", e);
        }
    }
}
