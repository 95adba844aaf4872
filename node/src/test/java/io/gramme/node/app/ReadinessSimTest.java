package io.gramme.node.app;

import static io.gramme.node.app.RingChangeFixture.awaitBalanced;
import static io.gramme.node.app.RingChangeFixture.commit;
import static io.gramme.node.app.RingChangeFixture.index;
import static io.gramme.node.app.RingChangeFixture.put;
import static io.gramme.node.app.RingChangeFixture.startThreeNodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An orchestrator stops the next node as soon as the previous one is ready, so "ready" must mean "is a replica". */
@Tag("full")
class ReadinessSimTest {
    private static final int PORT = 7072;

    static List<String> unmetCodes(Process process) {
        return Readiness.unmetConditions(process.node).stream()
                .map(UnmetCondition::code)
                .toList();
    }

    static String firstReason(Process process) {
        return Readiness.unmetConditions(process.node).get(0).text();
    }

    private static void awaitReady(SimCluster cluster, Process process) {
        cluster.runUntil(
                process.spec.name + " is ready", () -> unmetCodes(process).isEmpty());
    }

    private static void assertWrites(SimCluster cluster, Process coordinator, int w) {
        assertThat(put(cluster, coordinator, Key.of("b", "at-" + coordinator.spec.name), "v", w))
                .as("a write at " + coordinator.spec.name)
                .isInstanceOf(WriteResult.Written.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"name and address", "name", "address"})
    void aNodeWithAnEmptyDiskIsNotReadyUntilItHasReplacedTheMemberAndHasItsData(String reusedParts) throws Exception {
        SimCluster cluster = new SimCluster(1);
        List<Process> nodes = startThreeNodes(cluster);
        Process lost = nodes.get(1);
        lost.kill();
        Process wiped = cluster.start(new Spec(
                reusedParts.contains("name") ? "n2" : "n9",
                reusedParts.contains("address") ? 7172 : 7972,
                RingChangeFixture.PORTS));
        cluster.run(Duration.ofSeconds(70));

        JoiningNode candidate =
                new JoinCandidates(nodes.get(0).node.membership()).live().get(0);
        assertThat(unmetCodes(wiped)).containsExactly("replacement");
        assertThat(firstReason(wiped)).contains("gramme plan replace n2 " + candidate.name() + ",");

        PlanRequest plan = new PlanRequest(List.of(new Edit.Replace(index(lost), candidate)), false);
        commit(cluster, nodes.get(0), plan, Set.of(index(lost)));
        cluster.runUntil("it has the new ring", () -> !unmetCodes(wiped).contains("replacement"));
        assertThat(unmetCodes(wiped)).containsExactly("refill");

        awaitReady(cluster, wiped);
        for (int partition = 0; partition < 16; partition++) {
            assertThat(wiped.knownRing().isOwner(partition, index(wiped))).isTrue();
        }
    }

    @Test
    void aNewNodeIsReadyBeforeAndWhileItJoinsButNotAfterItsRemoval() throws Exception {
        SimCluster cluster = new SimCluster(2);
        List<Process> nodes = new ArrayList<>(startThreeNodes(cluster));
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        awaitReady(cluster, fourth);

        commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(fourth));
        cluster.runUntil(
                "it has the new ring", () -> fourth.knownRing().ownership().movingCount() > 0);
        assertThat(unmetCodes(fourth)).isEmpty();
        nodes.add(fourth);
        awaitBalanced(cluster, nodes);

        commit(cluster, nodes.get(0), new PlanRequest(List.of(new Edit.Leave(index(fourth))), false));
        cluster.runUntil("it is out of service", () -> !unmetCodes(fourth).isEmpty());
        assertThat(unmetCodes(fourth)).containsExactly("removed");
        assertThat(String.valueOf(ServingCheck.refusal(fourth.node.views(0).current(), fourth.knownRing())))
                .contains("was removed from the cluster");
    }

    private static List<Process> threeWithHostNames(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Spec spec = new Spec("n" + number, PORT, List.of())
                    .with("cluster.seeds", "n1.example:7072,n2.example:7072,n3.example:7072");
            spec.host = "n" + number + ".example";
            spec.address = new PeerAddress("10.0.0." + number, PORT);
            cluster.addressesByHost.put(spec.host, List.of(spec.address.host()));
            nodes.add(cluster.start(spec));
        }
        nodes.forEach(node -> awaitReady(cluster, node));
        cluster.run(Duration.ofSeconds(2));
        return nodes;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aRollingRestartAtNewAddressesKeepsQuorumsWhileDnsIsStale(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> nodes = threeWithHostNames(cluster);
        for (int i = 2; i >= 0; i--) {
            Process original = nodes.get(i);
            original.stop();
            cluster.alive().forEach(node -> assertWrites(cluster, node, 2));
            Spec spec = original.spec;
            spec.address = new PeerAddress("10.0.1." + (i + 1), PORT);
            cluster.loop.schedule(
                    Duration.ofSeconds(30).toNanos(),
                    "DNS update",
                    () -> cluster.addressesByHost.put(spec.host, List.of(spec.address.host())));
            nodes.set(i, cluster.start(spec));
            awaitReady(cluster, nodes.get(i));
            // The interval between two readiness probes.
            cluster.run(Duration.ofSeconds(1));
        }
        nodes.forEach(node -> assertWrites(cluster, node, 3));
    }

    @Test
    void peersUseTheAddressFromWhichANodeConnectedWhileItsNameIsStale() throws Exception {
        SimCluster cluster = new SimCluster(4);
        List<Process> nodes = threeWithHostNames(cluster);
        Process moved = nodes.get(2);
        moved.kill();
        moved.spec.address = new PeerAddress("10.0.1.3", PORT);
        Process restarted = cluster.start(moved.spec);
        cluster.run(Duration.ofSeconds(6));

        assertThat(unmetCodes(restarted)).isEmpty();
        assertWrites(cluster, nodes.get(0), 3);
        assertWrites(cluster, nodes.get(1), 3);
    }

    @Test
    void oneUnreachablePeerDelaysReadinessByAMinuteAtMost() throws Exception {
        SimCluster cluster = new SimCluster(5);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(2).kill();
        cluster.partition(List.of(nodes.get(1).spec.address), List.of(nodes.get(2).spec.address));
        Process restarted = cluster.start(nodes.get(2).spec);

        cluster.run(Duration.ofSeconds(55));
        assertThat(unmetCodes(restarted)).containsExactly("peers");
        assertThat(firstReason(restarted)).startsWith("connections to and from n2;");

        cluster.run(Duration.ofSeconds(10));
        assertThat(unmetCodes(restarted)).isEmpty();
        assertThat(restarted.alarms()).anyMatch(text -> text.startsWith("connections to or from n2 are still missing"));
    }

    @Test
    void aDeadPeerDoesNotKeepARestartedNodeUnready() throws Exception {
        SimCluster cluster = new SimCluster(6);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(1).kill();
        cluster.run(Duration.ofSeconds(30));
        nodes.get(2).kill();
        Process restarted = cluster.start(nodes.get(2).spec);
        cluster.run(Duration.ofSeconds(5));

        assertThat(unmetCodes(restarted)).isEmpty();
    }

    /** The power cut leaves the peers' connections half open, and the failure detector has no time to notice. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSecondFailureRightAfterAnUnnoticedRestartKeepsTheQuorum(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> nodes = startThreeNodes(cluster);
        assertWrites(cluster, nodes.get(0), 3);
        nodes.get(2).kill();
        Process restarted = cluster.start(nodes.get(2).spec);
        RingChangeFixture.awaitServing(cluster, List.of(restarted));
        cluster.run(Duration.ofMillis(100));
        nodes.get(1).kill();

        assertWrites(cluster, nodes.get(0), 2);
    }
}
