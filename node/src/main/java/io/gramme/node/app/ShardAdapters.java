package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.shard.TargetMisses;
import io.gramme.node.replication.handoff.HandoffSettings;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.purge.PurgeSettings;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.replication.rebalance.PurgeHorizons;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.repair.AntiEntropy;
import io.gramme.node.replication.repair.ShardRepair;
import io.gramme.node.replication.strong.ShardStrongKeys;
import io.gramme.ring.Partitions;
import java.util.function.Consumer;

/** Adapts the configuration and a shard's rebalancer for services that must not depend on them. */
final class ShardAdapters {
    private static final int SLOW_REPLICA_MILLIS = 250;

    /** The number of concurrent anti-entropy exchanges that a node initiates; at least one per shard. */
    private static final int MAX_EXCHANGES = 2;

    private ShardAdapters() {}

    static ShardPurge.Settings purgeSettings(GrammeConfig config) {
        return new ShardPurge.Settings(
                PurgeSettings.withDelay(config.repair().purgeAfter().toMillis()),
                new Partitions(config.replication().partitions()),
                config.repair().ledgerRetention().toMillis());
    }

    static ShardRepair.Settings repairSettings(GrammeConfig config, int shards) {
        return new ShardRepair.Settings(
                new AntiEntropy.Settings(config.repair().interval(), Math.max(1, MAX_EXCHANGES / shards)),
                config.repair().scrubInterval());
    }

    static HandoffSettings handoffSettings(GrammeConfig config, int shards) {
        boolean durable = config.storage().sync() == GrammeConfig.Sync.GROUP;
        return new HandoffSettings(
                config.hints().maxBytes() / shards, config.hints().maxAge().toMillis(), durable);
    }

    static CoordinatorSettings coordinatorSettings(GrammeConfig config, int maxRecordBytes) {
        GrammeConfig.Replication replication = config.replication();
        return new CoordinatorSettings(
                replication.r().orElse(CoordinatorSettings.MAJORITY),
                replication.w().orElse(CoordinatorSettings.MAJORITY),
                replication.pr(),
                replication.pw(),
                replication.sloppy(),
                (int) config.timeouts().replica().toMillis(),
                SLOW_REPLICA_MILLIS,
                replication.hedgeReadsFrom(),
                (int) config.limits().maxValueBytes(),
                maxRecordBytes);
    }

    static TargetMisses targetMisses(ShardRebalancer rebalancer) {
        return new TargetMisses() {
            @Override
            public boolean mayMerge(int partition) {
                return rebalancer.acceptsRecords(partition);
            }

            @Override
            public void recordMiss(int partition, Consumer<Boolean> onRecorded) {
                onRecorded.accept(rebalancer.admitMissedWrite(partition));
            }
        };
    }

    static ShardStrongKeys.PartitionCopier partitionCopier(ShardRebalancer rebalancer) {
        return new ShardStrongKeys.PartitionCopier() {
            @Override
            public boolean hasCopied(int partition) {
                return rebalancer.hasCopied(partition);
            }

            @Override
            public void catchUp(int partition, int owner, ShardStrongKeys.OnCaughtUp onEnd) {
                rebalancer.catchUp(partition, owner, onEnd::onEnd);
            }

            @Override
            public void fetchStrongKeys(int partition, int owner, ShardStrongKeys.OnCaughtUp onEnd) {
                rebalancer.fetchStrongKeys(partition, owner, onEnd::onEnd);
            }
        };
    }

    static PurgeHorizons horizons(PurgeHorizon horizon) {
        return new PurgeHorizons() {
            @Override
            public long of(int partition) {
                return horizon.newest(partition);
            }

            @Override
            public void adopt(int partition, long timestamp, Runnable onDurable) {
                horizon.raise(partition, timestamp, onDurable);
            }
        };
    }
}
