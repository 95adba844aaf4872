package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.hosts.HealthReportCheck.ExpectedReport;
import java.util.List;

/** The faults and changes, in execution order. */
final class Scenarios {
    static final List<String> NAMES =
            List.of("quiet", "cut", "majority", "one-way", "loss", "delay", "address", "proxies", "six");

    private static final Link LOSSY_LINK = new Link(0.2, 0);
    private static final Link DELAYED_LINK = new Link(0, 50);

    private final Network network;
    private final Cluster cluster;
    private final Proxies proxies;
    private final Host first;
    private final Host second;
    private final Host third;

    Scenarios(Network network, Cluster cluster, Proxies proxies) {
        this.network = network;
        this.cluster = cluster;
        this.proxies = proxies;
        this.first = cluster.hosts().get(0);
        this.second = cluster.hosts().get(1);
        this.third = cluster.hosts().get(2);
    }

    /** Returns all scenarios except those that need a separate cluster. */
    List<Scenario> all() {
        return List.of(
                new Scenario("quiet", "no fault", () -> {}, () -> {}, List.of()),
                networkFault(
                        "cut", "one node cut off", () -> network.partition(List.of(third)), lostMajorityReports(third)),
                networkFault(
                        "majority",
                        "clients and one node partitioned from the majority",
                        () -> network.partition(List.of(second, third)),
                        lostMajorityReports(first)),
                networkFault(
                        "one-way",
                        "one-way partition between two nodes",
                        () -> network.virtualSwitch.setLink(second.number, first.number, Link.CUT),
                        List.of(
                                new ExpectedReport(
                                        List.of(first), "n2 reaches other nodes, but its packets do not reach n1"),
                                new ExpectedReport(List.of(second), "n1 is alive, but receives no packets from n2"))),
                networkFault(
                        "loss",
                        "20 % of all frames lost",
                        () -> network.setAllLinks(LOSSY_LINK),
                        List.of(new ExpectedReport(cluster.hosts(), "are being lost"))),
                networkFault(
                        "delay", "each frame delayed by 50 ms", () -> network.setAllLinks(DELAYED_LINK), List.of()),
                new Scenario(
                        "address",
                        "a node killed and restarted at a new address under the same name",
                        this::restartAtNewAddress,
                        () -> proxies.start(cluster),
                        List.of()),
                new Scenario(
                        "proxies",
                        "one node restarted, then another killed once all are healthy",
                        this::restartThenKill,
                        () -> {},
                        List.of()));
    }

    private static List<ExpectedReport> lostMajorityReports(Host host) {
        return List.of(new ExpectedReport(List.of(host), host.name + " cannot reach a majority"));
    }

    private Scenario networkFault(String name, String title, Runnable inject, List<ExpectedReport> expectedReports) {
        return new Scenario(name, title, inject, network.virtualSwitch::heal, expectedReports);
    }

    private void restartAtNewAddress() {
        cluster.kill(third);
        network.changeAddress(third);
        cluster.start(third);
    }

    private void restartThenKill() {
        cluster.stop(second);
        cluster.start(second);
        cluster.awaitHealthy();
        cluster.kill(third);
        cluster.start(third);
    }
}
