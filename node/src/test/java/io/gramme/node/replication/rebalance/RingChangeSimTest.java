package io.gramme.node.replication.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimLoad;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ring changes on complete nodes under load. */
@Tag("full")
class RingChangeSimTest {
    /**
     * Seeds 102 to 116 once timed out: a write whose owner changed in flight waited for a ring that the node already
     * had.
     */
    @ParameterizedTest
    @ValueSource(longs = {81, 102, 104, 116})
    void threeNodesBecomeFourAndThreeAgain(long seed) throws Exception {
        SimCluster cluster = new SimCluster(seed);
        List<Process> three = RingChangeFixture.startThreeNodes(cluster);
        SimLoad load = new SimLoad(cluster, 81, 100, 10);
        load.start();
        cluster.run(Duration.ofSeconds(5));
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        List<Process> four = List.of(three.get(0), three.get(1), three.get(2), fourth);
        Ring movingRing = RingChangeFixture.commit(cluster, three.get(1), RingChangeFixture.joinPlan(fourth));
        assertThat(movingRing.ownership().movingCount()).isPositive();
        RingChangeFixture.awaitBalanced(cluster, four);
        int[] loads = fourth.knownRing().ownership().current().loads(8);
        assertThat(loads[3]).isEqualTo(12);
        load.assertNothingLost();

        RingChangeFixture.commit(cluster, fourth, PlanRequest.of(new Edit.Leave(3)));
        RingChangeFixture.awaitBalanced(cluster, three);
        cluster.runUntil(
                "the fourth is out of the ring",
                () -> three.stream().allMatch(node -> node.knownRing().members().at(3) == null));
        load.stop();
        load.assertNothingLost();
        assertThat(load.failures).isEmpty();
        assertThat(load.acknowledgedWrites).isGreaterThan(500);
        three.forEach(node -> assertThat(node.alarms()).isEmpty());
        assertThat(three.get(0).node.events().eventsAfter(0))
                .anyMatch(event -> event.text().equals("n4 has left the ring"));
    }

    @Test
    void aNodeThatIsRemovedWhileItRunsReportsThatLast() throws Exception {
        SimCluster cluster = new SimCluster(83);
        List<Process> three = RingChangeFixture.startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        RingChangeFixture.commit(cluster, three.get(0), RingChangeFixture.joinPlan(fourth));
        RingChangeFixture.awaitBalanced(cluster, List.of(three.get(0), three.get(1), three.get(2), fourth));

        RingChangeFixture.commit(cluster, three.get(0), PlanRequest.of(new Edit.Leave(3)));
        RingChangeFixture.awaitBalanced(cluster, three);
        cluster.run(Duration.ofSeconds(90));

        // Until it receives the ring, the node cannot tell its removal from a network problem.
        assertThat(fourth.node.events().eventsAfter(0))
                .last()
                .matches(event -> event.text().startsWith("this node was removed from the ring"));
    }

    @Test
    void aDeadNodeIsReplaced() throws Exception {
        SimCluster cluster = new SimCluster(82);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        SimLoad load = new SimLoad(cluster, 82, 100, 10);
        load.start();
        cluster.run(Duration.ofSeconds(5));
        int deadIndex = RingChangeFixture.index(nodes.get(2));
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(10));
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        List<Process> remaining = List.of(nodes.get(0), nodes.get(1), fourth);
        Ring movingRing = RingChangeFixture.commit(
                cluster,
                nodes.get(0),
                PlanRequest.of(new Edit.Replace(deadIndex, RingChangeFixture.asJoiningNode(fourth))),
                Set.of(deadIndex));
        assertThat(movingRing.ownership().movingCount()).isEqualTo(16);
        RingChangeFixture.awaitBalanced(cluster, remaining);
        load.stop();
        load.assertNothingLost();
        assertThat(load.failures).isEmpty();
    }
}
