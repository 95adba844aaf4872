package io.gramme.node.app;

import io.gramme.node.base.background.Background;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.replication.expiry.DropScan;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.ring.Partitions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/** Creates the service that removes a shard's dropped buckets. */
final class TenantWiring {
    private TenantWiring() {}

    static ShardService dropScan(
            NodeShard.Shared node, int shardIndex, NodeShard shard, Background budget, Partitions partitions) {
        BucketViews buckets = node.buckets().views(shardIndex);
        DropScan scan = new DropScan(
                new DropScan.Ports(
                        shard.guardedLoop().timers(),
                        budget,
                        partitions,
                        buckets::dropped,
                        (partition, bucket) -> node.hooks().usage().mayHave(IndexGroups.ofPartition(partition), bucket),
                        (partition, key) ->
                                Objects.requireNonNull(shard.hints()).discard(partition, key)),
                Arrays.stream(shard.ownPartitions())
                        .boxed()
                        .sorted(Comparator.comparingInt(IndexGroups::ofPartition))
                        .mapToInt(Integer::intValue)
                        .toArray());
        return new ShardService(
                store -> {
                    store.records()
                            .setDroppedKeys(key -> !buckets.dropped().isEmpty()
                                    && buckets.policy(key.bucket()).isDropped());
                    scan.open(store.records(), store.reclaimAllSpace());
                },
                (before, after) -> {},
                scan::stop);
    }
}
