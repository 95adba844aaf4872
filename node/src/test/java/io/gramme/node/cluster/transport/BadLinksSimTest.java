package io.gramme.node.cluster.transport;

import static io.gramme.node.app.RingChangeFixture.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.app.SimLoad;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.cluster.transport.sim.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How nodes report faults of the network between them. */
@Tag("full")
class BadLinksSimTest {
    private static final int FIRST_PORT = 7100;

    private final SimCluster cluster = new SimCluster(91);
    private final List<Process> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = List.of(FIRST_PORT, FIRST_PORT + 100, FIRST_PORT + 200);
        for (int i = 0; i < 3; i++) {
            nodes.add(cluster.start(new Spec("n" + (i + 1), ports.get(i), ports)));
        }
        awaitServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(3));
    }

    private static Set<PeerProblem> problems(Process observer, Process peer) {
        return observer.node
                .views(0)
                .current()
                .peer(peer.node.views(0).current().selfIndex())
                .problems();
    }

    private static String lostMajority(Process observer) {
        return observer.node.views(0).current().lostMajorityMessage();
    }

    private static String host(Process node) {
        return node.spec.address.host();
    }

    @Test
    void onlyTheIsolatedNodeReportsALostMajorityWithinSeconds() {
        Process isolated = nodes.get(2);
        assertThat(lostMajority(isolated)).isEmpty();
        cluster.partition(
                List.of(isolated.spec.address), List.of(nodes.get(0).spec.address, nodes.get(1).spec.address));
        cluster.run(Duration.ofSeconds(4));
        assertThat(lostMajority(isolated))
                .startsWith("n3 cannot reach a majority of the nodes: no contact with n1, n2");
        assertThat(isolated.node.views(0).current().unreachableMembers()).containsExactly("n1", "n2");
        assertThat(lostMajority(nodes.get(0))).isEmpty();
        cluster.run(Duration.ofSeconds(5));
        assertThat(isolated.alarms()).anyMatch(text -> text.startsWith("n3 cannot reach a majority"));

        cluster.net.heal();
        cluster.run(Duration.ofSeconds(35));
        assertThat(lostMajority(isolated)).isEmpty();
        assertThat(isolated.node.events().eventsAfter(0))
                .anyMatch(event -> event.text().startsWith("resolved: n3 cannot reach a majority"));
        assertThat(nodes.get(0).alarms()).noneMatch(text -> text.contains("majority"));
    }

    @Test
    void bothEndsReportTheDirectionOfAOneWayFailure() {
        Process sender = nodes.get(0);
        Process receiver = nodes.get(1);
        cluster.net.blockOneWay(List.of(host(sender)), List.of(host(receiver)));
        cluster.run(Duration.ofSeconds(7));
        assertThat(problems(receiver, sender)).contains(PeerProblem.INBOUND_BLOCKED);
        assertThat(problems(sender, receiver)).contains(PeerProblem.OUTBOUND_BLOCKED);
        assertThat(receiver.alarms())
                .anyMatch(text -> text.startsWith("n1 reaches other nodes, but its packets do not reach n2"));
        assertThat(sender.alarms()).anyMatch(text -> text.startsWith("n2 is alive, but receives no packets from n1"));
        assertThat(problems(nodes.get(2), sender)).isEmpty();
        cluster.net.heal();
        cluster.run(Duration.ofSeconds(10));
        assertThat(problems(sender, receiver)).doesNotContain(PeerProblem.OUTBOUND_BLOCKED);
        assertThat(problems(receiver, sender)).doesNotContain(PeerProblem.INBOUND_BLOCKED);
    }

    @Test
    void reportsTwentyPercentPacketLoss() {
        cluster.net.setDefaultLink(Link.HEALTHY.with(new Link.Loss(0.2, 0, 0)));
        cluster.run(Duration.ofSeconds(6));
        assertThat(nodes).anyMatch(node -> node.alarms().stream().anyMatch(text -> text.contains("are being lost")));
    }

    @Test
    void aStoppedOrDeadNodeIsNotReportedAsABadLink() {
        nodes.get(2).stop();
        cluster.run(Duration.ofSeconds(15));
        assertThat(nodes.get(0).alarms()).isEmpty();
        assertThat(nodes.get(1).alarms()).isEmpty();
        nodes.get(1).kill();
        cluster.run(Duration.ofSeconds(15));
        assertThat(nodes.get(0).alarms())
                .hasSize(2)
                .anyMatch(text -> text.matches("n2 \\(.*\\) is dead"))
                .anyMatch(text -> text.startsWith(
                        "n1 cannot reach a majority of the nodes: no contact with n2, n3; either they are down or"));
    }

    @Test
    void aBusyClusterRaisesNoAlarms() {
        SimLoad load = new SimLoad(cluster, 91, 50, 20);
        load.start();
        cluster.run(Duration.ofMinutes(5));
        load.stop();
        nodes.forEach(node -> assertThat(node.alarms()).isEmpty());
    }
}
