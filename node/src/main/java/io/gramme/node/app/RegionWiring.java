package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.topology.RingProposer;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.region.NodeRegions;
import io.gramme.node.replication.region.RegionPorts;
import io.gramme.node.replication.region.SavedReports;
import io.gramme.node.replication.region.ShardRegions;
import io.gramme.node.replication.region.ShardServices;

/** Assembles a node's replication to other regions. */
final class RegionWiring {
    private RegionWiring() {}

    /** Creates one shard's part, and registers its handlers. */
    static ShardRegions createShardRegions(
            GrammeConfig config, NodeShard.Shared node, int shardIndex, NodeShard shard, ShardServices parts) {
        ShardRegions.Settings settings = ShardRegions.Settings.of(
                config.regions().throttleBytesPerSecond(),
                config.repair().interval(),
                node.ports().shards().size(),
                writeQuorum(config));
        RegionPorts ports = ports(node, shardIndex, shard.guardedLoop(), shard.transport(), "rounds " + shardIndex);
        return new ShardRegions(ports, parts, settings, shard.ownPartitions());
    }

    /** Creates the node-wide part. The shards must be assembled. */
    static NodeRegions node(GrammeConfig config, Node node, NodeShard.Shared shared, byte[] savedReports) {
        return new NodeRegions(
                new NodeRegions.Ports(
                        ports(shared, 0, node.ports.control(), node.transport(0), "regions"),
                        node.ports.loops(),
                        node.events(),
                        new RingProposer(node.ringStore(), node.ringRegister(), node.membership(), node.publisher())),
                node.shards.all().stream().map(NodeShard::regions).toList(),
                new SavedReports(savedReports, NodeDisk.Cell.LAG_REPORTS.writer(node.ports)),
                writeQuorum(config));
    }

    private static int writeQuorum(GrammeConfig config) {
        return config.replication().w().orElse(Integer.MAX_VALUE);
    }

    private static RegionPorts ports(
            NodeShard.Shared node, int shard, LoopPorts loop, Transport transport, String name) {
        NodePorts ports = node.ports();
        return new RegionPorts(
                ports.clock(),
                loop.timers(),
                transport,
                node.publisher().views(shard),
                ports.randomness().fork(name),
                ports.metrics().antiEntropy().regions());
    }
}
