package io.gramme.node.cluster.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.Node;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.BucketEditor.EditResult;
import io.gramme.node.cluster.buckets.BucketEditor.Saved;
import io.gramme.ring.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Propagation of bucket settings to all nodes. */
class BucketSpreadSimTest {
    private static final byte[] BUCKET = "lww".getBytes(StandardCharsets.UTF_8);
    private static final BucketSettings LWW =
            new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);

    private static boolean hasSettings(Process process) {
        return LWW.equals(process.node.bucketViews(0).settings(BUCKET));
    }

    private static BucketSettings ttl(long millis) {
        return new BucketSettings(null, null, null, null, null, null, millis, null, null);
    }

    private static BucketSettings settings(Process process) {
        return process.node.bucketViews(0).settings(BUCKET);
    }

    /** Changes settings at a node. The returned list receives the outcome when the change completes. */
    private static List<EditResult> changeSettings(Process process, UnaryOperator<BucketSettings> change) {
        List<EditResult> results = new ArrayList<>();
        process.node
                .control()
                .execute(() -> process.node.bucketEditor(0).change(BUCKET, change, Deadline.NONE, results::add));
        return results;
    }

    private static Saved awaitSaved(SimCluster cluster, List<EditResult> results) {
        for (int i = 0; i < 3_000 && results.isEmpty(); i++) {
            cluster.run(Duration.ofMillis(1));
        }
        assertThat(results).hasSize(1);
        assertThat(results.get(0)).isInstanceOf(Saved.class);
        return (Saved) results.get(0);
    }

    /** Nodes of an older release could not read them. */
    @Test
    void objectivesWaitForTheFeatureLevel() throws Exception {
        UnaryOperator<BucketSettings> change = before -> new BucketSettings(
                null, null, null, null, null, null, null, null, null, 99_950, 50, null, null, null, BucketPolicy.NONE);
        for (int level = 2; level <= 3; level++) {
            SimCluster cluster = new SimCluster(level);
            SimCluster.Spec spec = new SimCluster.Spec("n1", 7072, List.of(7072));
            spec.maxLevel = FeatureLevel.SUPPORTED.atMost(level);
            Process node = cluster.start(spec);
            cluster.runUntil(
                    "it serves",
                    () -> node.node.isReady() && node.node.views(0).current().mayCoordinate());
            List<EditResult> results = changeSettings(node, change);
            cluster.runUntil("the change completes", () -> !results.isEmpty());
            assertThat(results.get(0)).isInstanceOf(level == 2 ? BucketEditor.Refused.class : Saved.class);
        }
    }

    @Test
    void aChangeCompletesOnceEveryLiveNodeHasAppliedIt() throws Exception {
        for (int seed = 10; seed < 15; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
            for (int round = 1; round <= 10; round++) {
                BucketSettings expected = ttl(round * 1_000);
                Saved saved = awaitSaved(cluster, changeSettings(nodes.get(round % 3), before -> expected));
                assertThat(saved.pending()).isEmpty();
                assertThat(nodes).extracting(BucketSpreadSimTest::settings).containsOnly(expected);
            }
        }
    }

    @Test
    void anUnreachableNodeIsReportedInBoundedTimeAndCatchesUp() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(16);
        fixture.isolate(2);
        long startMillis = fixture.nodes.get(0).clock.monotonicMillis();
        Saved saved = awaitSaved(fixture.cluster, changeSettings(fixture.nodes.get(0), before -> LWW));
        assertThat(fixture.nodes.get(0).clock.monotonicMillis() - startMillis).isBetween(1_400L, 1_600L);
        assertThat(saved.pending()).containsExactly("n3");
        assertThat(hasSettings(fixture.nodes.get(1))).isTrue();
        fixture.cluster.net.heal();
        fixture.run(Duration.ofSeconds(2));
        assertThat(hasSettings(fixture.nodes.get(2))).isTrue();

        fixture.isolate(2);
        fixture.run(Duration.ofSeconds(40));
        startMillis = fixture.nodes.get(0).clock.monotonicMillis();
        saved = awaitSaved(fixture.cluster, changeSettings(fixture.nodes.get(0), before -> ttl(7)));
        assertThat(saved.pending()).containsExactly("n3");
        assertThat(fixture.nodes.get(0).clock.monotonicMillis() - startMillis)
                .as("no request waits for the dead node")
                .isLessThan(100);
    }

    /** The node's disk has outdated settings. */
    @Test
    void aRestartedNodeCoordinatesOnlyWithCurrentSettings() throws Exception {
        for (int seed = 20; seed < 25; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
            awaitSaved(cluster, changeSettings(nodes.get(0), before -> ttl(1)));
            nodes.get(2).kill();
            awaitSaved(cluster, changeSettings(nodes.get(0), before -> ttl(2)));
            Process restarted = cluster.start(nodes.get(2).spec);
            for (int i = 0; !restarted.node.views(0).current().mayCoordinate(); i++) {
                assertThat(i).as("it coordinates within seconds").isLessThan(10_000);
                cluster.run(Duration.ofMillis(1));
            }
            assertThat(settings(restarted).ttlMillis()).as("seed %d", seed).isEqualTo(2);
        }
    }

    @Test
    void aNodeUsesItsStoredSettingsIfAllPeersAreDown() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(26);
        awaitSaved(fixture.cluster, changeSettings(fixture.nodes.get(0), before -> ttl(1)));
        for (int node = 0; node < 3; node++) {
            fixture.kill(node);
        }
        Process alone = fixture.cluster.start(fixture.nodes.get(0).spec);
        fixture.run(Duration.ofSeconds(4));
        assertThat(alone.node.views(0).current().mayCoordinate()).isTrue();
        assertThat(settings(alone).ttlMillis()).isEqualTo(1);
    }

    @Test
    void simultaneousChangesAtOneNodeAreAllSaved() throws Exception {
        SimCluster cluster = new SimCluster(27);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        List<EditResult> firstChange = changeSettings(nodes.get(0), before -> with(before, 1, before.w()));
        List<EditResult> secondChange = changeSettings(nodes.get(0), before -> with(before, before.r(), 3));
        awaitSaved(cluster, firstChange);
        awaitSaved(cluster, secondChange);
        assertThat(nodes).extracting(BucketSpreadSimTest::settings).containsOnly(with(BucketSettings.NONE, 1, 3));
    }

    private static BucketSettings with(BucketSettings before, @Nullable Integer r, @Nullable Integer w) {
        return new BucketSettings(r, w, null, null, null, before.siblings(), null, null, null);
    }

    @Test
    void concurrentChangesOfDifferentSettingsAtTwoNodesAreBothSaved() throws Exception {
        for (int seed = 30; seed < 40; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
            List<EditResult> firstChange = changeSettings(nodes.get(0), before -> with(before, 1, before.w()));
            cluster.loop.runFor(Duration.ofNanos(seed % 10 * 60_000));
            List<EditResult> secondChange = changeSettings(nodes.get(1), before -> with(before, before.r(), 3));
            cluster.run(Duration.ofSeconds(2));
            awaitSaved(cluster, firstChange);
            awaitSaved(cluster, secondChange);
            assertThat(nodes).extracting(BucketSpreadSimTest::settings).containsOnly(with(BucketSettings.NONE, 1, 3));
        }
    }

    @Test
    void ofTwoSimultaneousChangesOfOneSettingOnlyTheWinnerIsSaved() throws Exception {
        SimCluster cluster = new SimCluster(30);
        List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
        List<EditResult> firstChange = changeSettings(nodes.get(0), before -> ttl(1));
        List<EditResult> secondChange = changeSettings(nodes.get(1), before -> ttl(2));
        cluster.run(Duration.ofSeconds(2));

        assertThat(firstChange.get(0) instanceof Saved)
                .isEqualTo(settings(nodes.get(2)).equals(ttl(1)));
        assertThat(secondChange.get(0) instanceof Saved).isNotEqualTo(firstChange.get(0) instanceof Saved);
    }

    /** Siblings that it wrote to a last-writer-wins bucket would remain siblings forever. */
    @Test
    void aJoiningNodeCoordinatesOnlyOnceItHasTheBucketSettings() throws Exception {
        for (int seed = 1; seed <= 5; seed++) {
            SimCluster cluster = new SimCluster(seed);
            List<Process> nodes = RingChangeFixture.startThreeNodes(cluster);
            Node first = nodes.get(0).node;
            first.control().execute(() -> first.bucketEditor(0).replace(BUCKET, LWW, Deadline.NONE, edited -> {}));
            cluster.runUntil(
                    "the settings are everywhere", () -> nodes.stream().allMatch(BucketSpreadSimTest::hasSettings));
            Process joiningNode = RingChangeFixture.startJoiningNode(cluster, 4);
            cluster.runUntil(
                    "it may coordinate",
                    () -> joiningNode.node.views(0).current().mayCoordinate());
            assertThat(hasSettings(joiningNode)).as("seed %d", seed).isTrue();
        }
    }
}
