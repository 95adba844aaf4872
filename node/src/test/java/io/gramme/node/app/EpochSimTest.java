package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskLatency.Access;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.topology.ProposalResult;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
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

    private static List<Process> three(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int port : PORTS) {
            nodes.add(cluster.start(new Spec("n" + (nodes.size() + 1), port, PORTS)));
        }
        cluster.runUntil("all ready", () -> nodes.stream().allMatch(one -> one.node.isReady()));
        cluster.run(Duration.ofSeconds(3));
        return nodes;
    }

    private static Ring readdressed(Process by, int member, int port) {
        Addresses addresses = new Addresses(
                "127.0.0.1:1", "127.0.0.1:2", SimCluster.address(port).toString());
        return ((Change.Changed) RingChanges.readdress(by.knownRing(), member, addresses, Set.of())).next();
    }

    private static List<ProposalResult> propose(Process by, Ring next) {
        List<ProposalResult> results = new ArrayList<>();
        by.node.control().execute(() -> by.node.register().propose(next, results::add));
        return results;
    }

    @Test
    void aDecidedEpochReachesEveryNode() throws Exception {
        SimCluster cluster = new SimCluster(41);
        List<Process> nodes = three(cluster);
        Ring next = readdressed(nodes.get(0), 1, 9999);
        List<ProposalResult> result = propose(nodes.get(0), next);
        cluster.runUntil("decided", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Decided(next));
        cluster.runUntil("everywhere", () -> nodes.stream().allMatch(one -> next.equals(one.ring())));
        cluster.runUntil(
                "in every view",
                () -> nodes.stream()
                        .allMatch(one -> one.node.views(0).current().epoch().equals(SECOND)));
    }

    @Test
    void oneOfTwoRacingProposersWinsAndTheOtherLearnsTheWinner() throws Exception {
        SimCluster cluster = new SimCluster(42);
        List<Process> nodes = three(cluster);
        List<ProposalResult> one = propose(nodes.get(0), readdressed(nodes.get(0), 0, 9001));
        List<ProposalResult> other = propose(nodes.get(1), readdressed(nodes.get(1), 1, 9002));
        cluster.runUntil("both told", () -> !one.isEmpty() && !other.isEmpty());
        ProposalResult.Decided won =
                (ProposalResult.Decided) (one.get(0) instanceof ProposalResult.Decided ? one.get(0) : other.get(0));
        ProposalResult.Lost lost =
                (ProposalResult.Lost) (one.get(0) instanceof ProposalResult.Lost ? one.get(0) : other.get(0));
        assertThat(lost.to()).isEqualTo(won.ring());
    }

    @Test
    void aMinorityDecidesNothing() throws Exception {
        SimCluster cluster = new SimCluster(43);
        List<Process> nodes = three(cluster);
        nodes.get(1).kill();
        nodes.get(2).kill();
        List<ProposalResult> result = propose(nodes.get(0), readdressed(nodes.get(0), 1, 9999));
        cluster.runUntil("told", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Unknown(false));
        assertThat(nodes.get(0).knownRing().epoch()).isEqualTo(Epoch.FIRST);
    }

    @Test
    void aMajorityWithASlowDiskDecides() throws Exception {
        SimCluster cluster = new SimCluster(45);
        List<Process> nodes = three(cluster);
        nodes.get(1).kill();
        nodes.get(2).spec.files.slowDown(new SlowAccess(cluster.loop, Access.FORCE, Duration.ofMillis(600)));
        Ring next = readdressed(nodes.get(0), 1, 9999);
        List<ProposalResult> result = propose(nodes.get(0), next);
        cluster.runUntil("told", () -> !result.isEmpty());
        assertThat(result.get(0)).isEqualTo(new ProposalResult.Decided(next));
    }

    @Test
    void aRestoredNodeDoesNotVoteUntilANewEpochNamesIt() throws Exception {
        SimCluster cluster = new SimCluster(44);
        List<Process> nodes = three(cluster);
        Process victim = nodes.get(2);
        SimFiles old = victim.spec.files.image(new Crash.SyncedOnly());
        victim.kill();
        Process later = cluster.start(victim.spec);
        cluster.run(Duration.ofSeconds(4));
        later.kill();
        victim.spec.files = old;
        Process restored = cluster.start(victim.spec);
        cluster.runUntil(
                "restored",
                () -> restored.node.identity().current().generation() == 1
                        && !restored.node.publisher().writeBlocks().contains(WriteBlock.RESTORED));
        cluster.run(Duration.ofSeconds(3));

        cluster.cut(List.of(nodes.get(1).spec.at), List.of(nodes.get(0).spec.at, restored.spec.at));
        List<ProposalResult> alone = propose(nodes.get(0), readdressed(nodes.get(0), 1, 9999));
        cluster.runUntil("told", () -> !alone.isEmpty());
        assertThat(alone.get(0)).isInstanceOf(ProposalResult.Unknown.class);

        cluster.net.heal();
        cluster.run(Duration.ofSeconds(20));
        List<ProposalResult> together = propose(nodes.get(0), readdressed(nodes.get(0), 0, 9998));
        cluster.runUntil("told", () -> !together.isEmpty());
        assertThat(together.get(0)).isInstanceOf(ProposalResult.Decided.class);

        cluster.run(Duration.ofSeconds(3));
        cluster.cut(List.of(nodes.get(1).spec.at), List.of(nodes.get(0).spec.at, restored.spec.at));
        List<ProposalResult> again = propose(nodes.get(0), readdressed(nodes.get(0), 0, 9997));
        cluster.runUntil("told", () -> !again.isEmpty());
        assertThat(again.get(0)).isInstanceOf(ProposalResult.Decided.class);
    }
}
