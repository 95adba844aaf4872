package io.gramme.node.app;

import static io.gramme.node.app.RingMoves.untilServing;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.names.DnsCache;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.cluster.transport.PeerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes that know each other by host name, while the addresses of those names change. */
class HostNamesSimTest {
    private static final int PORT = 7072;
    private static final String SEEDS = "n1.example:7072,n2.example:7072,n3.example:7072";

    private static Spec named(SimCluster cluster, int number) {
        Spec spec = new Spec("n" + number, PORT, List.of()).with("cluster.seeds", SEEDS);
        spec.host = "n" + number + ".example";
        moveTo(cluster, spec, "10.0.0." + number);
        return spec;
    }

    private static void moveTo(SimCluster cluster, Spec spec, String address) {
        spec.at = new PeerAddress(address, PORT);
        cluster.names.put(spec.host, List.of(address));
    }

    private static List<Process> three(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            nodes.add(cluster.start(named(cluster, number)));
        }
        untilServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(2));
        return nodes;
    }

    private static boolean isReachable(Process by, Process peer) {
        int ringIndex = peer.node.views(0).current().selfIndex();
        return by.node.membership().liveness(peer.node.identity().current().node()) == Liveness.ALIVE
                && by.node.views(0).current().peer(ringIndex).reachable();
    }

    /** Checks ten times a second for the given time. */
    private static void assertStaysReachable(SimCluster cluster, Process by, Process peer, Duration time) {
        for (long i = time.toMillis() / 100; i > 0; i--) {
            cluster.run(Duration.ofMillis(100));
            assertThat(isReachable(by, peer))
                    .as(by.spec.name + " sees " + peer.spec.name)
                    .isTrue();
        }
    }

    @Test
    void aNodeThatComesBackAtAnotherAddressUnderItsNameIsFoundAgain() throws Exception {
        SimCluster cluster = new SimCluster(71);
        List<Process> nodes = three(cluster);
        SimLoad load = new SimLoad(cluster, 71, 20, 20);
        load.start();
        cluster.run(Duration.ofSeconds(2));
        Process moved = nodes.get(1);
        moved.kill();
        cluster.run(Duration.ofSeconds(3));
        moveTo(cluster, moved.spec, "10.0.1.2");
        Process again = cluster.start(moved.spec);
        untilServing(cluster, List.of(again));
        cluster.run(Duration.ofSeconds(5));
        for (Process other : List.of(nodes.get(0), nodes.get(2))) {
            assertStaysReachable(cluster, other, again, Duration.ofSeconds(10));
        }
        int failed = load.failures.size();
        cluster.run(Duration.ofSeconds(5));
        load.stop();
        assertThat(load.failures).hasSize(failed);
        load.assertNothingLost();
    }

    @Test
    void twoNodesThatSwapAddressesAreFoundAgain() throws Exception {
        SimCluster cluster = new SimCluster(72);
        List<Process> nodes = three(cluster);
        nodes.get(1).kill();
        nodes.get(2).kill();
        moveTo(cluster, nodes.get(1).spec, "10.0.0.3");
        moveTo(cluster, nodes.get(2).spec, "10.0.0.2");
        List<Process> again = List.of(cluster.start(nodes.get(1).spec), cluster.start(nodes.get(2).spec));
        untilServing(cluster, again);
        cluster.run(Duration.ofSeconds(5));
        for (Process one : again) {
            assertStaysReachable(cluster, nodes.get(0), one, Duration.ofSeconds(10));
        }
    }

    @Test
    void aDnsOutageMakesNoNodeUnreachable() throws Exception {
        SimCluster cluster = new SimCluster(73);
        List<Process> nodes = three(cluster);
        cluster.names.clear();
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(60));
        List<PeerAddress> apart = List.of(nodes.get(1).spec.at);
        cluster.cut(apart, List.of(nodes.get(0).spec.at, nodes.get(2).spec.at));
        cluster.run(Duration.ofSeconds(30));
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(10));
        int lookups = cluster.lookups;
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(10));
        assertThat(cluster.lookups - lookups).as("lookups in 10 s").isBetween(1, 100);
    }

    @Test
    void anUnresolvableNameIsReportedAsItsNodesProblem() throws Exception {
        SimCluster cluster = new SimCluster(76);
        List<Process> nodes = three(cluster);
        Process moved = nodes.get(1);
        moved.kill();
        moved.spec.at = new PeerAddress("10.0.1.2", PORT);
        Process again = cluster.start(moved.spec);
        ClusterViews seen = nodes.get(0).node.views(0);
        int ringIndex = moved.node.views(0).current().selfIndex();
        // Until then the peers use the address from which n2 connected.
        cluster.run(Duration.ofMillis(DnsCache.SUGGESTION_MILLIS));
        SimLoad load = new SimLoad(cluster, 76, 20, 50);
        load.start();
        cluster.runUntil(
                "n2 is heard and not reached",
                () -> !seen.current().peer(ringIndex).problems().isEmpty());
        cluster.run(Duration.ofSeconds(30));
        assertThat(seen.current().peer(ringIndex).problems())
                .as("depending on whether a connection for TCP probes was opened before the address was dropped")
                .containsAnyOf(PeerProblem.FLAPPING, PeerProblem.NO_DATAGRAMS);
        assertThat(nodes.get(0).alarms())
                .anyMatch(text -> text.startsWith("n2 ") && text.contains("check its host name"));

        cluster.names.put("n2.example", List.of("10.0.1.2"));
        cluster.run(Duration.ofSeconds(5));
        assertStaysReachable(cluster, nodes.get(0), again, Duration.ofSeconds(10));
        load.stop();
        cluster.run(Duration.ofMinutes(3));
        assertThat(seen.current().peer(ringIndex).problems()).isEmpty();
    }

    @Test
    void usesTheAddressThatRespondsAmongSeveral() throws Exception {
        SimCluster cluster = new SimCluster(74);
        List<Spec> specs = List.of(named(cluster, 1), named(cluster, 2), named(cluster, 3));
        cluster.names.put("n2.example", List.of("2001:db8::2", "10.0.0.2"));
        List<Process> nodes = new ArrayList<>();
        for (Spec spec : specs) {
            nodes.add(cluster.start(spec));
        }
        untilServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(5));
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(10));
    }

    @Test
    void oneNameForAllNodesSufficesAsTheSeed() throws Exception {
        SimCluster cluster = new SimCluster(75);
        List<Process> nodes = three(cluster);
        Spec joiningNode = named(cluster, 4).with("cluster.seeds", "all.example:7072");
        cluster.names.put("all.example", List.of("10.0.0.4", "10.0.0.1", "10.0.0.2"));
        Process fourth = cluster.start(joiningNode);
        cluster.runUntil("n4 knows the ring", () -> fourth.ring() != null);
        cluster.runUntil(
                "n1 sees n4", () -> nodes.get(0).node.membership().members().size() == 4);
    }
}
