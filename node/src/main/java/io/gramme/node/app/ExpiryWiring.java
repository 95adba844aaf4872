package io.gramme.node.app;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.replication.expiry.ExpiryEvents;
import io.gramme.node.replication.expiry.ExpiryService;
import io.gramme.ring.Partitions;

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

    static ShardService events(ExpiryService.Ports ports, BucketEditor buckets, int[] shardPartitions) {
        ExpiryEvents events = new ExpiryEvents(ports, buckets::bucketsWithExpiryEvents, shardPartitions);
        return new ShardService(store -> events.open(store.records()), (before, after) -> {}, events::stop);
    }
}
