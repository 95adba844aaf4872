package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.PlanRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that begin with an empty disk after the cluster's secret has been replaced. */
@Tag("full")
class SharedKeysSimTest {
    private static final String OLD_SECRET = "the secret of the founders";
    private static final String NEW_SECRET = "the secret that came after it";

    private static Spec spec(int number, String secret) {
        return new Spec("n" + number, 7072 + 100 * (number - 1), RingChangeFixture.PORTS)
                .with("cluster.secret", secret);
    }

    /** Three nodes whose secret was rotated in the three rounds that the manual describes. */
    private static List<Process> startAndRotate(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            nodes.add(cluster.start(spec(number, OLD_SECRET)));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        rollingRestart(cluster, nodes, OLD_SECRET, NEW_SECRET);
        rollingRestart(cluster, nodes, NEW_SECRET, OLD_SECRET);
        rollingRestart(cluster, nodes, NEW_SECRET, "");
        return nodes;
    }

    private static void rollingRestart(SimCluster cluster, List<Process> nodes, String secret, String previousSecret)
            throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).stop();
            Spec spec = nodes.get(i).spec;
            nodes.set(
                    i,
                    cluster.start(spec.with("cluster.secret", secret).with("cluster.previousSecret", previousSecret)));
            RingChangeFixture.awaitServing(cluster, nodes);
        }
    }

    @Test
    void partitionsMoveToANodeThatNeverHadTheOriginalSecret() throws Exception {
        SimCluster cluster = new SimCluster(91);
        List<Process> nodes = startAndRotate(cluster);
        SimLoad load = new SimLoad(cluster, 91, 50, 10);
        load.start();
        Process fourth = cluster.start(spec(4, NEW_SECRET));
        cluster.runUntil("the new node has the ring", () -> fourth.ring() != null);
        RingChangeFixture.commit(cluster, nodes.get(0), RingChangeFixture.joinPlan(fourth));
        nodes.add(fourth);
        RingChangeFixture.awaitBalanced(cluster, nodes);
        load.stop();
        load.assertNothingLost();
        assertThat(fourth.knownRing().ownership().current().loads(8)[3]).isEqualTo(12);
    }

    @Test
    void dataFromBeforeTheRotationMovesToMembersThatLostTheirDisks() throws Exception {
        LostNodesFixture fixture = new LostNodesFixture(94, Map.of("cluster.secret", OLD_SECRET));
        fixture.writeAll(3);
        List<Process> nodes = new ArrayList<>(fixture.cluster.alive());
        rollingRestart(fixture.cluster, nodes, OLD_SECRET, NEW_SECRET);
        rollingRestart(fixture.cluster, nodes, NEW_SECRET, OLD_SECRET);
        rollingRestart(fixture.cluster, nodes, NEW_SECRET, "");

        // In the end, no node is left that has ever known the first secret.
        for (int i = 0; i < nodes.size(); i++) {
            int lostIndex = RingChangeFixture.index(nodes.get(i));
            nodes.get(i).kill();
            Process empty = fixture.cluster.start(spec(i + 1, NEW_SECRET));
            nodes.set(i, empty);
            fixture.cluster.runUntil("the empty node has the ring", () -> empty.ring() != null);
            JoiningNode joining = RingChangeFixture.asJoiningNode(empty);
            JoiningNode renamed =
                    new JoiningNode(joining.id(), "new" + i, joining.zone(), joining.weight(), joining.addresses());
            RingChangeFixture.commit(
                    fixture.cluster, nodes.get((i + 1) % 3), PlanRequest.of(new Edit.Replace(lostIndex, renamed)));
            RingChangeFixture.awaitBalanced(fixture.cluster, nodes);
        }

        fixture.awaitFound(LostNodesFixture.KEYS);
    }

    @Test
    void aCrashBetweenTheFirstRingAndTheKeysLeavesNoOtherKeys() throws Exception {
        SimCluster cluster = new SimCluster(92);
        List<Process> nodes = startAndRotate(cluster);
        Process fourth = cluster.start(spec(4, NEW_SECRET));
        cluster.runUntil("the ring is on its disk", () -> readCell(fourth, NodeDisk.Cell.RING).length > 0);
        assertThat(readCell(fourth, NodeDisk.Cell.KEYS)).isEmpty();
        fourth.kill();
        Process restarted = cluster.start(fourth.spec);
        RingChangeFixture.awaitServing(cluster, List.of(restarted));
        assertThat(readCell(restarted, NodeDisk.Cell.KEYS)).isEqualTo(readCell(nodes.get(0), NodeDisk.Cell.KEYS));
    }

    /** Older releases cannot report their keys, and the dead node may never return. */
    @Test
    void aJoiningNodeAmongOlderReleasesDoesNotWaitForADeadOne() throws Exception {
        SimCluster cluster = new SimCluster(93);
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Spec spec = spec(number, OLD_SECRET);
            spec.codec = ReleasedCodec::new;
            spec.maxLevel = FeatureLevel.FIRST;
            nodes.add(cluster.start(spec));
        }
        RingChangeFixture.awaitServing(cluster, nodes);
        nodes.get(2).kill();
        Process fourth = cluster.start(spec(4, OLD_SECRET));
        cluster.runUntil("it is ready", () -> fourth.node.isReady());
        assertThat(readCell(fourth, NodeDisk.Cell.KEYS)).isEqualTo(readCell(nodes.get(0), NodeDisk.Cell.KEYS));
    }

    private static byte[] readCell(Process process, NodeDisk.Cell cell) {
        try {
            return cell.in(process.spec.files).read().orElse(new byte[0]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
