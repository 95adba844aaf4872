package io.gramme.node.app;

import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.requests.SlowSyncs;
import io.gramme.node.replication.repair.DamageReports;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.node.store.storage.engine.BackgroundThrottle;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import java.util.function.Consumer;

/**
 * The services that the engine needs before the node exists: corruption reporting, the background budget, slow fsync
 * tracking, the feature level and the buckets' usage.
 */
record EngineHooks(
        DamageReports damageReports,
        BackgroundBudget budget,
        SlowSyncs slowSyncs,
        KnownLevel level,
        StoredUsage usage) {
    static EngineHooks of(GrammeConfig config, NodePorts ports, Consumer<RecoveryProgress> onRecovery) {
        BackgroundBudget.Ports budgetPorts = new BackgroundBudget.Ports(
                ports.clock(),
                ports.control().loop(),
                ports.control().timers(),
                ports.metrics().background());
        return new EngineHooks(
                new DamageReports(
                        ports.control().loop(), ports.metrics().storage().get(), onRecovery),
                new BackgroundBudget(budgetPorts, config.repair().throttleBytesPerSecond()),
                new SlowSyncs(ports.clock(), ports.control().loop()),
                new KnownLevel(),
                new StoredUsage());
    }

    /** Paces the engine's background work with the node's background budget. */
    BackgroundThrottle throttle() {
        return new BackgroundThrottle() {
            @Override
            public void acquire(long bytes, Runnable task) {
                budget.requestCompaction(bytes, task);
            }

            @Override
            public void charge(long bytes) {
                budget.chargeCompaction(bytes);
            }
        };
    }
}
