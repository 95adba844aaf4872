package io.gramme.node.cluster.topology;

import static io.gramme.ring.FeatureLevel.NEWEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.app.SimLoad;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Files;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of the feature level on a cluster of complete nodes from two releases. */
@Tag("full")
class LevelSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private static Spec spec(int number, FeatureLevel maxLevel) {
        Spec spec = new Spec("n" + number, 6972 + 100 * number, PORTS).with("cluster.secret", "the secret of all");
        spec.maxLevel = maxLevel;
        return spec;
    }

    /** Starts three nodes and waits until they serve. The first {@code olderCount} of them run the older release. */
    private static List<Process> startThreeNodes(SimCluster cluster, int olderCount) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            nodes.add(cluster.start(spec(i, i <= olderCount ? FeatureLevel.FIRST : FeatureLevel.SUPPORTED)));
        }
        cluster.runUntil("all serve", () -> nodes.stream().allMatch(LevelSimTest::isServing));
        cluster.run(Duration.ofSeconds(5));
        return nodes;
    }

    private static boolean isServing(Process node) {
        return node.node.isReady() && node.node.views(0).current().mayCoordinate();
    }

    private static Process restart(SimCluster cluster, Process node, FeatureLevel maxLevel) throws Exception {
        node.kill();
        node.spec.maxLevel = maxLevel;
        Process restarted = cluster.start(node.spec);
        cluster.runUntil("it serves", () -> isServing(restarted));
        return restarted;
    }

    private static PlanResult raiseLevel(SimCluster cluster, Process node) {
        return raiseLevel(cluster, node, Deadline.NONE);
    }

    private static PlanResult raiseLevel(SimCluster cluster, Process node, Deadline deadline) {
        List<PlanResult> results = new ArrayList<>();
        node.node.control().execute(() -> node.node.rebalancer().featureLevels().raise(deadline, results::add));
        cluster.runUntil("the request completes", () -> !results.isEmpty());
        return results.get(0);
    }

    private static int level(Process node) {
        return node.knownRing().level().number();
    }

    private static FeatureLevelService.FeatureLevelStatus levelStatus(Process node) {
        return Objects.requireNonNull(node.node.rebalancer().featureLevels().status());
    }

    @Test
    void newClustersStartAtTheNewestLevelAndMixedOnesAtTheFirst() throws Exception {
        assertThat(startThreeNodes(new SimCluster(91), 0)).allMatch(node -> level(node) == NEWEST);
        assertThat(startThreeNodes(new SimCluster(92), 1)).allMatch(node -> level(node) == 1);
    }

    @Test
    void theLevelWaitsForTheLastMemberAndRisesUnderLoad() throws Exception {
        SimCluster cluster = new SimCluster(93);
        List<Process> nodes = startThreeNodes(cluster, 3);
        SimLoad load = new SimLoad(cluster, 93, 100, 10);
        load.start();
        nodes.set(0, restart(cluster, nodes.get(0), FeatureLevel.SUPPORTED));
        nodes.set(1, restart(cluster, nodes.get(1), FeatureLevel.SUPPORTED));
        cluster.run(Duration.ofSeconds(5));
        assertRefusedFor(raiseLevel(cluster, nodes.get(0)), "n3 (alive)");
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(30));
        assertRefusedFor(raiseLevel(cluster, nodes.get(0)), "n3 (dead)");
        assertThat(level(nodes.get(0))).isEqualTo(1);

        nodes.get(2).spec.maxLevel = FeatureLevel.SUPPORTED;
        nodes.set(2, cluster.start(nodes.get(2).spec));
        cluster.runUntil(
                "all support the new level", () -> levelStatus(nodes.get(0)).canRaise());
        var owners = nodes.get(0).knownRing().ownership().current();
        assertThat(raiseLevel(cluster, nodes.get(0), nodes.get(0).deadline(0))).isInstanceOf(PlanResult.Late.class);
        assertThat(level(nodes.get(0))).isEqualTo(1);
        assertThat(raiseLevel(cluster, nodes.get(0))).isInstanceOf(PlanResult.Decided.class);
        cluster.runUntil("all are at the new level", () -> nodes.stream().allMatch(node -> level(node) == NEWEST));
        assertThat(nodes.get(0).knownRing().ownership().current()).isEqualTo(owners);
        cluster.run(Duration.ofSeconds(5));
        load.stop();
        load.assertNothingLost();
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.node.events().eventsAfter(0))
                        .anyMatch(event -> event.text().contains("is now at feature level " + NEWEST)));
    }

    private static void assertRefusedFor(PlanResult result, String blockingMember) {
        assertThat(result).isInstanceOfSatisfying(PlanResult.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo("older-members");
            assertThat(refused.text()).contains(blockingMember).doesNotContain("n1", "n2");
        });
    }

    @Test
    void risesAutomaticallyAfterAllMembersAreUpForTenMinutes() throws Exception {
        SimCluster cluster = new SimCluster(94);
        List<Process> nodes = startThreeNodes(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.set(i, restart(cluster, nodes.get(i), FeatureLevel.SUPPORTED));
        }
        cluster.run(Duration.ofMinutes(9));
        nodes.get(1).kill();
        cluster.run(Duration.ofMinutes(2));
        assertThat(level(nodes.get(0))).as("one member is down").isEqualTo(1);
        nodes.set(1, cluster.start(nodes.get(1).spec));
        cluster.run(Duration.ofMinutes(9));
        assertThat(level(nodes.get(0))).isEqualTo(1);
        cluster.run(Duration.ofMinutes(3));
        assertThat(nodes).allMatch(node -> level(node) == NEWEST);
    }

    @Test
    void waitsForTheCommandIfAutomaticUpgradesAreOff() throws Exception {
        SimCluster cluster = new SimCluster(99);
        List<Process> nodes = startThreeNodes(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.get(i).spec.with("upgrade.auto", "false");
            nodes.set(i, restart(cluster, nodes.get(i), FeatureLevel.SUPPORTED));
        }
        cluster.run(Duration.ofMinutes(15));
        assertThat(nodes).allMatch(node -> level(node) == 1 && levelStatus(node).canRaise());
        assertThat(raiseLevel(cluster, nodes.get(1))).isInstanceOf(PlanResult.Decided.class);
        assertThat(level(nodes.get(1))).isEqualTo(NEWEST);
    }

    @Test
    void aMemberThatMissedTheRiseComesBack() throws Exception {
        SimCluster cluster = new SimCluster(95);
        List<Process> nodes = startThreeNodes(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.set(i, restart(cluster, nodes.get(i), FeatureLevel.SUPPORTED));
        }
        cluster.run(Duration.ofSeconds(5));
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(30));
        assertThat(raiseLevel(cluster, nodes.get(0))).isInstanceOf(PlanResult.Decided.class);
        Process returned = cluster.start(nodes.get(2).spec);
        cluster.runUntil(
                "it is at the new level too",
                () -> returned.ring() != null && level(returned) == NEWEST && isServing(returned));
        assertThat(returned.node.membership().members()).hasSize(3);

        List<Process> restarted = new ArrayList<>();
        for (Process node : List.of(nodes.get(0), nodes.get(1), returned)) {
            node.kill();
            restarted.add(cluster.start(node.spec));
        }
        cluster.runUntil(
                "all serve after a restart of all", () -> restarted.stream().allMatch(LevelSimTest::isServing));
        assertThat(restarted).allMatch(node -> level(node) == NEWEST);
    }

    /** The node's log and the members' logs report which side is too old. */
    @ParameterizedTest
    @ValueSource(strings = {"", "the secret of all"})
    void anOlderReleaseIsRefusedWithoutDisturbingTheMembers(String secret) throws Exception {
        SimCluster cluster = new SimCluster(96);
        List<Process> nodes = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            Spec spec =
                    spec(i, i < 4 ? FeatureLevel.SUPPORTED : FeatureLevel.FIRST).with("cluster.secret", secret);
            nodes.add(cluster.start(spec));
            cluster.runUntil(
                    "three serve",
                    () -> nodes.size() < 3 || nodes.stream().limit(3).allMatch(LevelSimTest::isServing));
        }
        cluster.run(Duration.ofSeconds(20));
        assertThat(nodes.get(3).ring()).isNull();
        assertThat(nodes.subList(0, 3))
                .allMatch(LevelSimTest::isServing)
                .allMatch(node -> node.alarms().isEmpty());
    }

    private static Map<String, String> contents(Files files) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        contents.put("", files.list("").toString());
        for (String name : files.list("meta")) {
            Files.ReadFile file = files.open("meta/" + name);
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            file.close();
            contents.put(name, HexFormat.of().formatHex(bytes.array()));
        }
        return contents;
    }

    @Test
    void anOlderReleaseDoesNotStartOnANewerDiskAndChangesNothing() throws Exception {
        SimCluster cluster = new SimCluster(97);
        Process node = startThreeNodes(cluster, 0).get(2);
        node.stop();
        Spec spec = node.spec;
        spec.maxLevel = FeatureLevel.FIRST;
        var before = contents(spec.files);
        assertThatThrownBy(() -> cluster.start(spec))
                .hasMessageContaining("feature level " + NEWEST)
                .hasMessageContaining("start release " + FeatureLevel.SUPPORTED.release() + " or a newer one");
        assertThat(contents(spec.files)).isEqualTo(before);
        spec.maxLevel = FeatureLevel.SUPPORTED;
        Process restarted = cluster.start(spec);
        cluster.runUntil("the newer one starts", () -> isServing(restarted));
    }
}
