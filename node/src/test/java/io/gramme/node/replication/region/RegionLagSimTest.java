package io.gramme.node.replication.region;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.PlanCalls;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RegionReplicas;
import io.gramme.node.app.SlowDisk;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.LagRequest;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What makes a partition due, and what the lag reports. The last three nodes are in us. */
@Tag("full")
class RegionLagSimTest {
    private RegionFixture fixture;
    private RegionReplicas replicas;

    private void bootstrap(String layout) {
        fixture = RegionFixture.bootstrap(layout, ROUND_TRIP);
        replicas = new RegionReplicas(fixture);
        replicas.awaitAllCaughtUp();
    }

    private long wallMillis(int node) {
        return fixture.process(node).clock.wallMillis();
    }

    /** The scenario of riak_repl#142 and #238, in which dropped writes went unseen or waited for a full sync. */
    @Test
    void otherOwnersTakeOverTheMissedRelaysAndTheLagOfADeadCoordinator() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofMinutes(1));
        assertThat(replicas.lag(1, "us").millis()).isZero();

        fixture.nodes.kill(0);
        fixture.run(Duration.ofSeconds(40));
        assertThat(replicas.lag(1, "us").millis()).isBetween(98_000L, 101_000L);

        fixture.heal();
        replicas.awaitCaughtUp(1, 2);
        assertThat(replicas.countStoring("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void theLagOfARegionIncludesMembersThatOnlyTheObserverCannotReach() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        fixture.run(Duration.ofMinutes(1));
        replicas.put(4, "k", "v");
        fixture.heal();
        List<String> euHosts = Arrays.stream(fixture.nodesIn("eu"))
                .mapToObj(node -> fixture.spec(node).address.host())
                .toList();
        fixture.cluster.net.partition(List.of(fixture.spec(4).address.host()), euHosts);
        fixture.run(Duration.ofSeconds(20));

        int usId = fixture.ring(0).regions().byName("us").orElseThrow().id();
        int euId = fixture.ring(0).regions().home().id();
        assertThat(fixture.node(0).regionStatus().lag(usId, euId).millis()).isGreaterThan(20_000);
    }

    @Test
    void aRoundWaitsForTheWriteWhoseRelayWasMissed() {
        bootstrap("eu:3,us:3");
        fixture.spec(3)
                .files
                .setLatency(new SlowDisk(fixture.cluster.loop, DiskLatency.Access.FORCE, Duration.ofMillis(900)));
        fixture.cut("us");
        // The keys are in different partitions, and cover the seconds in which eu is unreachable but not yet dead.
        List<String> keys = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
        for (String key : keys) {
            replicas.put(3, key, "v");
            fixture.run(Duration.ofSeconds(1));
        }

        fixture.heal();
        replicas.awaitAllCaughtUp();

        assertThat(keys).allMatch(key -> replicas.countStoring(key, 0, 1, 2) >= 2);
    }

    @Test
    void otherOwnersPushAfterARestartThatGossipDidNotDetectAsAFailure() {
        bootstrap("eu:3,us:3");
        // The coordinator lost its own copy with its power, after the other two owners had acknowledged.
        KeyRecord acknowledged = RegionReplicas.unrelayedRecord();
        replicas.storeOnlyOn(1, "k", acknowledged);
        replicas.storeOnlyOn(2, "k", acknowledged);

        fixture.nodes.kill(0);
        fixture.http.startNodes(0);
        replicas.awaitAllCaughtUp();

        assertThat(fixture.alarms(1)).noneMatch(alarm -> alarm.contains("dead"));
        assertThat(replicas.countStoring("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void aRestartedNodeKeepsItsLagAndPushesWhatItMissedBefore() {
        fixture = RegionFixture.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(fixture);
        fixture.cut("us");
        long writeMillis = wallMillis(0);
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofMinutes(1));

        fixture.nodes.kill(0);
        fixture.http.startWithoutWaiting(0);
        fixture.run(Duration.ofSeconds(10));
        assertThat(replicas.lag(0, "us").millis()).isBetween(68_000L, 71_000L);
        assertThat(replicas.lag(0, "us").completeUntilMillis()).isBetween(writeMillis - 100, writeMillis + 100);

        fixture.heal();
        replicas.awaitAllCaughtUp();
        assertThat(replicas.countStoring("k", 1)).isOne();
    }

    @Test
    void aRestartedOwnerTakesOverTheLagOfACoordinatorThatDiedWithIt() {
        bootstrap("eu:3,us:3");
        fixture.cut("us");
        replicas.put(0, "k", "v");
        fixture.run(Duration.ofMinutes(1));

        fixture.nodes.kill(0);
        fixture.nodes.kill(1);
        fixture.http.startWithoutWaiting(1);
        fixture.run(Duration.ofSeconds(10));

        assertThat(replicas.lag(1, "us").millis()).isBetween(68_000L, 72_000L);
    }

    @Test
    void aRestartedOwnerDoesNotTakeOverTheLagOfADeadMemberAgain() {
        bootstrap("eu:3,us:3");
        fixture.nodes.kill(0);
        fixture.run(Duration.ofMinutes(1));

        fixture.cut("us");
        fixture.nodes.kill(1);
        fixture.http.startWithoutWaiting(1);
        fixture.run(Duration.ofSeconds(10));

        assertThat(replicas.lag(1, "us").millis()).isLessThan(25_000);
    }

    @Test
    void anOwnerPushesARecordThatItReceivedAsAHint() {
        bootstrap("eu:5,us:3");
        int[] owners = replicas.owners("eu", "k");
        int[] others = IntStream.range(0, 5)
                .filter(node -> IntStream.of(owners).noneMatch(owner -> owner == node))
                .toArray();
        fixture.cut("us");
        cutWithinEu(owners, others);
        fixture.run(Duration.ofSeconds(30));
        replicas.put(others[0], "k", "v");
        fixture.nodes.kill(others[0]);
        fixture.heal();
        cutWithinEu(owners, others);
        fixture.run(Duration.ofSeconds(30));
        replicas.awaitCaughtUp(owners);
        assertThat(replicas.countStoring("k", owners)).isZero();
        // The fallback would also ask the owners to push.
        fixture.nodes.intercept(
                (node, message) -> message instanceof RoundMessage.MarkDue ? new LagRequest() : message);

        fixture.heal();

        fixture.runUntil("us has the key", () -> replicas.countStoring("k", 5, 6, 7) == 3);
    }

    private void cutWithinEu(int[] side, int[] otherSide) {
        fixture.cluster.partition(
                IntStream.of(side).mapToObj(node -> fixture.spec(node).address).toList(),
                IntStream.of(otherSide)
                        .mapToObj(node -> fixture.spec(node).address)
                        .toList());
    }

    @Test
    void theMissedRelaysOfAFormerOwnerMoveWithThePartitionAndKeepTheirAge() {
        fixture = RegionFixture.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(fixture);
        int joining = fixture.startNode("eu");
        fixture.nodes.intercept((node, message) ->
                message instanceof Relay || message instanceof RoundMessage.RoundRequest ? new LagRequest() : message);
        List<String> keys = replicas.putAll(0, "k", 40, 10);
        long writeMillis = wallMillis(0);
        fixture.run(Duration.ofSeconds(30));

        fixture.commit(0, new Edit.Join(fixture.joiningNode(joining)));
        fixture.awaitBalanced();
        fixture.run(Duration.ofSeconds(40));

        assertThat(replicas.lag(joining, "us").millis()).isGreaterThan(wallMillis(0) - writeMillis - 1_100);
        fixture.nodes.intercept((node, message) -> message);
        replicas.awaitAllCaughtUp();
        assertThat(keys)
                .allSatisfy(key -> assertThat(replicas.countStoring(key, 1)).isOne());
    }

    @Test
    void aDuePartitionThatWasHandedOverCountsEvenIfTheNewOwnersLastReportIsOlder() {
        fixture = RegionFixture.bootstrap("eu:2,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(fixture);
        replicas.awaitAllCaughtUp();
        fixture.nodes.intercept((node, message) ->
                message instanceof Relay || message instanceof RoundMessage.RoundRequest ? new LagRequest() : message);
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(candidate -> replicas.owners("eu", candidate)[0] == 0)
                .findFirst()
                .orElseThrow();
        replicas.put(0, key, "v");
        long writeMillis = wallMillis(2);
        fixture.run(Duration.ofSeconds(5));
        fixture.cluster.partition(List.of(fixture.spec(1).address), List.of(fixture.spec(2).address));

        fixture.commit(0, new Edit.SetWeight(fixture.ringIndex(0), 1));
        fixture.awaitBalanced();
        fixture.run(Duration.ofSeconds(20));

        assertThat(replicas.owners("eu", key)).containsExactly(1);
        assertThat(fixture.node(2)
                        .regionStatus()
                        .missingSinceMillis(replicas.regionId("eu"))
                        .orElseThrow())
                .isLessThanOrEqualTo(writeMillis);
    }

    @Test
    void aNewOwnerPushesThePartitionsThatItGains() {
        fixture = RegionFixture.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(fixture);
        int joining = fixture.startNode("eu");
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> replicas.storeOnlyOn(0, key, RegionReplicas.unrelayedRecord()));

        fixture.commit(0, new Edit.Join(fixture.joiningNode(joining)));
        fixture.awaitBalanced();
        replicas.awaitAllCaughtUp();

        assertThat(keys.stream().filter(key -> replicas.countStoring(key, joining) == 1))
                .isNotEmpty()
                .allSatisfy(key -> assertThat(replicas.countStoring(key, 1)).isOne());
    }

    @Test
    void aSurvivorReportsSinceWhenWritesMayBeMissingAlsoAfterItsRestart() {
        bootstrap("eu:3,us:3");
        replicas.put(3, "arrived", "v");
        fixture.run(Duration.ofSeconds(5));
        long cutMillis = wallMillis(0);
        fixture.cut("us");
        replicas.put(3, "lost", "v");
        fixture.run(Duration.ofMinutes(1));
        fixture.nodes.kill(0);
        fixture.http.startNodes(0);

        assertThat(fixture.node(0)
                        .regionStatus()
                        .missingSinceMillis(replicas.regionId("us"))
                        .orElseThrow())
                .isBetween(cutMillis - 2_000, cutMillis);
        JsonNode lag = fixture.http.admin(1).get("/v1/admin/regions").json().at("/regions/1/lag/0");
        assertThat(lag.get("seconds").asDouble()).isBetween(60.0, 75.0);
        assertThat(lag.get("reportedSecondsAgo").asLong()).isBetween(60L, 75L);

        fixture.commit(0, new Edit.RemoveRegion(replicas.regionId("us"), true));
        fixture.run(Duration.ofSeconds(3));
        assertThat(fixture.alarms(0))
                .anyMatch(alarm -> alarm.contains("region us was removed") && alarm.contains("accepted since"));
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\",to_region=\"us\"}"))
                .isNaN();
    }

    @Test
    void theUnsentWritesOfALostOwnerAreNotReportedAsSafe() {
        fixture = RegionFixture.bootstrap("eu:3,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(fixture);
        replicas.awaitAllCaughtUp();
        fixture.cut("us");
        replicas.putAll(1, "k", 20, 10);
        long writeMillis = wallMillis(3);
        fixture.nodes.kill(1);
        fixture.heal();
        fixture.run(Duration.ofSeconds(40));

        assertThat(new PlanCalls(fixture, 0).post("recover", "{'lost':['n2']}").status())
                .isEqualTo(200);
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.node(3)
                        .regionStatus()
                        .missingSinceMillis(replicas.regionId("eu"))
                        .orElseThrow())
                .isLessThan(writeMillis);
    }

    @Test
    void theSurvivorsOfALostRegionExchangeWhatOnlyOneOfThemReceived() {
        bootstrap("ap:3,eu:3,us:3");
        fixture.cut("eu", "us");
        replicas.put(6, "k", "v");
        fixture.run(Duration.ofSeconds(5));
        IntStream.of(fixture.nodesIn("us")).forEach(fixture.nodes::kill);
        fixture.run(Duration.ofSeconds(30));
        assertThat(replicas.countStoring("k", 3, 4, 5)).isZero();

        fixture.commit(0, new Edit.RemoveRegion(replicas.regionId("us"), true));

        fixture.runUntil("eu has the key", () -> replicas.countStoring("k", 3, 4, 5) == 3);
    }

    @Test
    void anyNodeDescribesAllRegions() {
        bootstrap("eu:3,us:3");
        fixture.run(Duration.ofSeconds(2));

        JsonNode response = fixture.http.admin(4).get("/v1/admin/regions").json();

        assertThat(response.get("local").asText()).isEqualTo("us");
        JsonNode euRegion = response.at("/regions/0");
        assertThat(euRegion.toString())
                .startsWith(
                        "{\"name\":\"eu\",\"state\":\"serving\",\"n\":3,\"home\":true,\"nodes\":3,\"nodesAlive\":3,\"voters\":3,")
                .contains("\"lag\":[{\"to\":\"us\",\"seconds\":0.0,\"partitionsDue\":0,")
                .doesNotContain("progress");
        assertThat(euRegion.get("roundTripMillis").asLong()).isBetween(190L, 230L);
        assertThat(response.at("/regions/1/voters").asInt()).isEqualTo(2);
        assertThat(response.at("/regions/1/lag/0/to").asText()).isEqualTo("eu");
    }
}
