package io.gramme.node.app;

import io.gramme.node.cluster.transport.GuardedTransport;
import io.gramme.node.base.isolation.ShardGuard;
import io.gramme.node.app.ShardService.OpenStore;
import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.SlowSyncs;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.buckets.BucketRegistry;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.clocks.PeerClocks;
import io.gramme.node.cluster.indexes.IndexRegistry;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.CounterRangeReserver;
import io.gramme.node.cluster.membership.ReconnectTrigger;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.CoordinatorPorts;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.replication.expiry.ExpiryEvents;
import io.gramme.node.replication.expiry.ExpiryService;
import io.gramme.node.replication.handoff.HandoffSettings;
import io.gramme.node.replication.handoff.HintDelivery;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.handoff.ShardHandoff;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.purge.PurgeHorizonStore;
import io.gramme.node.replication.purge.PurgeSettings;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.replication.rebalance.LedgerImporter;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.rebalance.TransferStore;
import io.gramme.node.replication.region.ShardRegions;
import io.gramme.node.replication.region.ShardServices;
import io.gramme.node.replication.repair.AntiEntropy;
import io.gramme.node.replication.repair.ExchangePorts;
import io.gramme.node.replication.repair.ShardRepair;
import io.gramme.node.replication.restore.QuarantineFiles;
import io.gramme.node.replication.restore.ShardTrust;
import io.gramme.node.replication.strong.PromiseStore;
import io.gramme.node.replication.strong.ShardStrongKeys;
import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CounterRangeAllocator.Granted;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.buckets.BucketEditor;

/** Creates the services that handle a shard's expired values. */
final class ExpiryWiring {
    private ExpiryWiring() {}

    static ExpiryService.Ports ports(NodePorts node, Timers timers, ClusterViews views, Background budget) {
        return new ExpiryService.Ports(
                node.clock(), node.agreedClock()::earliestWallMillis, timers, views, budget, node.metrics().purge());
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
