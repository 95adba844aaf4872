package io.gramme.node.app;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
import org.junit.jupiter.api.Test;

/** What makes a partition due, and what the lag reports. The last three nodes are in us. */
class RegionLagSimTest {
    private RegionScene scene;
    private RegionReplicas replicas;

    private void bootstrap(String layout) {
        scene = RegionScene.bootstrap(layout, ROUND_TRIP);
        replicas = new RegionReplicas(scene);
        replicas.untilAllCaughtUp();
    }

    private long wallMillis(int node) {
        return scene.process(node).clock.wallMillis();
    }

    /** The scenario of riak_repl#142 and #238, in which dropped writes went unseen or waited for a full sync. */
    @Test
    void fellowOwnersTakeOverTheMissesAndTheLagOfADeadCoordinator() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        replicas.put(0, "k", "v");
        scene.run(Duration.ofMinutes(1));
        assertThat(replicas.lag(1, "us").millis()).isZero();

        scene.nodes.kill(0);
        scene.run(Duration.ofSeconds(40));
        assertThat(replicas.lag(1, "us").millis()).isBetween(98_000L, 101_000L);

        scene.heal();
        replicas.untilCaughtUp(1, 2);
        assertThat(replicas.holders("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void theLagOfARegionIncludesMembersThatOnlyTheObserverCannotReach() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        scene.run(Duration.ofMinutes(1));
        replicas.put(4, "k", "v");
        scene.heal();
        List<String> inEurope = Arrays.stream(scene.in("eu"))
                .mapToObj(node -> scene.spec(node).at.host())
                .toList();
        scene.cluster.net.partition(List.of(scene.spec(4).at.host()), inEurope);
        scene.run(Duration.ofSeconds(20));

        int us = scene.ring(0).regions().byName("us").orElseThrow().id();
        int eu = scene.ring(0).regions().home().id();
        assertThat(scene.node(0).regions().lag(us, eu).millis()).isGreaterThan(20_000);
    }

    @Test
    void aRoundWaitsForTheWriteWhoseRelayWasMissed() {
        bootstrap("eu:3,us:3");
        scene.spec(3)
                .files
                .slowDown(new SlowAccess(scene.cluster.loop, DiskLatency.Access.FORCE, Duration.ofMillis(900)));
        scene.cut("us");
        // The keys are in different partitions, and cover the seconds in which eu is unreachable but not yet dead.
        List<String> keys = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
        for (String key : keys) {
            replicas.put(3, key, "v");
            scene.run(Duration.ofSeconds(1));
        }

        scene.heal();
        replicas.untilAllCaughtUp();

        assertThat(keys).allMatch(key -> replicas.holders(key, 0, 1, 2) >= 2);
    }

    @Test
    void fellowOwnersPushAfterARestartThatGossipTookForNoDeath() {
        bootstrap("eu:3,us:3");
        // The coordinator lost its own copy with its power, after the other two owners had acknowledged.
        KeyRecord acknowledged = RegionReplicas.foreignRecord();
        replicas.plant(1, "k", acknowledged);
        replicas.plant(2, "k", acknowledged);

        scene.nodes.kill(0);
        scene.http.startNodes(0);
        replicas.untilAllCaughtUp();

        assertThat(scene.alarms(1)).noneMatch(alarm -> alarm.contains("dead"));
        assertThat(replicas.holders("k", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void aRestartedNodeKeepsItsLagAndPushesWhatItMissedBefore() {
        scene = RegionScene.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(scene);
        scene.cut("us");
        long before = wallMillis(0);
        replicas.put(0, "k", "v");
        scene.run(Duration.ofMinutes(1));

        scene.nodes.kill(0);
        scene.http.launch(0);
        scene.run(Duration.ofSeconds(10));
        assertThat(replicas.lag(0, "us").millis()).isBetween(68_000L, 71_000L);
        assertThat(replicas.lag(0, "us").completeUntilMillis()).isBetween(before - 100, before + 100);

        scene.heal();
        replicas.untilAllCaughtUp();
        assertThat(replicas.holders("k", 1)).isOne();
    }

    @Test
    void aRestartedOwnerTakesOverTheLagOfACoordinatorThatDiedWithIt() {
        bootstrap("eu:3,us:3");
        scene.cut("us");
        replicas.put(0, "k", "v");
        scene.run(Duration.ofMinutes(1));

        scene.nodes.kill(0);
        scene.nodes.kill(1);
        scene.http.launch(1);
        scene.run(Duration.ofSeconds(10));

        assertThat(replicas.lag(1, "us").millis()).isBetween(68_000L, 72_000L);
    }

    @Test
    void aRestartedOwnerDoesNotTakeOverTheLagOfADeadMemberAgain() {
        bootstrap("eu:3,us:3");
        scene.nodes.kill(0);
        scene.run(Duration.ofMinutes(1));

        scene.cut("us");
        scene.nodes.kill(1);
        scene.http.launch(1);
        scene.run(Duration.ofSeconds(10));

        assertThat(replicas.lag(1, "us").millis()).isLessThan(25_000);
    }

    @Test
    void anOwnerPushesWhatAHintBringsIt() {
        bootstrap("eu:5,us:3");
        int[] owners = replicas.owners("eu", "k");
        int[] others = IntStream.range(0, 5)
                .filter(node -> IntStream.of(owners).noneMatch(owner -> owner == node))
                .toArray();
        scene.cut("us");
        cutWithinEu(owners, others);
        scene.run(Duration.ofSeconds(30));
        replicas.put(others[0], "k", "v");
        scene.nodes.kill(others[0]);
        scene.heal();
        cutWithinEu(owners, others);
        scene.run(Duration.ofSeconds(30));
        replicas.untilCaughtUp(owners);
        assertThat(replicas.holders("k", owners)).isZero();

        scene.heal();

        scene.runUntil("us has the key", () -> replicas.holders("k", 5, 6, 7) == 3);
    }

    private void cutWithinEu(int[] one, int[] other) {
        scene.cluster.cut(
                IntStream.of(one).mapToObj(node -> scene.spec(node).at).toList(),
                IntStream.of(other).mapToObj(node -> scene.spec(node).at).toList());
    }

    @Test
    void theMissesOfAFormerOwnerMoveWithThePartitionAndKeepTheirAge() {
        scene = RegionScene.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(scene);
        int joining = scene.start("eu");
        scene.nodes.intercept((node, message) ->
                message instanceof Relay || message instanceof RoundMessage.RoundRequest ? new LagRequest() : message);
        List<String> keys = replicas.putAll(0, "k", 40, 10);
        long written = wallMillis(0);
        scene.run(Duration.ofSeconds(30));

        scene.commit(0, new Edit.Join(scene.joining(joining)));
        scene.untilBalanced();
        scene.run(Duration.ofSeconds(40));

        assertThat(replicas.lag(joining, "us").millis()).isGreaterThan(wallMillis(0) - written - 1_100);
        scene.nodes.intercept((node, message) -> message);
        replicas.untilAllCaughtUp();
        assertThat(keys).allSatisfy(key -> assertThat(replicas.holders(key, 1)).isOne());
    }

    @Test
    void aMarkThatWasHandedOverCountsEvenIfTheNewOwnersLastReportIsOlder() {
        scene = RegionScene.bootstrap("eu:2,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(scene);
        replicas.untilAllCaughtUp();
        scene.nodes.intercept((node, message) ->
                message instanceof Relay || message instanceof RoundMessage.RoundRequest ? new LagRequest() : message);
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(each -> replicas.owners("eu", each)[0] == 0)
                .findFirst()
                .orElseThrow();
        replicas.put(0, key, "v");
        long written = wallMillis(2);
        scene.run(Duration.ofSeconds(5));
        scene.cluster.cut(List.of(scene.spec(1).at), List.of(scene.spec(2).at));

        scene.commit(0, new Edit.Weight(scene.ringIndex(0), 1));
        scene.untilBalanced();
        scene.run(Duration.ofSeconds(20));

        assertThat(replicas.owners("eu", key)).containsExactly(1);
        assertThat(scene.node(2).regions().missingSinceMillis(replicas.id("eu")).orElseThrow())
                .isLessThanOrEqualTo(written);
    }

    @Test
    void aNewOwnerPushesThePartitionsThatItGains() {
        scene = RegionScene.bootstrap("eu:1,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(scene);
        int joining = scene.start("eu");
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> replicas.plant(0, key, RegionReplicas.foreignRecord()));

        scene.commit(0, new Edit.Join(scene.joining(joining)));
        scene.untilBalanced();
        replicas.untilAllCaughtUp();

        assertThat(keys.stream().filter(key -> replicas.holders(key, joining) == 1))
                .isNotEmpty()
                .allSatisfy(key -> assertThat(replicas.holders(key, 1)).isOne());
    }

    @Test
    void aSurvivorReportsSinceWhenWritesMayBeMissingAlsoAfterItsRestart() {
        bootstrap("eu:3,us:3");
        replicas.put(3, "arrived", "v");
        scene.run(Duration.ofSeconds(5));
        long cut = wallMillis(0);
        scene.cut("us");
        replicas.put(3, "lost", "v");
        scene.run(Duration.ofMinutes(1));
        scene.nodes.kill(0);
        scene.http.startNodes(0);

        assertThat(scene.node(0).regions().missingSinceMillis(replicas.id("us")).orElseThrow())
                .isBetween(cut - 2_000, cut);
        JsonNode lag = scene.http.admin(1).get("/v1/admin/regions").json().at("/regions/1/lag/0");
        assertThat(lag.get("seconds").asDouble()).isBetween(60.0, 75.0);
        assertThat(lag.get("reportedSecondsAgo").asLong()).isBetween(60L, 75L);

        scene.commit(0, new Edit.RemoveRegion(replicas.id("us"), true));
        scene.run(Duration.ofSeconds(3));
        assertThat(scene.alarms(0))
                .anyMatch(alarm -> alarm.contains("region us was removed") && alarm.contains("accepted since"));
        assertThat(replicas.metric(0, "gramme_region_lag_seconds{region=\"us\"}"))
                .isNaN();
    }

    @Test
    void theUnsentWritesOfALostOwnerAreNotReportedAsSafe() {
        scene = RegionScene.bootstrap("eu:3,us:1", ROUND_TRIP, Map.of("replication.n", "1"));
        replicas = new RegionReplicas(scene);
        replicas.untilAllCaughtUp();
        scene.cut("us");
        replicas.putAll(1, "k", 20, 10);
        long written = wallMillis(3);
        scene.nodes.kill(1);
        scene.heal();
        scene.run(Duration.ofSeconds(40));

        assertThat(new PlanCalls(scene, 0).post("recover", "{'lost':['n2']}").status())
                .isEqualTo(200);
        scene.run(Duration.ofSeconds(10));

        assertThat(scene.node(3).regions().missingSinceMillis(replicas.id("eu")).orElseThrow())
                .isLessThan(written);
    }

    @Test
    void theSurvivorsOfALostRegionExchangeWhatOnlyOneOfThemReceived() {
        bootstrap("ap:3,eu:3,us:3");
        scene.cut("eu", "us");
        replicas.put(6, "k", "v");
        scene.run(Duration.ofSeconds(5));
        IntStream.of(scene.in("us")).forEach(scene.nodes::kill);
        scene.run(Duration.ofSeconds(30));
        assertThat(replicas.holders("k", 3, 4, 5)).isZero();

        scene.commit(0, new Edit.RemoveRegion(replicas.id("us"), true));

        scene.runUntil("eu has the key", () -> replicas.holders("k", 3, 4, 5) == 3);
    }

    @Test
    void anyNodeDescribesAllRegions() {
        bootstrap("eu:3,us:3");
        scene.run(Duration.ofSeconds(2));

        JsonNode all = scene.http.admin(4).get("/v1/admin/regions").json();

        assertThat(all.get("local").asText()).isEqualTo("us");
        JsonNode eu = all.at("/regions/0");
        assertThat(eu.toString())
                .startsWith(
                        "{\"name\":\"eu\",\"state\":\"serving\",\"n\":3,\"home\":true,\"nodes\":3,\"nodesAlive\":3,\"voters\":3,")
                .contains("\"lag\":[{\"to\":\"us\",\"seconds\":0.0,\"partitionsDue\":0,")
                .doesNotContain("progress");
        assertThat(eu.get("roundTripMillis").asLong()).isBetween(190L, 230L);
        assertThat(all.at("/regions/1/voters").asInt()).isEqualTo(2);
        assertThat(all.at("/regions/1/lag/0/to").asText()).isEqualTo("eu");
    }
}
