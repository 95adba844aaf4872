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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Membership, moves and metadata in two regions. The first nodes are in eu, which has the majority of the voters. */
@Tag("full")
class RegionMembersSimTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final int KEY_COUNT = 40;

    private RegionFixture fixture;

    private ClusterView view(int node) {
        return fixture.node(node).views(0).current();
    }

    private Liveness liveness(int observer, int node) {
        return fixture.node(observer).membership().liveness(view(node).self());
    }

    private void cutUntilDetected() {
        fixture.cut("us");
        fixture.runUntil(
                "each region considers the other dead",
                () -> isDead("us", fixture.nodesIn("eu")[0]) && isDead("eu", fixture.nodesIn("us")[0]));
    }

    private boolean isDead(String region, int observer) {
        return IntStream.of(fixture.nodesIn(region)).allMatch(node -> liveness(observer, node) == Liveness.DEAD);
    }

    private void put(int node, String key) {
        Response response = fixture.http.data(node).send("PUT", "/v1/kv/b/" + key, "value of " + key);
        assertThat(response.status()).as("%s", response).isBetween(200, 204);
    }

    private void assertReadable(int node) {
        for (int i = 0; i < KEY_COUNT; i++) {
            assertThat(fixture.http.data(node).get("/v1/kv/b/k" + i + "?r=1").text())
                    .isEqualTo("value of k" + i);
        }
    }

    /** scylladb#19131: joins were slow, because they involved other data centres. */
    @Test
    void replacingANodeTransfersNothingBetweenRegions() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        IntStream.range(0, KEY_COUNT).forEach(i -> put(3, "k" + i));
        int addedNode = fixture.startNode("us");
        fixture.run(Duration.ofSeconds(30));
        NodeId replaced = view(5).self();
        fixture.crossRegion.reset();

        fixture.commit(0, new Edit.Replace(fixture.ringIndex(5), fixture.joiningNode(addedNode)));
        fixture.runUntil(
                "the old node has left", () -> fixture.ring(0).members().hasDeparted(replaced));

        assertThat(fixture.crossRegion.messagesOf(TransferMessage.class)).isEmpty();
        fixture.cut("us");
        IntStream.of(3, 4, 5).forEach(fixture.nodes::kill);
        assertReadable(addedNode);
    }

    @Test
    void aRegionThatIsCutOffKeepsItsVotersWhenANodeChangesItsAddress() {
        fixture = RegionFixture.bootstrap("eu:5,us:2", ROUND_TRIP);
        List<Integer> voters = fixture.ring(0).voters().nodes();
        cutUntilDetected();
        fixture.nodes.stop(2);
        fixture.spec(2).address = SimCluster.address(9072);
        fixture.http.startNodes(2);
        int moved = fixture.ringIndex(2);
        fixture.runUntil(
                "the ring has the address",
                () -> fixture.ring(0).member(moved).addresses().peer().endsWith(":9072"));

        assertThat(fixture.ring(0).voters().nodes()).containsExactlyInAnyOrderElementsOf(voters);
    }

    @Test
    void onlyItsOwnRegionRetiresALeavingMember() {
        fixture = RegionFixture.bootstrap("eu:3,us:4", ROUND_TRIP);
        int leaving = fixture.ringIndex(6);
        NodeId id = view(6).self();
        fixture.commit(0, new Edit.Leave(leaving));
        fixture.runUntil(
                "it owns nothing",
                () -> fixture.ring(0).seenBy(leaving).ownership().movingCount() == 0
                        && fixture.ring(0).member(leaving) != null);
        cutUntilDetected();
        fixture.run(Duration.ofSeconds(100));
        assertThat(fixture.ring(0).member(leaving)).isNotNull();

        fixture.heal();
        fixture.runUntil("it has left", () -> fixture.ring(0).members().hasDeparted(id));
    }

    @Test
    void aRegionWithoutVotersSealsNoPartition() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        int addedNode = fixture.startNode("us");
        fixture.nodes.kill(addedNode);
        fixture.commit(3, new Edit.Join(fixture.joiningNode(addedNode)));
        fixture.run(Duration.ofSeconds(3));
        cutUntilDetected();
        fixture.http.startNodes(addedNode);
        fixture.run(Duration.ofSeconds(40));

        // A sealed partition would reject the writes that miss its new owner.
        fixture.nodes.kill(addedNode);
        fixture.nodes.kill(5);
        fixture.run(Duration.ofSeconds(10));
        IntStream.range(0, KEY_COUNT).forEach(i -> put(3, "k" + i));

        fixture.heal();
        fixture.http.startNodes(5, addedNode);
        fixture.awaitBalanced();
        assertReadable(addedNode);
    }

    @Test
    void hintsAndFallbacksStayInTheirRegion() {
        fixture = RegionFixture.bootstrap("eu:3,us:4", ROUND_TRIP);
        fixture.nodes.kill(6);
        fixture.nodes.kill(2);
        fixture.run(Duration.ofSeconds(15));
        IntStream.range(0, KEY_COUNT).forEach(i -> put(3, "k" + i));
        fixture.run(Duration.ofSeconds(3));

        for (int node : new int[] {0, 1, 3, 4, 5}) {
            assertThat(fixture.node(node).hints(0)).extracting(HintTarget::node).allMatch(fixture.ring(node)::isLocal);
        }
        assertThat(IntStream.of(3, 4, 5))
                .anyMatch(node -> !fixture.node(node).hints(0).isEmpty());
    }

    @Test
    void aNodeRestartsAndServesWhileItsRegionIsCutOff() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        IntStream.range(0, KEY_COUNT).forEach(i -> put(3, "k" + i));
        fixture.nodes.kill(4);
        fixture.cut("us");
        fixture.http.startWithoutWaiting(4);
        fixture.run(Duration.ofSeconds(4));

        assertThat(Readiness.unmetConditions(fixture.node(4))).isEmpty();
        put(4, "new");
        assertReadable(4);
    }

    @Test
    void aCutIsReportedAsAnUnreachableRegionAndNotAsALostMajority() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        fixture.run(Duration.ofSeconds(2));
        assertThat(view(0).lostMajorityMessage()).isEmpty();
        assertThat(view(0).unreachableRegions()).containsOnlyKeys("us");
        assertThat(fixture.alarms(3))
                .filteredOn(text -> text.contains("cannot reach"))
                .singleElement()
                .asString()
                .startsWith("n4 cannot reach region eu: no contact with");

        fixture.nodes.kill(4);
        fixture.nodes.kill(5);
        fixture.runUntil(
                "n4 is alone", () -> view(3).lostMajorityMessage().contains("majority of the nodes in region us"));

        fixture.heal();
        fixture.runUntil("eu is back", () -> view(3).unreachableRegions().isEmpty());
        assertThat(view(3).lostMajorityMessage()).isNotEmpty();
    }

    @Test
    void aOneWayCutMakesNoMemberSuspectInItsOwnRegion() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        fixture.cutOneWay("eu", "us");
        for (int step = 0; step < 600; step++) {
            fixture.run(Duration.ofMillis(50));
            for (int observer = 0; observer < 6; observer++) {
                assertThat(liveness(observer, observer / 3 * 3 + (observer + 1) % 3))
                        .isEqualTo(Liveness.ALIVE);
            }
        }
        assertThat(liveness(3, 0)).isEqualTo(Liveness.DEAD);
        assertThat(fixture.node(0).events().eventsAfter(0))
                .noneMatch(event -> event.text().matches("n[123] \\(.*(suspect|dead).*"));
    }

    @Test
    void bucketSettingsChangeOnBothSidesOfACutAndConverge() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        assertThat(fixture.http
                        .data(0)
                        .send("PATCH", "/v1/buckets/east", "{\"siblings\":\"lww\"}")
                        .status())
                .isEqualTo(201);
        assertThat(fixture.http
                        .data(3)
                        .send("PATCH", "/v1/buckets/west", "{\"siblings\":\"lww\"}")
                        .status())
                .isEqualTo(201);
        assertThat(isLww(5, "west")).isTrue();
        assertThat(isLww(5, "east")).isFalse();

        fixture.heal();
        fixture.run(Duration.ofSeconds(15));
        assertThat(IntStream.range(0, 6)).allMatch(node -> isLww(node, "east") && isLww(node, "west"));
    }

    private boolean isLww(int node, String bucket) {
        return fixture.http.data(node).get("/v1/buckets/" + bucket).text().contains("\"lww\"");
    }

    @Test
    void aRegionThatIsCutOffForOverAnHourStillHasAnAgreedTime() {
        fixture = RegionFixture.bootstrap("eu:1,us:1", ROUND_TRIP);
        fixture.cut("us");
        fixture.run(Duration.ofMinutes(62));
        assertThat(fixture.process(1).ports.agreedClock().earliestWallMillis())
                .isEqualTo(fixture.process(1).clock.wallMillis());
    }

    @Test
    void aLinkThatIsSlowInOneDirectionShowsNoClockSkew() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        String slowHost = fixture.spec(0).address.host();
        fixture.cluster.net.link(
                slowHost, fixture.spec(3).address.host(), Link.withRoundTrip(Duration.ofMillis(1_200)));
        fixture.run(Duration.ofSeconds(20));
        assertThat(clockSkewSeconds(0)).isLessThan(0.01);

        fixture.nodes.stepClock(4, Duration.ofSeconds(2));
        fixture.run(Duration.ofSeconds(10));
        assertThat(clockSkewSeconds(0)).isBetween(1.7, 2.0);
    }

    private double clockSkewSeconds(int node) {
        return fixture.http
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
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        cutUntilDetected();
        put(3, "unrelayed");
        fixture.commit(0, new Edit.RemoveRegion(fixture.ring(3).region().id(), true));
        fixture.run(Duration.ofSeconds(3));
        fixture.heal();
        fixture.nodes.kill(4);
        fixture.http.startWithoutWaiting(4);
        fixture.crossRegion.reset();
        fixture.run(Duration.ofSeconds(40));

        assertThat(fixture.crossRegion.messagesOf()).isEmpty();
        assertThat(fixture.node(0).membership().members()).hasSize(3);
        assertThat(fixture.http.data(0).get("/v1/kv/b/unrelayed").status()).isEqualTo(404);
        assertThat(view(0).unreachableRegions()).isEmpty();
    }

    @Test
    void aDialToAnotherRegionMayTakeLongerThanASecond() {
        fixture = RegionFixture.bootstrap("eu:1,us:1", ROUND_TRIP);
        fixture.cut("us");
        fixture.runUntil("the connections have ended", () -> liveness(0, 1) == Liveness.DEAD);
        fixture.run(Duration.ofSeconds(10));
        fixture.cluster.net.setWideAreaLink(Link.withRoundTrip(Duration.ofMillis(1_100)));
        fixture.crossRegion.reset();
        fixture.heal();
        fixture.runUntil("a request has arrived", () -> fixture.crossRegion.count() > 0);
    }
}
