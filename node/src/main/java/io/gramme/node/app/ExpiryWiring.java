package io.gramme.node.app;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.replication.coordinator.shard.Quotas;
import io.gramme.node.replication.expiry.EarlyPurge;
import io.gramme.node.replication.expiry.ExpiryEvents;
import io.gramme.node.replication.expiry.ExpiryService;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.function.Function;

/** Creates the services that handle a shard's expired values. */
final class ExpiryWiring {
    private ExpiryWiring() {}

    static ExpiryService.Ports ports(NodePorts node, Timers timers, ClusterViews views, Background budget) {
        return new ExpiryService.Ports(
                node.clock(),
                node.agreedClock()::earliestWallMillis,
                timers,
                views,
                budget,
                node.metrics().purge());
    }

    static ShardService emptying(ExpiryService.Ports ports, Partitions partitions, int[] shardPartitions) {
        ExpiryService expiry = new ExpiryService(ports, partitions, shardPartitions);
        return new ShardService(
                store -> expiry.open(store.records(), store.reclaimSpace()), (before, after) -> {}, expiry::stop);
    }

    static ShardService earlyPurge(ExpiryService.Ports ports, BucketEditor buckets, NodeShard shard, ShardPurge purge) {
        Quotas quotas = shard.coordinator().shard().quotas;
        Function<Storage, List<byte[]>> shortOfSpace = storage -> buckets.list().stream()
                .filter(entry -> quotas.countsIndexes())
                // Emptying a small value frees no disk space, but purging a document does.
                .filter(entry -> quotas.isHalfFull(entry.bucket())
                        || (storage.isDiskFull() && entry.settings().siblings() == BucketSettings.Siblings.MERGE))
                .map(BucketEditor.Entry::bucket)
                .toList();
        EarlyPurge early = new EarlyPurge(ports, shortOfSpace, purge::purgeEarly, shard.ownPartitions());
        return new ShardService(store -> early.open(store.records()), (before, after) -> {}, early::stop);
    }

    static ShardService events(ExpiryService.Ports ports, BucketEditor buckets, int[] shardPartitions) {
        ExpiryEvents events = new ExpiryEvents(ports, buckets::bucketsWithExpiryEvents, shardPartitions);
        return new ShardService(store -> events.open(store.records()), (before, after) -> {}, events::stop);
    }
}
