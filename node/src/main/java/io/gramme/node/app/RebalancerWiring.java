package io.gramme.node.app;

import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.http.audit.AuditEvent;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.replication.rebalance.Pacing;
import io.gramme.node.replication.rebalance.RebalancePorts;
import io.gramme.node.replication.rebalance.Rebalancer;
import io.gramme.node.replication.rebalance.Rebalancer.SavedOwnerships;
import io.gramme.node.replication.rebalance.ShardRebalancePorts;
import io.gramme.node.replication.strong.HandoverMonitor;
import io.gramme.node.store.storage.engine.Engine;
import io.gramme.ring.Ring;
import io.gramme.ring.change.HomeChanges;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles a node's rebalancer. */
final class RebalancerWiring {
    private static final String WRITE_CHECK_FILE = "write-check";

    private RebalancerWiring() {}

    /** The rebalancer's dependencies. */
    record Dependencies(
            Membership.Parts parts,
            Membership membership,
            RingService rings,
            NodeTransport transport,
            BackgroundBudget budget,
            SavedOwnerships savedRoles,
            AuditLog audit,
            Supplier<@Nullable Engine> engine) {}

    /** Creates the rebalancer and registers its handlers. */
    static Rebalancer create(GrammeConfig config, NodePorts ports, Dependencies dependencies, List<NodeShard> shards) {
        RebalancePorts nodePorts = new RebalancePorts(
                ports.clock(),
                ports.control().loop(),
                ports.control().timers(),
                dependencies.transport().shard(0),
                dependencies.membership(),
                dependencies.parts().publisher(),
                ports.loops(),
                onBytes -> {
                    if (dependencies.parts().publisher().current().selfIndex() == ClusterView.NOT_JOINED) {
                        proveFreeBytes(config, ports, onBytes);
                    } else {
                        queryFreeBytes(config, ports, onBytes);
                    }
                },
                () -> diskShare(dependencies.engine().get()));
        Rebalancer.Dependencies parts = new Rebalancer.Dependencies(
                dependencies.rings(),
                dependencies.parts().identity(),
                NodeDisk.Cell.PARTITION_OWNERSHIP.writer(ports),
                dependencies.savedRoles(),
                dependencies.budget()::state,
                ports.supportedLevel(),
                config.upgrade().auto(),
                ports.adminWorker(),
                dependencies.parts().events(),
                (action, outcome, reason) -> new AuditTrail(dependencies.audit(), config.node()::name, ports.clock())
                        .add(new AuditEvent("self-healing", "this machine", action, outcome, reason, "")));
        Rebalancer rebalancer = new Rebalancer(nodePorts, parts);
        dependencies.parts().publisher().onRingOffered(dependencies.rings()::onDeltaOffered);
        for (int i = 0; i < shards.size(); i++) {
            NodeShard shard = shards.get(i);
            LoopPorts loop = shard.guardedLoop();
            Background budget = dependencies.budget().forLoop(loop.loop());
            ShardRebalancePorts shardPorts = new ShardRebalancePorts(
                    ports.clock(),
                    loop.loop(),
                    loop.timers(),
                    shard.transport(),
                    dependencies.parts().publisher().views(i),
                    Pacing.of(budget),
                    dependencies.parts().identity().current().bootCounter(),
                    shard::hasHints,
                    config.repair().cleanupAfter().toMillis());
            shard.assemble(rebalancer.addShard(i, shardPorts));
        }
        monitorHandovers(ports, dependencies, shards);
        return rebalancer;
    }

    private static double diskShare(@Nullable Engine engine) {
        return engine == null ? 1 : engine.diskShare();
    }

    private static void monitorHandovers(NodePorts ports, Dependencies dependencies, List<NodeShard> shards) {
        RingProposer proposer = new RingProposer(
                dependencies.rings().ringStore(),
                dependencies.rings().register(),
                dependencies.membership(),
                dependencies.parts().publisher());
        BiConsumer<Ring, Runnable> endHandover = (polledRing, onDone) -> {
            if (polledRing.equals(proposer.ring())) {
                proposer.propose(
                        ring -> HomeChanges.endPendingChange(ring, proposer.unreliableMembers(ring)),
                        proposed -> onDone.run());
            } else {
                onDone.run();
            }
        };
        new HandoverMonitor(
                new HandoverMonitor.Ports(
                        ports.loops(),
                        ports.control().timers(),
                        dependencies.parts().publisher().controlViews(),
                        dependencies.transport().shard(0),
                        endHandover),
                shard -> shards.get(shard).strong());
    }

    /** A node that waits to join writes nothing, so only a trial shows that its disk is frozen or read-only. */
    private static void proveFreeBytes(GrammeConfig config, NodePorts ports, LongConsumer onBytes) {
        ports.cellExecutor().execute(() -> {
            long bytes = freeBytes(config, ports);
            long proven = bytes <= 0 || canWrite(ports.files()) ? bytes : -1;
            ports.control().loop().execute(() -> onBytes.accept(proven));
        });
    }

    private static boolean canWrite(Files files) {
        try {
            new DurableCell(files, "", WRITE_CHECK_FILE).write(new byte[0]);
            files.delete(WRITE_CHECK_FILE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void queryFreeBytes(GrammeConfig config, NodePorts ports, LongConsumer onBytes) {
        ports.readers().execute(() -> {
            long bytes = freeBytes(config, ports);
            ports.control().loop().execute(() -> onBytes.accept(bytes));
        });
    }

    private static long freeBytes(GrammeConfig config, NodePorts ports) {
        try {
            Files.Space space = ports.files().space();
            long requiredBytes = (long) (space.totalBytes() * config.storage().freeFraction(space.totalBytes()));
            return Math.max(0, space.freeBytes() - requiredBytes);
        } catch (IOException e) {
            return -1;
        }
    }
}
