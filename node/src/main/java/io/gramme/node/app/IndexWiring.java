package io.gramme.node.app;

import io.gramme.node.base.background.Background;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.replication.coordinator.shard.Quotas;
import io.gramme.node.replication.find.IndexBuilder;
import io.gramme.node.replication.names.NameIndexBackfill;

/** Creates the services that fill a shard's name index and its secondary indexes. */
final class IndexWiring {
    private IndexWiring() {}

    static ShardService nameBackfill(ClusterViews views, Background budget, LoopPorts loop) {
        NameIndexBackfill backfill = new NameIndexBackfill(views, budget, loop.timers());
        return new ShardService(
                store -> backfill.open(store.records().storage()),
                (before, after) -> backfill.onView(),
                backfill::stop);
    }

    static ShardService builder(ShardIndexes indexes, Quotas quotas, Background budget, LoopPorts loop) {
        IndexBuilder builder = new IndexBuilder(budget, loop.timers(), quotas::isOverdrawn);
        indexes.onChange(builder::define);
        return new ShardService(store -> builder.open(store.records().storage()), (before, after) -> {}, builder::stop);
    }
}
