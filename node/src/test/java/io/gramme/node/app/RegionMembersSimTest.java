package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.node.cluster.transport.sim.Link;
import io.gramme.node.replication.handoff.HintTarget;
import io.gramme.ring.NodeId;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Membership, moves and metadata in two regions. The first nodes are in eu, which has the majority of the voters. */
class RegionMembersSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final int KEYS = 40;

    private RegionScene scene;

    private ClusterView view(int node) {
        return scene.node(node).views(0).current();
    }

    private Liveness liveness(int at, int node) {
        return scene.node(at).membership().liveness(view(node).self());
    }

    private void cutUntilDetected() {
        scene.cut("us");
        scene.runUntil(
                "each region considers the other dead",
                () -> isDead("us", scene.in("eu")[0]) && isDead("eu", scene.in("us")[0]));
    }

    private boolean isDead(String region, int at) {
        return IntStream.of(scene.in(region)).allMatch(node -> liveness(at, node) == Liveness.DEAD);
    }

    private void put(int node, String key) {
        Response response = scene.http.data(node).send("PUT", "/v1/kv/b/" + key, "value of " + key);
        assertThat(response.status()).as("%s", response).isBetween(200, 204);
    }

    private void assertReadable(int node) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(scene.http.data(node).get("/v1/kv/b/k" + i + "?r=1").text())
                    .isEqualTo("value of k" + i);
        }
    }

    /** scylladb#19131: joins were slow, because they involved other data centres. */
    @Test
    void replacingANodeTransfersNothingBetweenRegions() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        IntStream.range(0, KEYS).forEach(i -> put(3, "k" + i));
        int added = scene.start("us");
        scene.run(Duration.ofSeconds(30));
        NodeId replaced = view(5).self();
        scene.crossings.reset();

        scene.commit(0, new Edit.Replace(scene.ringIndex(5), scene.joining(added)));
        scene.runUntil("the old node has left", () -> scene.ring(0).members().hasDeparted(replaced));

        assertThat(scene.crossings.of(TransferMessage.class)).isEmpty();
        scene.cut("us");
        IntStream.of(3, 4, 5).forEach(scene.nodes::kill);
        assertReadable(added);
    }

    @Test
    void aRegionThatIsCutOffKeepsItsVotersWhenANodeChangesItsAddress() {
        scene = RegionScene.bootstrap("eu:5,us:2", ROUND_TRIP);
        List<Integer> voters = scene.ring(0).group().nodes();
        cutUntilDetected();
        scene.nodes.stop(2);
        scene.spec(2).at = SimCluster.address(9072);
        scene.http.startNodes(2);
        int moved = scene.ringIndex(2);
        scene.runUntil(
                "the ring has the address",
                () -> scene.ring(0).member(moved).addresses().peer().endsWith(":9072"));

        assertThat(scene.ring(0).group().nodes()).containsExactlyInAnyOrderElementsOf(voters);
    }

    @Test
    void onlyItsOwnRegionRetiresALeavingMember() {
        scene = RegionScene.bootstrap("eu:3,us:4", ROUND_TRIP);
        int leaving = scene.ringIndex(6);
        NodeId id = view(6).self();
        scene.commit(0, new Edit.Leave(leaving));
        scene.runUntil(
                "it owns nothing",
                () -> scene.ring(0).seenBy(leaving).ownership().pending() == 0
                        && scene.ring(0).member(leaving) != null);
        cutUntilDetected();
        scene.run(Duration.ofSeconds(100));
        assertThat(scene.ring(0).member(leaving)).isNotNull();

        scene.heal();
        scene.runUntil("it has left", () -> scene.ring(0).members().hasDeparted(id));
    }

    @Test
    void aRegionWithoutVotersSealsNoPartition() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        int added = scene.start("us");
        scene.nodes.kill(added);
        scene.commit(3, new Edit.Join(scene.joining(added)));
        scene.run(Duration.ofSeconds(3));
        cutUntilDetected();
        scene.http.startNodes(added);
        scene.run(Duration.ofSeconds(40));

        // A sealed partition would reject the writes that miss its new owner.
        scene.nodes.kill(added);
        scene.nodes.kill(5);
        scene.run(Duration.ofSeconds(10));
        IntStream.range(0, KEYS).forEach(i -> put(3, "k" + i));

        scene.heal();
        scene.http.startNodes(5, added);
        scene.untilBalanced();
        assertReadable(added);
    }

    @Test
    void hintsAndFallbacksStayInTheirRegion() {
        scene = RegionScene.bootstrap("eu:3,us:4", ROUND_TRIP);
        scene.nodes.kill(6);
        scene.nodes.kill(2);
        scene.run(Duration.ofSeconds(15));
        IntStream.range(0, KEYS).forEach(i -> put(3, "k" + i));
        scene.run(Duration.ofSeconds(3));

        for (int node : new int[] {0, 1, 3, 4, 5}) {
            assertThat(scene.node(node).hints(0)).extracting(HintTarget::node).allMatch(scene.ring(node)::isLocal);
        }
        assertThat(IntStream.of(3, 4, 5))
                .anyMatch(node -> !scene.node(node).hints(0).isEmpty());
    }

    @Test
    void aNodeRestartsAndServesWhileItsRegionIsCutOff() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        IntStream.range(0, KEYS).forEach(i -> put(3, "k" + i));
        scene.nodes.kill(4);
        scene.cut("us");
        scene.http.launch(4);
        scene.run(Duration.ofSeconds(4));

        assertThat(Readiness.waitingFor(scene.node(4))).isEmpty();
        put(4, "new");
        assertReadable(4);
    }

    @Test
    void aCutIsReportedAsAnUnreachableRegionAndNotAsALostMajority() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        scene.run(Duration.ofSeconds(2));
        assertThat(view(0).lostMajority()).isEmpty();
        assertThat(view(0).unreachableRegions()).containsOnlyKeys("us");
        assertThat(scene.alarms(3))
                .filteredOn(text -> text.contains("cannot reach"))
                .singleElement()
                .asString()
                .startsWith("n4 cannot reach region eu: no contact with");

        scene.nodes.kill(4);
        scene.nodes.kill(5);
        scene.runUntil("n4 is alone", () -> view(3).lostMajority().contains("majority of the nodes in region us"));

        scene.heal();
        scene.runUntil("eu is back", () -> view(3).unreachableRegions().isEmpty());
        assertThat(view(3).lostMajority()).isNotEmpty();
    }

    @Test
    void aOneWayCutMakesNoMemberSuspectInItsOwnRegion() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        scene.cutOneWay("eu", "us");
        for (int step = 0; step < 600; step++) {
            scene.run(Duration.ofMillis(50));
            for (int at = 0; at < 6; at++) {
                assertThat(liveness(at, at / 3 * 3 + (at + 1) % 3)).isEqualTo(Liveness.ALIVE);
            }
        }
        assertThat(liveness(3, 0)).isEqualTo(Liveness.DEAD);
        assertThat(scene.node(0).events().since(0))
                .noneMatch(event -> event.text().matches("n[123] \\(.*(suspect|dead).*"));
    }

    @Test
    void bucketSettingsChangeOnBothSidesOfACutAndConverge() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        assertThat(scene.http
                        .data(0)
                        .send("PATCH", "/v1/buckets/east", "{\"siblings\":\"lww\"}")
                        .status())
                .isEqualTo(201);
        assertThat(scene.http
                        .data(3)
                        .send("PATCH", "/v1/buckets/west", "{\"siblings\":\"lww\"}")
                        .status())
                .isEqualTo(201);
        assertThat(isLww(5, "west")).isTrue();
        assertThat(isLww(5, "east")).isFalse();

        scene.heal();
        scene.run(Duration.ofSeconds(15));
        assertThat(IntStream.range(0, 6)).allMatch(node -> isLww(node, "east") && isLww(node, "west"));
    }

    private boolean isLww(int node, String bucket) {
        return scene.http.data(node).get("/v1/buckets/" + bucket).text().contains("\"lww\"");
    }

    @Test
    void aRegionThatIsCutOffForHoursStillKnowsTheTime() {
        scene = RegionScene.bootstrap("eu:1,us:1", ROUND_TRIP);
        scene.cut("us");
        scene.run(Duration.ofMinutes(62));
        assertThat(scene.process(1).ports.agreed().earliestWallMillis())
                .isEqualTo(scene.process(1).clock.wallMillis());
    }

    @Test
    void aLinkThatIsSlowInOneDirectionShowsNoClockSkew() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        String slowFrom = scene.spec(0).at.host();
        scene.cluster.net.link(slowFrom, scene.spec(3).at.host(), Link.withRoundTrip(Duration.ofMillis(1_200)));
        scene.run(Duration.ofSeconds(20));
        assertThat(clockSkewSeconds(0)).isLessThan(0.01);

        scene.nodes.stepClock(4, Duration.ofSeconds(2));
        scene.run(Duration.ofSeconds(10));
        assertThat(clockSkewSeconds(0)).isBetween(1.7, 2.0);
    }

    private double clockSkewSeconds(int node) {
        return scene.http
                .admin(node)
                .get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("gramme_clock_skew_seconds"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .max()
                .orElseThrow();
    }

    @Test
    void theNodesOfADroppedRegionAreRefusedWhenTheyReturn() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        put(3, "unrelayed");
        scene.commit(0, new Edit.RemoveRegion(scene.ring(3).region().id(), true));
        scene.run(Duration.ofSeconds(3));
        scene.heal();
        scene.nodes.kill(4);
        scene.http.launch(4);
        scene.crossings.reset();
        scene.run(Duration.ofSeconds(40));

        assertThat(scene.crossings.of()).isEmpty();
        assertThat(scene.node(0).membership().members()).hasSize(3);
        assertThat(scene.http.data(0).get("/v1/kv/b/unrelayed").status()).isEqualTo(404);
        assertThat(view(0).unreachableRegions()).isEmpty();
    }

    @Test
    void aDialToAnotherRegionMayTakeLongerThanASecond() {
        scene = RegionScene.bootstrap("eu:1,us:1", ROUND_TRIP);
        scene.cut("us");
        scene.runUntil("the connections have ended", () -> liveness(0, 1) == Liveness.DEAD);
        scene.run(Duration.ofSeconds(10));
        scene.cluster.net.betweenRegions(Link.withRoundTrip(Duration.ofMillis(1_100)));
        scene.crossings.reset();
        scene.heal();
        scene.runUntil("a request has arrived", () -> scene.crossings.count() > 0);
    }
}
