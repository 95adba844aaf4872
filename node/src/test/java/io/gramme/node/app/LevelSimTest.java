package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.cluster.topology.LevelService;
import io.gramme.node.cluster.topology.PlanResult;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of the feature level on a cluster of complete nodes from two releases. */
class LevelSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);

    private static Spec spec(int number, FeatureLevel maxLevel) {
        Spec spec = new Spec("n" + number, 6972 + 100 * number, PORTS).with("cluster.secret", "the secret of all");
        spec.maxLevel = maxLevel;
        return spec;
    }

    /** Starts three nodes and waits until they serve. The first {@code old} of them run the older release. */
    private static List<Process> three(SimCluster cluster, int old) throws Exception {
        List<Process> nodes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            nodes.add(cluster.start(spec(i, i <= old ? FeatureLevel.FIRST : SimCluster.NEW_RELEASE)));
        }
        cluster.runUntil("all serve", () -> nodes.stream().allMatch(LevelSimTest::serves));
        cluster.run(Duration.ofSeconds(5));
        return nodes;
    }

    private static boolean serves(Process node) {
        return node.node.isReady() && node.node.views(0).current().mayCoordinate();
    }

    private static Process restart(SimCluster cluster, Process node, FeatureLevel maxLevel) throws Exception {
        node.kill();
        node.spec.maxLevel = maxLevel;
        Process again = cluster.start(node.spec);
        cluster.runUntil("it serves", () -> serves(again));
        return again;
    }

    private static PlanResult raise(SimCluster cluster, Process node) {
        List<PlanResult> results = new ArrayList<>();
        node.node.control().execute(() -> node.node.moves().levels().raise(results::add));
        cluster.runUntil("it is answered", () -> !results.isEmpty());
        return results.get(0);
    }

    private static int level(Process node) {
        return node.knownRing().level().number();
    }

    private static LevelService.FeatureLevelStatus levelStatus(Process node) {
        return Objects.requireNonNull(node.node.moves().levels().status());
    }

    @Test
    void newClustersStartAtTheNewestLevelAndMixedOnesAtTheFirst() throws Exception {
        assertThat(three(new SimCluster(91), 0)).allMatch(node -> level(node) == 2);
        assertThat(three(new SimCluster(92), 1)).allMatch(node -> level(node) == 1);
    }

    @Test
    void theLevelWaitsForTheLastMemberAndRisesUnderLoad() throws Exception {
        SimCluster cluster = new SimCluster(93);
        List<Process> nodes = three(cluster, 3);
        SimLoad load = new SimLoad(cluster, 93, 100, 10);
        load.start();
        nodes.set(0, restart(cluster, nodes.get(0), SimCluster.NEW_RELEASE));
        nodes.set(1, restart(cluster, nodes.get(1), SimCluster.NEW_RELEASE));
        cluster.run(Duration.ofSeconds(5));
        assertRefusedFor(raise(cluster, nodes.get(0)), "n3 (alive)");
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(30));
        assertRefusedFor(raise(cluster, nodes.get(0)), "n3 (dead)");
        assertThat(level(nodes.get(0))).isEqualTo(1);

        nodes.get(2).spec.maxLevel = SimCluster.NEW_RELEASE;
        nodes.set(2, cluster.start(nodes.get(2).spec));
        cluster.runUntil("all speak it", () -> levelStatus(nodes.get(0)).mayRise());
        var owners = nodes.get(0).knownRing().ownership().current();
        assertThat(raise(cluster, nodes.get(0))).isInstanceOf(PlanResult.Decided.class);
        cluster.runUntil("all are there", () -> nodes.stream().allMatch(node -> level(node) == 2));
        assertThat(nodes.get(0).knownRing().ownership().current()).isEqualTo(owners);
        cluster.run(Duration.ofSeconds(5));
        load.stop();
        load.assertNothingLost();
        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.node.events().since(0))
                        .anyMatch(event -> event.text().contains("is now at feature level 2")));
    }

    private static void assertRefusedFor(PlanResult result, String holder) {
        assertThat(result).isInstanceOfSatisfying(PlanResult.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo("older-members");
            assertThat(refused.text()).contains(holder).doesNotContain("n1", "n2");
        });
    }

    @Test
    void risesAutomaticallyAfterAllMembersAreUpForTenMinutes() throws Exception {
        SimCluster cluster = new SimCluster(94);
        List<Process> nodes = three(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.set(i, restart(cluster, nodes.get(i), SimCluster.NEW_RELEASE));
        }
        cluster.run(Duration.ofMinutes(9));
        nodes.get(1).kill();
        cluster.run(Duration.ofMinutes(2));
        assertThat(level(nodes.get(0))).as("one is away").isEqualTo(1);
        nodes.set(1, cluster.start(nodes.get(1).spec));
        cluster.run(Duration.ofMinutes(9));
        assertThat(level(nodes.get(0))).isEqualTo(1);
        cluster.run(Duration.ofMinutes(3));
        assertThat(nodes).allMatch(node -> level(node) == 2);
    }

    @Test
    void waitsForTheCommandIfAutomaticUpgradesAreOff() throws Exception {
        SimCluster cluster = new SimCluster(99);
        List<Process> nodes = three(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.get(i).spec.with("upgrade.auto", "false");
            nodes.set(i, restart(cluster, nodes.get(i), SimCluster.NEW_RELEASE));
        }
        cluster.run(Duration.ofMinutes(15));
        assertThat(nodes).allMatch(node -> level(node) == 1 && levelStatus(node).mayRise());
        assertThat(raise(cluster, nodes.get(1))).isInstanceOf(PlanResult.Decided.class);
        assertThat(level(nodes.get(1))).isEqualTo(2);
    }

    @Test
    void aMemberThatMissedTheRiseComesBack() throws Exception {
        SimCluster cluster = new SimCluster(95);
        List<Process> nodes = three(cluster, 3);
        for (int i = 0; i < 3; i++) {
            nodes.set(i, restart(cluster, nodes.get(i), SimCluster.NEW_RELEASE));
        }
        cluster.run(Duration.ofSeconds(5));
        nodes.get(2).kill();
        cluster.run(Duration.ofSeconds(30));
        assertThat(raise(cluster, nodes.get(0))).isInstanceOf(PlanResult.Decided.class);
        Process slept = cluster.start(nodes.get(2).spec);
        cluster.runUntil("it is there too", () -> slept.ring() != null && level(slept) == 2 && serves(slept));
        assertThat(slept.node.membership().members()).hasSize(3);

        List<Process> again = new ArrayList<>();
        for (Process node : List.of(nodes.get(0), nodes.get(1), slept)) {
            node.kill();
            again.add(cluster.start(node.spec));
        }
        cluster.runUntil(
                "all serve after a restart of all", () -> again.stream().allMatch(LevelSimTest::serves));
        assertThat(again).allMatch(node -> level(node) == 2);
    }

    /** The node's log and the members' logs report which side is too old. */
    @ParameterizedTest
    @ValueSource(strings = {"", "the secret of all"})
    void anOlderReleaseIsRefusedWithoutDisturbingTheMembers(String secret) throws Exception {
        SimCluster cluster = new SimCluster(96);
        List<Process> nodes = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            Spec spec =
                    spec(i, i < 4 ? SimCluster.NEW_RELEASE : FeatureLevel.FIRST).with("cluster.secret", secret);
            nodes.add(cluster.start(spec));
            cluster.runUntil(
                    "three serve",
                    () -> nodes.size() < 3 || nodes.stream().limit(3).allMatch(LevelSimTest::serves));
        }
        cluster.run(Duration.ofSeconds(20));
        assertThat(nodes.get(3).ring()).isNull();
        assertThat(nodes.subList(0, 3))
                .allMatch(LevelSimTest::serves)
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
        Process node = three(cluster, 0).get(2);
        node.stop();
        Spec spec = node.spec;
        spec.maxLevel = FeatureLevel.FIRST;
        var before = contents(spec.files);
        assertThatThrownBy(() -> cluster.start(spec))
                .hasMessageContaining("feature level 2")
                .hasMessageContaining("start release 0.2 or a newer one");
        assertThat(contents(spec.files)).isEqualTo(before);
        spec.maxLevel = SimCluster.NEW_RELEASE;
        Process again = cluster.start(spec);
        cluster.runUntil("the newer one starts", () -> serves(again));
    }
}
