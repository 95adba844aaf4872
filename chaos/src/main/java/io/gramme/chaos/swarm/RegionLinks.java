package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.Geography;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.transport.sim.SimNetwork;
import java.util.ArrayList;
import java.util.List;

/** Cuts and thins the links between regions. A cut outlasts the healing of other network partitions. */
final class RegionLinks {
    private final Cluster cluster;
    private final SimNetwork network;
    private final Geography geography;
    private final List<Cut> cuts = new ArrayList<>();

    private record Cut(String from, String to) {}

    RegionLinks(Cluster cluster) {
        this.cluster = cluster;
        this.network = cluster.simulation().network();
        this.geography = cluster.shape().geography();
    }

    void apply(Step step) {
        Randomness random = step.randomness();
        String region = geography.regionOf(step.machine());
        List<String> others = geography.regions().stream()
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
                others.forEach(other -> network.narrow(names(region), names(other), bytesPerSecond));
            }
            case WIDE_LINKS -> network.widen();
            default -> throw new IllegalArgumentException("not a fault between regions: " + step);
        }
    }

    private void cutBothWays(String one, String other) {
        cut(new Cut(one, other));
        cut(new Cut(other, one));
    }

    private void cut(Cut cut) {
        cuts.add(cut);
        block(cut);
    }

    private void block(Cut cut) {
        network.oneWay(names(cut.from), names(cut.to));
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

    private List<String> names(String region) {
        return geography.machinesIn(region).stream()
                .map(machine -> cluster.machine(machine).name())
                .toList();
    }
}
