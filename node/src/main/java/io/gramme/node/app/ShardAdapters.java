package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.node.replication.coordinator.shard.TargetMisses;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.rebalance.PurgeHorizons;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.strong.ShardStrongKeys;
import java.util.function.Consumer;

/** Adapts the configuration and a shard's rebalancer for services that must not depend on them. */
final class ShardAdapters {
    private static final int SLOW_REPLICA_MILLIS = 250;

    private ShardAdapters() {}

    static CoordinatorSettings coordinatorSettings(GrammeConfig config) {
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
                (int) config.limits().maxValueBytes());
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
