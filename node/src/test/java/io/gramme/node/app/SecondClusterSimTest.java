package io.gramme.node.app;

import static io.gramme.node.app.ReadinessSimTest.firstReason;
import static io.gramme.node.app.ReadinessSimTest.unmetCodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.membership.JoinCandidates;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An initial member that has lost its data must not bootstrap a second cluster. */
@Tag("full")
class SecondClusterSimTest {
    private static final String ONE_SEED = "10.0.0.1:7072";
    private static final String THREE_SEEDS = "10.0.0.1:7072,10.0.0.2:7072,10.0.0.3:7072";
    private static final FormerMembership FORMER_MEMBERSHIP =
            new FormerMembership("n1.member", List.of(address(2), address(3)));

    private final SimCluster cluster = new SimCluster(50);

    private static PeerAddress address(int number) {
        return new PeerAddress("10.0.0." + number, 7072);
    }

    /** Returns a node with an empty disk. */
    private static Spec spec(int number, String seeds) {
        Spec spec = new Spec("n" + number, 7072, List.of())
                .with("cluster.seeds", seeds)
                .with("cluster.secret", "the secret of the simulated cluster");
        spec.address = address(number);
        return spec;
    }

    /** Starts the initial members, then grows the cluster to the given size. */
    private List<Process> startAndGrow(String seeds, int size) throws IOException {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            nodes.add(cluster.start(spec(number, seeds)));
        }
        Process first = nodes.get(0);
        cluster.runUntil(
                "all know each other", () -> first.node.membership().members().size() == size);
        List<Edit> joins = new ArrayList<>();
        new JoinCandidates(first.node.membership()).live().forEach(node -> joins.add(new Edit.Join(node)));
        RingChangeFixture.commit(cluster, first, new PlanRequest(joins, false));
        RingChangeFixture.awaitBalanced(cluster, nodes);
        return nodes;
    }

    private void assertAdmittedAsReplacement(Process emptyNode, Process member) {
        cluster.runUntil("it has a ring", () -> emptyNode.ring() != null);
        assertThat(emptyNode.knownRing().shape().cluster())
                .isEqualTo(member.knownRing().shape().cluster());
        cluster.run(Duration.ofSeconds(5));
        assertThat(unmetCodes(emptyNode)).containsExactly("replacement");
        // A member that gossip happened to miss learns of the node from the next full state exchange.
        cluster.runUntil(
                "the member offers it as a candidate",
                () -> new JoinCandidates(member.node.membership())
                        .live().stream().anyMatch(node -> node.name().startsWith(emptyNode.spec.name + "~")));
    }

    private static List<String> problems(Process process) {
        return NodeHealth.sample(process.node).problems().stream()
                .map(problem -> problem.member() + " " + problem.reason())
                .toList();
    }

    private void allowBootstrap(Process process) {
        process.node.control().execute(() -> process.node.ringService().allowBootstrap());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 150})
    void theOnlySeedJoinsTheMembersThatStillContactItsAddress(int secondsDown) throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.get(0).kill();
        cluster.run(Duration.ofSeconds(secondsDown));

        assertAdmittedAsReplacement(cluster.start(spec(1, ONE_SEED)), nodes.get(1));
    }

    @Test
    void theOnlySeedJoinsAfterACleanStop() throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.get(0).stop();
        cluster.run(Duration.ofSeconds(10));

        assertAdmittedAsReplacement(cluster.start(spec(1, ONE_SEED)), nodes.get(1));
    }

    @Test
    void aRecordedMemberWaitsWhileItsPeersAreDownAndJoinsWhenTheyReturn() throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.forEach(Process::kill);
        Process emptyNode = startFirstWithOnlyItsMemberFile();
        cluster.run(Duration.ofSeconds(30));

        assertThat(unmetCodes(emptyNode)).containsExactly("bootstrap");
        assertThat(firstReason(emptyNode)).contains("n1.member", "gramme cluster bootstrap --admin http://");
        assertAdmittedAsReplacement(emptyNode, cluster.start(nodes.get(1).spec));
    }

    /** The members cannot reach the node's new address, as when DNS is stale. */
    @Test
    void theOnlySeedFindsTheClusterAtAConfiguredContact() throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.get(0).kill();
        Spec moved = spec(1, "10.0.0.9:7072").with("bootstrap.contacts", "10.0.0.2:7072,10.0.0.8:7072");
        moved.address = address(9);

        assertAdmittedAsReplacement(cluster.start(moved), nodes.get(1));
    }

    @Test
    void threeEmptySeedsJoinTheMembersThatWereAddedLater() throws Exception {
        List<Process> nodes = startAndGrow(THREE_SEEDS, 5);
        nodes.subList(0, 3).forEach(Process::kill);
        cluster.run(Duration.ofSeconds(10));
        List<Process> emptyNodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            emptyNodes.add(cluster.start(spec(number, THREE_SEEDS)));
        }

        emptyNodes.forEach(node -> assertAdmittedAsReplacement(node, nodes.get(3)));
    }

    @Test
    void recordedMembersBootstrapAgainOnlyWhenEachIsAllowedTo() throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Spec spec = spec(number, THREE_SEEDS);
            spec.formerMembership = FORMER_MEMBERSHIP;
            nodes.add(cluster.start(spec));
        }
        for (Process node : nodes) {
            cluster.run(Duration.ofSeconds(10));
            assertThat(nodes).allMatch(each -> each.ring() == null);
            allowBootstrap(node);
        }
        RingChangeFixture.awaitServing(cluster, nodes);
    }

    @Test
    void withoutAutomaticBootstrapANewNodeWaitsForTheCommand() throws Exception {
        Process node = cluster.start(spec(1, ONE_SEED).with("bootstrap.auto", "false"));
        cluster.run(Duration.ofSeconds(20));
        assertThat(firstReason(node)).contains("bootstrap.auto is false");

        allowBootstrap(node);
        cluster.runUntil("it is ready", () -> unmetCodes(node).isEmpty());
    }

    @Test
    void bothSidesReportASecondClusterUntilTheContactsStop() throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.forEach(Process::kill);
        Process second = cluster.start(spec(1, ONE_SEED));
        cluster.runUntil("it has bootstrapped", () -> unmetCodes(second).isEmpty());
        assertThat(problems(second)).isEmpty();

        Process member = cluster.start(nodes.get(1).spec);
        for (int seconds : new int[] {5, 150}) {
            cluster.run(Duration.ofSeconds(seconds));
            assertThat(problems(second)).containsExactly("n1 other-cluster");
            assertThat(unmetCodes(second)).containsExactly("other-cluster");
            assertThat(problems(member)).contains("n1 other-cluster");
        }

        member.kill();
        cluster.run(Duration.ofMinutes(2));
        assertThat(problems(second)).isEmpty();
    }

    @Test
    void aNodeStopsCallingItsFormerPeersOnceItHasBootstrapped() throws Exception {
        List<Process> nodes = startAndGrow(ONE_SEED, 3);
        nodes.forEach(Process::kill);
        Process second = startFirstWithOnlyItsMemberFile();
        cluster.run(Duration.ofSeconds(10));
        allowBootstrap(second);
        cluster.runUntil("it has bootstrapped", () -> unmetCodes(second).isEmpty());

        Process member = cluster.start(nodes.get(1).spec);
        cluster.run(Duration.ofSeconds(5));
        assertThat(problems(member)).contains("n1 other-cluster").doesNotContain("n2 other-cluster");
    }

    @Test
    void aClusterWithAnotherSecretDoesNotKeepANodeFromBootstrapping() throws Exception {
        startAndGrow(ONE_SEED, 3).get(0).kill();
        Process unrelated = cluster.start(spec(1, ONE_SEED).with("cluster.secret", "the secret of another cluster"));
        cluster.run(Duration.ofSeconds(40));

        assertThat(unmetCodes(unrelated)).isEmpty();
        assertThat(problems(unrelated)).isEmpty();
    }

    @Test
    void anInitialMemberReportsTheMissingInitialMembers() throws Exception {
        Process first = cluster.start(spec(1, THREE_SEEDS));
        cluster.start(spec(2, THREE_SEEDS));
        cluster.run(Duration.ofSeconds(5));

        assertThat(firstReason(first)).contains("waiting for the initial members at 10.0.0.3:7072;");
    }

    private Process startFirstWithOnlyItsMemberFile() throws Exception {
        Spec wiped = spec(1, ONE_SEED);
        wiped.formerMembership = FORMER_MEMBERSHIP;
        return cluster.start(wiped);
    }
}
