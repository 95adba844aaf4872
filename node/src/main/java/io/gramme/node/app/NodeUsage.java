package io.gramme.node.app;

import io.gramme.node.api.http.admin.UsageRoutes;
import io.gramme.node.base.metrics.BucketUsage;
import io.gramme.node.base.requests.BucketRequests;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.replication.coordinator.shard.Quotas;
import io.gramme.node.store.storage.BucketCounts;
import io.gramme.node.store.storage.BucketSize;
import io.gramme.node.store.storage.DiskTrend;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.ring.Ring;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Collects each bucket's usage of a node. Confined to the control loop. */
final class NodeUsage implements UsageRoutes.Source {
    private static final long UPGRADE_CHECK_MILLIS = 5_000;
    private static final long DROP_POLL_MILLIS = 1_000;
    private static final int MAX_STALLED_POLLS = 60;

    private final NodeShard.Shared node;
    private final List<NodeShard> shards;
    private final StoredUsage stored;
    private final Map<String, Long> warnedSinceMillis = new HashMap<>();

    NodeUsage(NodeShard.Shared node, List<NodeShard> shards) {
        this.node = node;
        this.shards = shards;
        this.stored = node.hooks().usage();
    }

    StoredUsage stored() {
        return stored;
    }

    @Override
    public List<BucketUsage> buckets() {
        Map<ByteBuffer, BucketSize> sizes = stored.all();
        Map<ByteBuffer, BucketRequests.Totals> requests = new HashMap<>();
        shards.forEach(shard -> shard.recentRequests().byBucket().addTo(requests));
        Set<ByteBuffer> names = new HashSet<>(sizes.keySet());
        names.addAll(requests.keySet());
        node.buckets().editor(0).list().forEach(entry -> names.add(ByteBuffer.wrap(entry.bucket())));
        double heldFraction = quotas().heldFraction();
        List<BucketUsage> usage = new ArrayList<>();
        for (ByteBuffer name : names) {
            byte[] bucket = new byte[name.remaining()];
            name.get(0, bucket);
            BucketSize size = sizes.getOrDefault(name, BucketSize.EMPTY).plusIndexBytes(stored.termBytes(name));
            BucketRequests.Totals totals = requests.getOrDefault(name, BucketRequests.Totals.NONE);
            double allowanceBytes = policy(bucket).quotaBytes() * heldFraction;
            usage.add(new BucketUsage(
                    bucket,
                    size.keys(),
                    size.bytes(),
                    size.indexBytes(),
                    size.tombstones(),
                    size.tombstoneBytes(),
                    totals.requests(),
                    totals.refusals(),
                    (long) Math.ceil(allowanceBytes),
                    quotas().usedRatio(size, allowanceBytes)));
        }
        usage.sort(Comparator.comparing(BucketUsage::name, Arrays::compareUnsigned));
        return usage;
    }

    private Quotas quotas() {
        return shards.get(0).coordinator().shard().quotas;
    }

    /** Reports periodically whether raising the feature level would fill a bucket, until the level has risen. */
    void watchUpgrade(Consumer<Boolean> onFillsBucket) {
        node.ports().control().timers().schedule(UPGRADE_CHECK_MILLIS, () -> {
            onFillsBucket.accept(node.buckets().editor(0).list().stream()
                    .anyMatch(entry -> quotas().isFullAfterUpgrade(entry.bucket())));
            if (!quotas().countsIndexes()) {
                watchUpgrade(onFillsBucket);
            }
        });
    }

    /** Runs a task once the keys of the dropped buckets are removed, or their removal has stalled. */
    void afterDrops(Runnable task) {
        afterDrops(task, Long.MAX_VALUE, 0);
    }

    private void afterDrops(Runnable task, long keysBefore, int stalledPolls) {
        long keys = buckets().stream()
                .filter(usage -> policy(usage.name()).isDropped())
                .mapToLong(usage -> usage.keys() + usage.tombstones())
                .sum();
        if (keys == 0 || stalledPolls == MAX_STALLED_POLLS) {
            task.run();
        } else {
            int stalled = keys < keysBefore ? 0 : stalledPolls + 1;
            node.ports().control().timers().schedule(DROP_POLL_MILLIS, () -> afterDrops(task, keys, stalled));
        }
    }

    /** Omits the dropped buckets whose records are gone. */
    List<BucketUsage> existingBuckets() {
        return buckets().stream()
                .filter(usage -> usage.keys() + usage.tombstones() > 0
                        || !policy(usage.name()).isDropped())
                .toList();
    }

    @Override
    public BucketPolicy policy(byte[] bucket) {
        return node.buckets().views(0).policy(bucket);
    }

    @Override
    public ToDoubleFunction<byte[]> unevenFractions() {
        int[] partitionsByGroup = new int[IndexGroups.COUNT];
        ClusterView view = shards.get(0).coordinator().shard().ports.views().current();
        Ring ring = view.ring();
        for (int p = 0; ring != null && p < ring.shape().partitions().count(); p++) {
            partitionsByGroup[IndexGroups.ofPartition(p)] += ring.isOwnerOrTarget(p, view.selfIndex()) ? 1 : 0;
        }
        return bucket -> unevenFraction(bucket, partitionsByGroup);
    }

    /** Sizes are counted by index group. The emptiest group shows how much evenly spread data a partition holds. */
    private double unevenFraction(byte[] bucket, int[] partitionsByGroup) {
        long[] bytes = IntStream.range(0, IndexGroups.COUNT)
                .mapToLong(group -> stored.of(group, bucket).bytes())
                .toArray();
        double even = IntStream.range(0, IndexGroups.COUNT)
                .filter(group -> partitionsByGroup[group] > 0)
                .mapToDouble(group -> (double) bytes[group] / partitionsByGroup[group])
                .min()
                .orElse(0);
        double unevenBytes = IntStream.range(0, IndexGroups.COUNT)
                .mapToDouble(group -> Math.max(0, bytes[group] - even * partitionsByGroup[group]))
                .sum();
        return unevenBytes / Math.max(1, Arrays.stream(bytes).sum());
    }

    @Override
    public DiskTrend.@Nullable Forecast disk() {
        return stored.disk().forecast();
    }

    /** The limits on the number of buckets that this node has reached. */
    List<BackupStatus.Alarm> warnings() {
        List<BackupStatus.Alarm> warnings = new ArrayList<>();
        if (stored.isOverflowing()) {
            warnings.add(
                    warning(
                            "too-many-buckets",
                            "stores more than " + BucketCounts.MAX_NAMES
                                    + " buckets, so it counts further ones together, and does not enforce their quotas",
                            "clear or drop buckets that gramme bucket usage lists; a restart of the node counts all buckets with settings"));
        }
        if (node.buckets().isFull()) {
            warnings.add(warning(
                    "settings-full",
                    "has settings for the largest number of buckets, so it ignores those of further buckets, even their drop",
                    "use buckets that gramme bucket list shows; an entry is never freed"));
        }
        warnedSinceMillis
                .keySet()
                .retainAll(warnings.stream().map(BackupStatus.Alarm::reason).toList());
        return warnings;
    }

    private BackupStatus.Alarm warning(String reason, String text, String remedy) {
        long sinceMillis = warnedSinceMillis.computeIfAbsent(
                reason, _ -> node.ports().clock().wallMillis());
        return new BackupStatus.Alarm(reason, sinceMillis, text, remedy);
    }
}
