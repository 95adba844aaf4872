package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.gossip.MemberView;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.ring.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which members gossip a new epoch, and when. */
class EpochGossipSimTest {
    private static final int NODES = 12;

    @Test
    void onlyTheVotersAndTheProposerAnnounceAnEpochAtOnce() throws Exception {
        SimCluster cluster = new SimCluster(3);
        List<Integer> ports =
                IntStream.range(0, NODES).mapToObj(i -> 7072 + 100 * i).toList();
        List<Process> nodes = new ArrayList<>();
        for (int port : ports) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, ports)));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        cluster.run(Duration.ofSeconds(15));
        Process proposer =
                nodes.stream().filter(node -> !isVoter(node)).findFirst().orElseThrow();
        Epoch next = proposer.knownRing().epoch().next();

        // This weight changes no owner, so the plan takes a single epoch.
        PlanService plans = proposer.node.rebalancer().plans();
        proposer.node
                .control()
                .execute(() -> plans.stage(
                        new PlanEdit.SetWeight("n1", 101),
                        Deadline.NONE,
                        staged -> plans.commit(
                                ((PlanResult.Staged) staged).plan().etag(), false, Deadline.NONE, result -> {})));
        cluster.runUntil(
                "all have the ring",
                () -> nodes.stream().allMatch(node -> node.knownRing().epoch().equals(next)));

        assertThat(nodes)
                .allSatisfy(node -> assertThat(announces(node, next))
                        .as(node.spec.name)
                        .isEqualTo(isVoter(node) || node.equals(proposer)));
        cluster.runUntil("all announce it", () -> nodes.stream().allMatch(node -> announces(node, next)));
    }

    private static boolean isVoter(Process node) {
        return node.knownRing().voters().contains(RingChangeFixture.index(node));
    }

    private static boolean announces(Process node, Epoch epoch) {
        Membership membership = node.node.membership();
        MemberView self = membership.member(membership.self()).orElseThrow();
        return Membership.epochOf(self).equals(epoch);
    }
}
