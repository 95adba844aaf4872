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
import org.junit.jupiter.api.Test;

/** Nodes that begin with an empty disk after the cluster's secret has been replaced. */
class SharedKeysSimTest {
    private static final String FIRST = "the secret of the founders";
    private static final String SECOND = "the secret that came after it";

    private static Spec spec(int number, String secret) {
        return new Spec("n" + number, 7072 + 100 * (number - 1), RingMoves.PORTS).with("cluster.secret", secret);
    }

    /** Three nodes whose secret was rotated in the three rounds that the manual describes. */
    private static List<Process> rotated(SimCluster cluster) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            nodes.add(cluster.start(spec(number, FIRST)));
        }
        RingMoves.untilServing(cluster, nodes);
        round(cluster, nodes, FIRST, SECOND);
        round(cluster, nodes, SECOND, FIRST);
        round(cluster, nodes, SECOND, "");
        return nodes;
    }

    private static void round(SimCluster cluster, List<Process> nodes, String current, String previous)
            throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).stop();
            Spec spec = nodes.get(i).spec;
            nodes.set(i, cluster.start(spec.with("cluster.secret", current).with("cluster.previousSecret", previous)));
            RingMoves.untilServing(cluster, nodes);
        }
    }

    @Test
    void partitionsMoveToANodeThatNeverHadTheOriginalSecret() throws Exception {
        SimCluster cluster = new SimCluster(91);
        List<Process> nodes = rotated(cluster);
        SimLoad load = new SimLoad(cluster, 91, 50, 10);
        load.start();
        Process fourth = cluster.start(spec(4, SECOND));
        cluster.runUntil("the new node has the ring", () -> fourth.ring() != null);
        RingMoves.commit(cluster, nodes.get(0), RingMoves.join(fourth));
        nodes.add(fourth);
        RingMoves.untilBalanced(cluster, nodes);
        load.stop();
        load.assertNothingLost();
        assertThat(fourth.knownRing().ownership().current().loads(8)[3]).isEqualTo(12);
    }

    @Test
    void dataFromBeforeTheRotationMovesToMembersThatLostTheirDisks() throws Exception {
        LostNodesScene scene = new LostNodesScene(94, Map.of("cluster.secret", FIRST));
        scene.writeAll(3);
        List<Process> nodes = new ArrayList<>(scene.cluster.alive());
        round(scene.cluster, nodes, FIRST, SECOND);
        round(scene.cluster, nodes, SECOND, FIRST);
        round(scene.cluster, nodes, SECOND, "");

        // In the end, no node is left that has ever known the first secret.
        for (int i = 0; i < nodes.size(); i++) {
            int lost = RingMoves.index(nodes.get(i));
            nodes.get(i).kill();
            Process empty = scene.cluster.start(spec(i + 1, SECOND));
            nodes.set(i, empty);
            scene.cluster.runUntil("the empty node has the ring", () -> empty.ring() != null);
            JoiningNode card = RingMoves.card(empty);
            JoiningNode renamed = new JoiningNode(card.id(), "new" + i, card.zone(), card.weight(), card.addresses());
            RingMoves.commit(scene.cluster, nodes.get((i + 1) % 3), PlanRequest.of(new Edit.Replace(lost, renamed)));
            RingMoves.untilBalanced(scene.cluster, nodes);
        }

        scene.awaitFound(LostNodesScene.KEYS);
    }

    @Test
    void aCrashBetweenTheFirstRingAndTheKeysLeavesNoOtherKeys() throws Exception {
        SimCluster cluster = new SimCluster(92);
        List<Process> nodes = rotated(cluster);
        Process fourth = cluster.start(spec(4, SECOND));
        cluster.runUntil("the ring is on its disk", () -> cell(fourth, NodeDisk.Cell.RING).length > 0);
        assertThat(cell(fourth, NodeDisk.Cell.KEYS)).isEmpty();
        fourth.kill();
        Process again = cluster.start(fourth.spec);
        RingMoves.untilServing(cluster, List.of(again));
        assertThat(cell(again, NodeDisk.Cell.KEYS)).isEqualTo(cell(nodes.get(0), NodeDisk.Cell.KEYS));
    }

    /** Older releases cannot report their keys, and the dead node may never return. */
    @Test
    void aJoiningNodeAmongOlderReleasesDoesNotWaitForADeadOne() throws Exception {
        SimCluster cluster = new SimCluster(93);
        List<Process> nodes = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            Spec spec = spec(number, FIRST);
            spec.codec = ReleasedCodec::new;
            spec.maxLevel = FeatureLevel.FIRST;
            nodes.add(cluster.start(spec));
        }
        RingMoves.untilServing(cluster, nodes);
        nodes.get(2).kill();
        Process fourth = cluster.start(spec(4, FIRST));
        cluster.runUntil("it is ready", () -> fourth.node.isReady());
        assertThat(cell(fourth, NodeDisk.Cell.KEYS)).isEqualTo(cell(nodes.get(0), NodeDisk.Cell.KEYS));
    }

    private static byte[] cell(Process process, NodeDisk.Cell cell) {
        try {
            return cell.in(process.spec.files).read().orElse(new byte[0]);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
