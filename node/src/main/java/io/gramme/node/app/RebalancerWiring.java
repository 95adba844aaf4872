package io.gramme.node.app;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.background.BackgroundBudget;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.replication.rebalance.Pacing;
import io.gramme.node.replication.rebalance.RebalancePorts;
import io.gramme.node.replication.rebalance.Rebalancer;
import io.gramme.node.replication.rebalance.Rebalancer.Saved;
import io.gramme.node.replication.rebalance.ShardRebalancePorts;
import io.gramme.node.replication.strong.HandoverMonitor;
import io.gramme.ring.Ring;
import io.gramme.ring.change.HomeChanges;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/** Assembles a node's rebalancer. */
final class RebalancerWiring {
    private RebalancerWiring() {}

    /** The rebalancer's dependencies. */
    record With(
            LocalIdentity identity,
            Membership membership,
            ClusterViewPublisher publisher,
            RingService rings,
            NodeTransport transport,
            BackgroundBudget budget,
            Saved saved) {}

    /** Creates the rebalancer and registers its handlers. */
    static Rebalancer make(GrammeConfig config, NodePorts ports, With with, List<NodeShard> shards) {
        RebalancePorts node = new RebalancePorts(
                ports.clock(),
                ports.control().loop(),
                ports.control().timers(),
                with.transport().shard(0),
                with.membership(),
                with.publisher(),
                ports.loops(),
                () -> freeBytes(ports));
        Rebalancer.Parts parts = new Rebalancer.Parts(
                with.rings(),
                with.identity(),
                NodeDisk.Cell.TENURES.writer(ports),
                with.saved(),
                () -> with.budget().state().fullBytesPerSecond(),
                ports.supportedLevel(),
                config.upgrade().auto(),
                ports.adminWorker());
        Rebalancer rebalancer = new Rebalancer(node, parts);
        with.publisher().onRingOffered(with.rings()::offered);
        for (int i = 0; i < shards.size(); i++) {
            NodeShard shard = shards.get(i);
            LoopPorts loop = shard.loop();
            Background budget = with.budget().port(loop.loop());
            ShardRebalancePorts one = new ShardRebalancePorts(
                    ports.clock(),
                    loop.loop(),
                    loop.timers(),
                    with.transport().shard(i),
                    with.publisher().views(i),
                    Pacing.of(budget),
                    with.identity().current().bootCounter(),
                    shard::hasHints,
                    config.repair().cleanupAfter().toMillis());
            shard.assemble(rebalancer.addShard(i, one));
        }
        monitorHandovers(ports, with, shards);
        return rebalancer;
    }

    private static void monitorHandovers(NodePorts ports, With with, List<NodeShard> shards) {
        RingProposer rings = new RingProposer(
                with.rings().ringStore(), with.rings().register(), with.membership(), with.publisher());
        BiConsumer<Ring, Runnable> end = (polled, onDone) -> {
            if (polled.equals(rings.ring())) {
                rings.propose(ring -> HomeChanges.end(ring, rings.unreliable(ring)), proposed -> onDone.run());
            } else {
                onDone.run();
            }
        };
        new HandoverMonitor(
                new HandoverMonitor.Ports(
                        ports.loops(),
                        ports.control().timers(),
                        with.publisher().controlViews(),
                        with.transport().shard(0),
                        end),
                shard -> shards.get(shard).strong());
    }

    private static long freeBytes(NodePorts ports) {
        try {
            return ports.files().space().freeBytes();
        } catch (IOException unknown) {
            return -1;
        }
    }
}
