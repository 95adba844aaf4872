package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.topology.LocalRegionSelector;
import io.gramme.node.cluster.topology.RingService;
import io.gramme.node.cluster.topology.RingStore;
import io.gramme.node.cluster.transport.Transport;

/** Assembles a node's ring components. */
final class RingWiring {
    private RingWiring() {}

    /** The components that the ring depends on. */
    record Dependencies(Membership membership, Membership.Parts parts, Transport control) {}

    static RingService create(GrammeConfig config, NodePorts ports, NodeDisk disk, Dependencies dependencies) {
        RingStore ringStore = new RingStore(
                new RingStore.Ports(
                        NodeDisk.Cell.RING.writer(ports),
                        ClusterSettings.configuredShape(config),
                        new LocalRegionSelector(
                                disk.identity().node(), config.node().region()),
                        ports.supportedLevel(),
                        dependencies.parts().events(),
                        ports.fatal()),
                disk.ring());
        return new RingService(
                new RingService.Ports(
                        ports.clock(),
                        ports.control().timers(),
                        ports.randomness(),
                        dependencies.control(),
                        dependencies.parts().publisher().controlViews()),
                new RingService.Parts(
                        ringStore,
                        dependencies.parts().identity(),
                        dependencies.membership(),
                        dependencies.parts().events(),
                        NodeDisk.Cell.RING_REGISTER.writer(ports),
                        NodeDisk.Cell.BOOTSTRAP_REGISTER.writer(ports),
                        NodeDisk.Cell.INITIAL_MEMBERS.writer(ports)),
                disk.ringState());
    }
}
