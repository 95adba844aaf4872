package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.topology.RingStore;
import io.gramme.node.cluster.topology.Viewpoint;
import io.gramme.node.cluster.transport.Transport;

/** Assembles a node's ring components. */
final class RingWiring {
    private RingWiring() {}

    /** The components that the ring depends on. */
    record With(Membership membership, Membership.Parts parts, Transport control) {}

    static RingService make(GrammeConfig config, NodePorts ports, NodeDisk disk, With with) {
        RingStore ringStore = new RingStore(
                new RingStore.Ports(
                        NodeDisk.Cell.RING.writer(ports),
                        ClusterSettings.configuredShape(config),
                        new Viewpoint(disk.identity().node(), config.node().region()),
                        ports.supportedLevel(),
                        with.parts().events(),
                        ports.fatal()),
                disk.ring());
        return new RingService(
                new RingService.Ports(
                        ports.clock(),
                        ports.control().timers(),
                        ports.randomness(),
                        with.control(),
                        with.parts().publisher().controlViews()),
                new RingService.Parts(
                        ringStore,
                        with.parts().identity(),
                        with.membership(),
                        with.parts().events(),
                        NodeDisk.Cell.REGISTER.writer(ports),
                        NodeDisk.Cell.FOUNDING.writer(ports),
                        NodeDisk.Cell.INITIAL_MEMBERS.writer(ports)),
                disk.register());
    }
}
