package io.gramme.node.cluster.membership;

import static io.gramme.node.app.RingChangeFixture.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.names.DnsCache;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.app.SimLoad;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.Addresses;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that know each other by host name, while the addresses of those names change. */
@Tag("full")
class HostNamesSimTest {
    private static final int PORT = 7072;
    private static final String SEEDS = "n1.example:7072,n2.example:7072,n3.example:7072";

    private static Spec nodeSpec(SimCluster cluster, int number) {
        Spec spec = new Spec("n" + number, PORT, List.of()).with("cluster.seeds", SEEDS);
        spec.host = "n" + number + ".example";
        moveTo(cluster, spec, "10.0.0." + number);
        return spec;
    }

    private static void moveTo(SimCluster cluster, Spec spec, String address) {
        spec.address = new PeerAddress(address, PORT);
        cluster.addressesByHost.put(spec.host, List.of(address));
    }

    private static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            nodes.add(cluster.start(nodeSpec(cluster, number)));
        }
        awaitServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(2));
        return nodes;
    }

    private static boolean isReachable(Process observer, Process peer) {
        int ringIndex = peer.node.views(0).current().selfIndex();
        return observer.node
                                .membership()
                                .liveness(peer.node.identity().current().node())
                        == Liveness.ALIVE
                && observer.node.views(0).current().peer(ringIndex).reachable();
    }

    /** Checks ten times a second for the given time. */
    private static void assertStaysReachable(SimCluster cluster, Process observer, Process peer, Duration duration) {
        for (long i = duration.toMillis() / 100; i > 0; i--) {
            cluster.run(Duration.ofMillis(100));
            assertThat(isReachable(observer, peer))
                    .as(observer.spec.name + " sees " + peer.spec.name)
                    .isTrue();
        }
    }

    @Test
    void aNodeThatComesBackAtAnotherAddressUnderItsNameIsFoundAgain() throws Exception {
        SimCluster cluster = new SimCluster(71);
        List<Process> nodes = startThreeNodes(cluster);
        SimLoad load = new SimLoad(cluster, 71, 20, 20);
        load.start();
        cluster.run(Duration.ofSeconds(2));
        Process moved = nodes.get(1);
        moved.kill();
        cluster.run(Duration.ofSeconds(3));
        moveTo(cluster, moved.spec, "10.0.1.2");
        Process restarted = cluster.start(moved.spec);
        awaitServing(cluster, List.of(restarted));
        cluster.run(Duration.ofSeconds(5));
        for (Process other : List.of(nodes.get(0), nodes.get(2))) {
            assertStaysReachable(cluster, other, restarted, Duration.ofSeconds(10));
        }
        int failuresBefore = load.failures.size();
        cluster.run(Duration.ofSeconds(5));
        load.stop();
        assertThat(load.failures).hasSize(failuresBefore);
        load.assertNothingLost();
    }

    @Test
    void gossipReachesAReplacementThatHasItsPredecessorsHostName() throws Exception {
        SimCluster cluster = new SimCluster(77);
        List<Process> nodes = startThreeNodes(cluster);
        SimLoad load = new SimLoad(cluster, 77, 20, 20);
        load.start();
        cluster.run(Duration.ofSeconds(2));
        int lostIndex = RingChangeFixture.index(nodes.get(1));
        nodes.get(1).kill();
        Spec spec = nodeSpec(cluster, 2);
        spec.address = new PeerAddress("10.0.1.2", PORT);
        cluster.addressesByHost.put(spec.host, List.of("10.0.0.2", "10.0.1.2"));
        Process empty = cluster.start(spec);
        nodes.set(1, empty);
        cluster.run(Duration.ofSeconds(30));
        Addresses addresses = new Addresses("n2.example:7070", "n2.example:7071", "n2.example:7072");
        JoiningNode joining = new JoiningNode(empty.node.membership().self(), "new", "a", 100, addresses);

        RingChangeFixture.commit(
                cluster, nodes.get(0), PlanRequest.of(new Edit.Replace(lostIndex, joining)), Set.of(lostIndex));
        RingChangeFixture.awaitBalanced(cluster, nodes);

        for (int second = 0; second < 180; second++) {
            cluster.run(Duration.ofSeconds(1));
            for (Process node : nodes) {
                assertThat(node.node
                                .views(0)
                                .current()
                                .peer(RingChangeFixture.index(empty))
                                .problems())
                        .as("on %s after %d s", node.spec.name, second)
                        .isEmpty();
            }
        }
    }

    @Test
    void twoNodesThatSwapAddressesAreFoundAgain() throws Exception {
        SimCluster cluster = new SimCluster(72);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(1).kill();
        nodes.get(2).kill();
        moveTo(cluster, nodes.get(1).spec, "10.0.0.3");
        moveTo(cluster, nodes.get(2).spec, "10.0.0.2");
        List<Process> restarted = List.of(cluster.start(nodes.get(1).spec), cluster.start(nodes.get(2).spec));
        awaitServing(cluster, restarted);
        cluster.run(Duration.ofSeconds(5));
        for (Process process : restarted) {
            assertStaysReachable(cluster, nodes.get(0), process, Duration.ofSeconds(10));
        }
    }

    @Test
    void aDnsOutageMakesNoNodeUnreachable() throws Exception {
        SimCluster cluster = new SimCluster(73);
        List<Process> nodes = startThreeNodes(cluster);
        cluster.addressesByHost.clear();
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(60));
        List<PeerAddress> isolated = List.of(nodes.get(1).spec.address);
        cluster.partition(isolated, List.of(nodes.get(0).spec.address, nodes.get(2).spec.address));
        cluster.run(Duration.ofSeconds(30));
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(10));
        int lookupsBefore = cluster.lookupCount;
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(10));
        assertThat(cluster.lookupCount - lookupsBefore).as("lookups in 10 s").isBetween(1, 100);
    }

    @Test
    void anUnresolvableNameIsReportedAsItsNodesProblem() throws Exception {
        SimCluster cluster = new SimCluster(76);
        List<Process> nodes = startThreeNodes(cluster);
        Process moved = nodes.get(1);
        moved.kill();
        moved.spec.address = new PeerAddress("10.0.1.2", PORT);
        Process restarted = cluster.start(moved.spec);
        ClusterViews views = nodes.get(0).node.views(0);
        int ringIndex = moved.node.views(0).current().selfIndex();
        // Until then the peers use the address from which n2 connected.
        cluster.run(Duration.ofMillis(DnsCache.SUGGESTION_TTL_MILLIS));
        SimLoad load = new SimLoad(cluster, 76, 20, 50);
        load.start();
        cluster.runUntil(
                "n2's packets arrive, but n2 is unreachable",
                () -> !views.current().peer(ringIndex).problems().isEmpty());
        cluster.run(Duration.ofSeconds(30));
        assertThat(views.current().peer(ringIndex).problems())
                .as("depending on whether a connection for TCP probes was opened before the address was dropped")
                .containsAnyOf(PeerProblem.FLAPPING, PeerProblem.NO_DATAGRAMS);
        assertThat(nodes.get(0).alarms())
                .anyMatch(text -> text.startsWith("n2 ") && text.contains("check its host name"));

        cluster.addressesByHost.put("n2.example", List.of("10.0.1.2"));
        cluster.run(Duration.ofSeconds(5));
        assertStaysReachable(cluster, nodes.get(0), restarted, Duration.ofSeconds(10));
        load.stop();
        cluster.run(Duration.ofMinutes(3));
        assertThat(views.current().peer(ringIndex).problems()).isEmpty();
    }

    @Test
    void usesTheAddressThatRespondsAmongSeveral() throws Exception {
        SimCluster cluster = new SimCluster(74);
        List<Spec> specs = List.of(nodeSpec(cluster, 1), nodeSpec(cluster, 2), nodeSpec(cluster, 3));
        cluster.addressesByHost.put("n2.example", List.of("2001:db8::2", "10.0.0.2"));
        List<Process> nodes = new ArrayList<>();
        for (Spec spec : specs) {
            nodes.add(cluster.start(spec));
        }
        awaitServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(5));
        assertStaysReachable(cluster, nodes.get(0), nodes.get(1), Duration.ofSeconds(10));
    }

    @Test
    void oneNameForAllNodesSufficesAsTheSeed() throws Exception {
        SimCluster cluster = new SimCluster(75);
        List<Process> nodes = startThreeNodes(cluster);
        Spec joiningSpec = nodeSpec(cluster, 4).with("cluster.seeds", "all.example:7072");
        cluster.addressesByHost.put("all.example", List.of("10.0.0.4", "10.0.0.1", "10.0.0.2"));
        Process fourth = cluster.start(joiningSpec);
        cluster.runUntil("n4 knows the ring", () -> fourth.ring() != null);
        cluster.runUntil(
                "n1 sees n4", () -> nodes.get(0).node.membership().members().size() == 4);
    }
}
