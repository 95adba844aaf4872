package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import java.util.ArrayList;
import java.util.List;

/** Cuts and throttles the links between regions. A cut outlasts the healing of other network partitions. */
final class RegionLinks {
    private final Cluster cluster;
    private final SimNetwork network;
    private final RegionTopology topology;
    private final List<Cut> cuts = new ArrayList<>();

    private record Cut(String from, String to) {}

    RegionLinks(Cluster cluster) {
        this.cluster = cluster;
        this.network = cluster.simulation().network();
        this.topology = cluster.shape().topology();
    }

    void apply(Step step) {
        Randomness random = step.randomness();
        String region = topology.regionOf(step.machine());
        List<String> others = topology.regions().stream()
                .filter(other -> !other.equals(region))
                .toList();
        switch (step.action()) {
            case REGION_CUT -> others.forEach(other -> cutBothWays(region, other));
            case REGION_PAIR_CUT -> cutBothWays(region, others.get(random.nextInt(others.size())));
            case REGION_ONE_WAY_CUT -> {
                boolean outward = random.nextInt(2) == 0;
                others.forEach(other -> cut(outward ? new Cut(region, other) : new Cut(other, region)));
            }
            case HEAL_REGION_CUTS -> heal();
            case THIN_LINKS -> {
                int bytesPerSecond = 2_048 << random.nextInt(6);
                others.forEach(
                        other -> network.limitBandwidth(machineNames(region), machineNames(other), bytesPerSecond));
            }
            case WIDE_LINKS -> network.removeBandwidthLimits();
            default -> throw new IllegalArgumentException("not a fault between regions: " + step);
        }
    }

    private void cutBothWays(String region, String other) {
        cut(new Cut(region, other));
        cut(new Cut(other, region));
    }

    private void cut(Cut cut) {
        cuts.add(cut);
        block(cut);
    }

    private void block(Cut cut) {
        network.blockOneWay(machineNames(cut.from), machineNames(cut.to));
    }

    /** Call after all network partitions were healed, to restore the cuts that have not ended. */
    void onPartitionsHealed() {
        cuts.forEach(this::block);
    }

    /** Ends all cuts, and with them all other network partitions. */
    private void heal() {
        cuts.clear();
        network.healPartitions();
    }

    private List<String> machineNames(String region) {
        return topology.machinesIn(region).stream()
                .map(machine -> cluster.machine(machine).name())
                .toList();
    }
}
