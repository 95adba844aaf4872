package io.gramme.node.cluster.membership;

import static io.gramme.node.app.RingChangeFixture.PORTS;
import static io.gramme.node.app.RingChangeFixture.awaitServing;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node identity across restarts, restores, copies and address changes, and the propagation of bucket settings. */
class IdentitySimTest {
    private static List<Process> startThreeNodes(SimCluster cluster) throws Exception {
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        cluster.run(Duration.ofSeconds(2));
        return nodes;
    }

    private static Liveness liveness(Process observer, Process peer) {
        return observer.node
                .membership()
                .liveness(peer.node.identity().current().node());
    }

    @Test
    void detectsADeadNodeAndFindsItAgainAtAnotherAddress() throws Exception {
        SimCluster cluster = new SimCluster(31);
        List<Process> nodes = startThreeNodes(cluster);
        Process moved = nodes.get(2);
        moved.kill();
        cluster.runUntil("seen dead", () -> liveness(nodes.get(0), moved) == Liveness.DEAD);

        moved.spec.address = SimCluster.address(7972);
        Process restarted = cluster.start(moved.spec);
        awaitServing(cluster, List.of(restarted));
        cluster.runUntil("seen alive", () -> liveness(nodes.get(0), restarted) == Liveness.ALIVE);
        assertThat(restarted.node.identity().current().node())
                .isEqualTo(moved.node.identity().current().node());
        assertThat(nodes.get(0)
                        .node
                        .views(0)
                        .current()
                        .peer(restarted.node.views(0).current().selfIndex())
                        .reachable())
                .isTrue();
    }

    /** In a restored copy, the former address belongs to the original cluster. */
    @Test
    void clientsReceiveANewAddressBeforeTheRingAdoptsIt() throws Exception {
        SimCluster cluster = new SimCluster(31);
        List<Process> nodes = startThreeNodes(cluster);
        Process moved = nodes.get(2);
        moved.kill();
        cluster.runUntil("seen dead", () -> liveness(nodes.get(0), moved) == Liveness.DEAD);
        moved.spec.address = SimCluster.address(7972);
        Process restarted = cluster.start(moved.spec);
        cluster.runUntil("seen alive", () -> liveness(nodes.get(0), moved) == Liveness.ALIVE);

        for (Process process : List.of(nodes.get(0), restarted)) {
            ClusterView view = process.node.views(0).current();
            Ring ring = requireNonNull(view.ring());
            String former = ring.members()
                    .byId(restarted.node.identity().current().node())
                    .orElseThrow()
                    .addresses()
                    .data();
            assertThat(RingRoutes.document(view, ring, region -> null, "http").toString())
                    .contains(":7970")
                    .doesNotContain(former);
        }
    }

    @Test
    void aRestoredDiskGetsAGenerationAboveAllKnownOnes() throws Exception {
        SimCluster cluster = new SimCluster(32);
        List<Process> nodes = startThreeNodes(cluster);
        Process victim = nodes.get(2);
        SimFiles oldDisk = victim.spec.files.crashImage(new Crash.SyncedOnly());
        for (int i = 0; i < 2; i++) {
            Process last = cluster.alive().get(cluster.alive().size() - 1);
            last.kill();
            awaitServing(cluster, List.of(cluster.start(victim.spec)));
            cluster.run(Duration.ofSeconds(2));
        }
        cluster.alive().get(2).kill();
        victim.spec.files = oldDisk;

        Process restored = cluster.start(victim.spec);
        cluster.runUntil("raised", () -> restored.node.identity().current().generation() == 1);
        assertThat(restored.alarms()).anyMatch(text -> text.contains("restored"));
        awaitServing(cluster, List.of(restored));
        cluster.runUntil("seen alive", () -> liveness(nodes.get(0), restored) == Liveness.ALIVE);
        assertThat(restored.fatalFaults).isEmpty();
    }

    @Test
    void aCopiedDirectoryIsRefusedAndTheOriginalContinues() throws Exception {
        SimCluster cluster = new SimCluster(33);
        List<Process> nodes = startThreeNodes(cluster);
        Process original = nodes.get(2);
        original.kill();
        Spec copySpec = new Spec("n3", 7972, PORTS);
        copySpec.files = original.spec.files.crashImage(new Crash.SyncedOnly());
        Process restarted = cluster.start(original.spec);
        awaitServing(cluster, List.of(restarted));
        cluster.run(Duration.ofSeconds(2));

        Process clone = cluster.start(copySpec);
        cluster.runUntil("refused", () -> !clone.fatalFaults.isEmpty());
        assertThat(clone.fatalFaults.get(0)).contains("copy");
        assertThat(restarted.fatalFaults).isEmpty();
    }

    /** A copy of the disk of a running node starts with a higher boot counter than the node has. */
    @Test
    void aCopyOfARunningNodesDirectoryIsRefusedAndTheNodeContinues() throws Exception {
        SimCluster cluster = new SimCluster(36);
        List<Process> nodes = startThreeNodes(cluster);
        Process original = nodes.get(2);
        Spec copySpec = new Spec("n3", 7972, PORTS);
        copySpec.files = original.spec.files.crashImage(new Crash.SyncedOnly());

        Process clone = cluster.start(copySpec);
        cluster.runUntil("refused", () -> !clone.fatalFaults.isEmpty());
        cluster.run(Duration.ofSeconds(40));
        assertThat(clone.fatalFaults.get(0)).contains("copy");
        assertThat(original.fatalFaults).isEmpty();
        assertThat(original.node.identity().current().generation()).isZero();
        assertThat(liveness(nodes.get(0), original)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void twoClustersThatMeetDoNotMerge() throws Exception {
        SimCluster cluster = new SimCluster(34);
        List<Process> nodes = startThreeNodes(cluster);
        Process otherCluster = cluster.start(new Spec("m1", 8072, List.of()));
        awaitServing(cluster, List.of(otherCluster));
        otherCluster.kill();
        otherCluster.spec.with("cluster.seeds", SimCluster.address(7072) + "," + SimCluster.address(8072));
        Process restartedWithSeeds = cluster.start(otherCluster.spec);
        cluster.run(Duration.ofSeconds(40));

        assertThat(restartedWithSeeds.knownRing().shape().cluster())
                .isNotEqualTo(nodes.get(0).knownRing().shape().cluster());
        assertThat(restartedWithSeeds.node.membership().members()).hasSize(1);
        assertThat(nodes.get(0).node.membership().members()).hasSize(3);
    }

    @Test
    void bucketSettingsReachEveryNodeAndTheNewestWins() throws Exception {
        SimCluster cluster = new SimCluster(35);
        List<Process> nodes = startThreeNodes(cluster);
        byte[] bucket = "cart".getBytes(StandardCharsets.UTF_8);
        cluster.partition(
                List.of(nodes.get(2).spec.address), List.of(nodes.get(0).spec.address, nodes.get(1).spec.address));
        edit(cluster, nodes.get(0), bucket, settings(1, BucketSettings.Siblings.LWW));
        cluster.run(Duration.ofMillis(500));
        edit(cluster, nodes.get(2), bucket, settings(3, BucketSettings.Siblings.KEEP));
        cluster.net.heal();

        BucketSettings merged = settings(3, BucketSettings.Siblings.LWW);
        cluster.runUntil(
                "the same everywhere",
                () -> nodes.stream()
                        .allMatch(process ->
                                process.node.bucketViews(0).settings(bucket).equals(merged)));
        assertThat(edit(cluster, nodes.get(1), bucket, settings(2, BucketSettings.Siblings.KEEP)))
                .isInstanceOf(BucketEditor.Refused.class);

        nodes.get(1).kill();
        Process restarted = cluster.start(nodes.get(1).spec);
        assertThat(restarted.node.bucketViews(0).settings(bucket)).isEqualTo(merged);
    }

    private static BucketSettings settings(int r, BucketSettings.Siblings siblings) {
        return new BucketSettings(r, null, null, null, null, siblings, null, null, null);
    }

    private static BucketEditor.EditResult edit(
            SimCluster cluster, Process process, byte[] bucket, BucketSettings settings) {
        List<BucketEditor.EditResult> results = new ArrayList<>();
        process.node
                .control()
                .execute(() -> process.node.bucketEditor(0).replace(bucket, settings, Deadline.NONE, results::add));
        cluster.runUntil("edited", () -> !results.isEmpty());
        return results.get(0);
    }

    @Test
    void nodesThatHaveJustJoinedFindEachOtherWithoutTheirSeeds() throws Exception {
        SimCluster cluster = new SimCluster(31);
        List<Process> seeds = startThreeNodes(cluster);
        Process fourth = RingChangeFixture.startJoiningNode(cluster, 4);
        Process fifth = RingChangeFixture.startJoiningNode(cluster, 5);
        cluster.run(Duration.ofMillis(3_100));
        RingChangeFixture.commit(cluster, seeds.get(0), RingChangeFixture.joinPlan(fourth, fifth));
        cluster.runUntil(
                "both have the ring",
                () -> fourth.ring().members().all().size() == 5
                        && fifth.ring().members().all().size() == 5);
        cluster.run(Duration.ofMillis(50));
        List.copyOf(cluster.alive()).forEach(Process::kill);

        Process first = cluster.start(fourth.spec);
        Process second = cluster.start(fifth.spec);
        cluster.run(Duration.ofSeconds(20));

        assertThat(liveness(first, second)).isEqualTo(Liveness.ALIVE);
    }
}
