package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.app.SlowDisk;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskLatency.Access;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A majority of the group that an epoch names decides the next one. */
class EpochSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);
    private static final Epoch SECOND = Epoch.FIRST.next();

    private static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, PORTS)));
        }
        cluster.runUntil("all ready", () -> nodes.stream().allMatch(process -> process.node.isReady()));
        cluster.run(Duration.ofSeconds(3));
        return nodes;
    }

    private static Ring readdressedRing(Process proposer, int member, int port) {
        Addresses addresses = new Addresses(
                "127.0.0.1:1", "127.0.0.1:2", SimCluster.address(port).toString());
        return ((ChangeResult.Changed) RingChanges.updateAddresses(proposer.knownRing(), member, addresses, Set.of()))
                .next();
    }

    private static List<ProposalResult> propose(Process proposer, Ring next) {
        List<ProposalResult> results = new ArrayList<>();
        proposer.node.control().execute(() -> proposer.node.ringRegister().propose(next, results::add));
        return results;
    }

    @Test
    void aDecidedEpochReachesEveryNode() throws Exception {
        SimCluster cluster = new SimCluster(41);
        List<Process> nodes = startThreeNodes(cluster);
        Ring next = readdressedRing(nodes.get(0), 1, 9999);
        List<ProposalResult> result = propose(nodes.get(0), next);
        cluster.runUntil("decided", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Decided(next));
        cluster.runUntil("everywhere", () -> nodes.stream().allMatch(member -> next.equals(member.ring())));
        cluster.runUntil(
                "in every view",
                () -> nodes.stream()
                        .allMatch(process ->
                                process.node.views(0).current().epoch().equals(SECOND)));
    }

    @Test
    void oneOfTwoRacingProposersWinsAndTheOtherLearnsTheWinner() throws Exception {
        SimCluster cluster = new SimCluster(42);
        List<Process> nodes = startThreeNodes(cluster);
        List<ProposalResult> firstResults = propose(nodes.get(0), readdressedRing(nodes.get(0), 0, 9001));
        List<ProposalResult> secondResults = propose(nodes.get(1), readdressedRing(nodes.get(1), 1, 9002));
        cluster.runUntil("both proposals complete", () -> !firstResults.isEmpty() && !secondResults.isEmpty());
        ProposalResult.Decided won = (ProposalResult.Decided)
                (firstResults.get(0) instanceof ProposalResult.Decided ? firstResults.get(0) : secondResults.get(0));
        ProposalResult.Superseded lost = (ProposalResult.Superseded)
                (firstResults.get(0) instanceof ProposalResult.Superseded ? firstResults.get(0) : secondResults.get(0));
        assertThat(lost.winner()).isEqualTo(won.ring());
    }

    @Test
    void aMinorityDecidesNothing() throws Exception {
        SimCluster cluster = new SimCluster(43);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(1).kill();
        nodes.get(2).kill();
        List<ProposalResult> result = propose(nodes.get(0), readdressedRing(nodes.get(0), 1, 9999));
        cluster.runUntil("the proposal completes", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Unknown(false));
        assertThat(nodes.get(0).knownRing().epoch()).isEqualTo(Epoch.FIRST);
    }

    @Test
    void aMajorityWithASlowDiskDecides() throws Exception {
        SimCluster cluster = new SimCluster(45);
        List<Process> nodes = startThreeNodes(cluster);
        nodes.get(1).kill();
        nodes.get(2).spec.files.setLatency(new SlowDisk(cluster.loop, Access.FORCE, Duration.ofMillis(600)));
        Ring next = readdressedRing(nodes.get(0), 1, 9999);
        List<ProposalResult> result = propose(nodes.get(0), next);
        cluster.runUntil("the proposal completes", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Decided(next));
    }

    @Test
    void aRestoredNodeDoesNotVoteUntilANewEpochNamesIt() throws Exception {
        SimCluster cluster = new SimCluster(44);
        List<Process> nodes = startThreeNodes(cluster);
        Process victim = nodes.get(2);
        SimFiles oldDisk = victim.spec.files.crashImage(new Crash.SyncedOnly());
        victim.kill();
        Process restarted = cluster.start(victim.spec);
        cluster.run(Duration.ofSeconds(4));
        restarted.kill();
        victim.spec.files = oldDisk;
        // Otherwise the other two would at once decide the epoch that returns its vote.
        cluster.partition(List.of(nodes.get(1).spec.address), List.of(nodes.get(0).spec.address, victim.spec.address));
        Process restored = cluster.start(victim.spec);
        cluster.runUntil("restored", () -> restored.node.identity().current().generation() == 1);
        cluster.run(Duration.ofSeconds(3));

        List<ProposalResult> withoutMajority = propose(nodes.get(0), readdressedRing(nodes.get(0), 1, 9999));
        cluster.runUntil("the proposal completes", () -> !withoutMajority.isEmpty());
        assertThat(withoutMajority.get(0)).isInstanceOf(ProposalResult.Unknown.class);

        cluster.net.heal();
        cluster.run(Duration.ofSeconds(20));
        List<ProposalResult> afterHeal = propose(nodes.get(0), readdressedRing(nodes.get(0), 0, 9998));
        cluster.runUntil("the proposal completes", () -> !afterHeal.isEmpty());
        assertThat(afterHeal.get(0)).isInstanceOf(ProposalResult.Decided.class);

        cluster.run(Duration.ofSeconds(3));
        cluster.partition(
                List.of(nodes.get(1).spec.address), List.of(nodes.get(0).spec.address, restored.spec.address));
        List<ProposalResult> withRestoredVoter = propose(nodes.get(0), readdressedRing(nodes.get(0), 0, 9997));
        cluster.runUntil("the proposal completes", () -> !withRestoredVoter.isEmpty());
        assertThat(withRestoredVoter.get(0)).isInstanceOf(ProposalResult.Decided.class);
    }
}
