package io.gramme.node.app;

import io.gramme.node.replication.coordinator.shard.TargetMisses;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.rebalance.PurgeHorizons;
import io.gramme.node.replication.rebalance.ShardRebalancer;
import io.gramme.node.replication.strong.ShardStrong;
import java.util.function.Consumer;

/** Connects a shard's rebalancer with the services that must not depend on it, or it on them. */
final class ShardAdapters {
    private ShardAdapters() {}

    static TargetMisses misses(ShardRebalancer moves) {
        return new TargetMisses() {
            @Override
            public boolean mayMerge(int partition) {
                return moves.takesRecords(partition);
            }

            @Override
            public void note(int partition, Consumer<Boolean> onNoted) {
                onNoted.accept(moves.noteMissed(partition));
            }
        };
    }

    static ShardStrong.Moves strongMoves(ShardRebalancer moves) {
        return new ShardStrong.Moves() {
            @Override
            public boolean hasCopied(int partition) {
                return moves.hasCopied(partition);
            }

            @Override
            public void catchUp(int partition, int owner, ShardStrong.OnCaughtUp onEnd) {
                moves.catchUp(partition, owner, onEnd::onEnd);
            }

            @Override
            public void fetchStrongKeys(int partition, int owner, ShardStrong.OnCaughtUp onEnd) {
                moves.fetchStrongKeys(partition, owner, onEnd::onEnd);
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
            public void adopt(int partition, long hlc, Runnable onDurable) {
                horizon.raise(partition, hlc, onDurable);
            }
        };
    }
}
