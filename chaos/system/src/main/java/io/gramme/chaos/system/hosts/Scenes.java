package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.hosts.Sayings.Wanted;
import java.util.List;

/** The faults and changes, in execution order. */
final class Scenes {
    static final List<String> NAMES =
            List.of("quiet", "cut", "majority", "one-way", "loss", "delay", "address", "proxies", "six");

    private static final Link FIFTH_LOST = new Link(0.2, 0);
    private static final Link FAR = new Link(0, 50);

    private final Network network;
    private final Cluster cluster;
    private final Proxies proxies;
    private final Host first;
    private final Host second;
    private final Host third;

    Scenes(Network network, Cluster cluster, Proxies proxies) {
        this.network = network;
        this.cluster = cluster;
        this.proxies = proxies;
        this.first = cluster.hosts().get(0);
        this.second = cluster.hosts().get(1);
        this.third = cluster.hosts().get(2);
    }

    /** Returns all scenes except those that need a separate cluster. */
    List<Scene> all() {
        return List.of(
                new Scene("quiet", "no fault", () -> {}, () -> {}, List.of()),
                fault("cut", "one node cut off", () -> network.cut(List.of(third)), lostMajority(third)),
                fault(
                        "majority",
                        "clients and one node partitioned from the majority",
                        () -> network.cut(List.of(second, third)),
                        lostMajority(first)),
                fault(
                        "one-way",
                        "one-way partition between two nodes",
                        () -> network.wires.set(second.number, first.number, Link.CUT),
                        List.of(
                                new Wanted(List.of(first), "n2 reaches other nodes, but its packets do not reach n1"),
                                new Wanted(List.of(second), "n1 is alive, but receives no packets from n2"))),
                fault(
                        "loss",
                        "20 % of all frames lost",
                        () -> network.everywhere(FIFTH_LOST),
                        List.of(new Wanted(cluster.hosts(), "are being lost"))),
                fault("delay", "each frame delayed by 50 ms", () -> network.everywhere(FAR), List.of()),
                new Scene(
                        "address",
                        "a node killed and restarted at a new address under the same name",
                        this::comeBackElsewhere,
                        () -> proxies.start(cluster),
                        List.of()),
                new Scene(
                        "proxies",
                        "one node restarted, then another killed once all are healthy",
                        this::stopAndKill,
                        () -> {},
                        List.of()));
    }

    private static List<Wanted> lostMajority(Host host) {
        return List.of(new Wanted(List.of(host), host.name + " cannot reach a majority"));
    }

    private Scene fault(String name, String title, Runnable begin, List<Wanted> expectedReports) {
        return new Scene(name, title, begin, network.wires::heal, expectedReports);
    }

    private void comeBackElsewhere() {
        cluster.kill(third);
        network.move(third);
        cluster.start(third);
    }

    private void stopAndKill() {
        cluster.stop(second);
        cluster.start(second);
        cluster.awaitHealthy();
        cluster.kill(third);
        cluster.start(third);
    }
}
