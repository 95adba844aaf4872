package io.gramme.node.replication.region;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RegionReplicas;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.RoundMessage.LagRequest;
import io.gramme.node.cluster.transport.RoundMessage.RoundRequest;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Filling a new region and draining a leaving one. Nodes 0 to 2 are in eu. */
@Tag("full")
class RegionTransitionsSimTest {
    private RegionFixture fixture;
    private RegionReplicas replicas;

    private void bootstrap(String layout, Map<String, String> settings) {
        fixture = RegionFixture.bootstrap(layout, ROUND_TRIP, settings);
        replicas = new RegionReplicas(fixture);
    }

    private void addUsRegion() {
        List<Edit> edits = new ArrayList<>(List.of(new Edit.AddRegion("us", 3)));
        for (int i = 0; i < 3; i++) {
            edits.add(new Edit.Join(fixture.joiningNode(fixture.startNode("us"))));
        }
        fixture.commit(0, edits.toArray(Edit[]::new));
    }

    private boolean isUsServing() {
        return fixture.ring(0).regions().byName("us").filter(Region::isServing).isPresent();
    }

    private boolean isUsRemoved() {
        return fixture.ring(0).regions().byName("us").isEmpty();
    }

    private JsonNode progress() {
        return fixture.http.admin(0).get("/v1/admin/regions").json().at("/regions/1/progress");
    }

    /** Makes the requests of a node fail, as if it could not reach their receivers. */
    private void failRequestsOf(int sender, Predicate<Message> selected) {
        fixture.nodes.intercept(
                (node, message) -> node == sender && selected.test(message) ? new LagRequest() : message);
    }

    @Test
    void aNewRegionServesUnderLoadAfterEachRecordWasPushedOnce() {
        bootstrap("eu:3", Map.of());
        List<String> keys = replicas.putAll(0, "k", 200, 1_000);
        addUsRegion();

        for (int i = 0; !isUsServing(); i++) {
            assertThat(i).as("writes during the fill").isLessThan(400);
            replicas.put(i % 3, "hot", "v" + i);
            fixture.run(Duration.ofMillis(50));
        }

        assertThat(keys)
                .allSatisfy(
                        key -> assertThat(replicas.countStoring(key, 3, 4, 5)).isEqualTo(3));
        assertThat(replicas.pushedKeys().stream().filter(key -> !key.equals(Key.of("b", "hot"))))
                .hasSize(200);
    }

    /** The scenario of scylladb#4208, in which a rebuild copied one stale replica. */
    @Test
    void waitsForEveryLiveOwnerBecauseEachMayBeStale() {
        bootstrap("eu:3", Map.of());
        replicas.putAll(0, "k", 40, 10);
        replicas.storeOnlyOn(2, "only", RegionReplicas.unrelayedRecord());
        failRequestsOf(2, RoundRequest.class::isInstance);
        addUsRegion();

        fixture.run(Duration.ofMinutes(1));
        assertThat(isUsServing()).isFalse();
        assertThat(progress().get("done").asInt())
                .isLessThan(progress().get("total").asInt());

        failRequestsOf(2, message -> false);
        fixture.runUntil("us serves", this::isUsServing);
        assertThat(replicas.countStoring("only", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void waitsForEnoughOwnersToIntersectEveryWriteQuorum() {
        bootstrap("eu:5", Map.of());
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(candidate -> replicas.owners("eu", candidate)[0] == 0)
                .findFirst()
                .orElseThrow();
        int[] owners = replicas.owners("eu", key);
        KeyRecord acknowledged = RegionReplicas.unrelayedRecord();
        replicas.storeOnlyOn(owners[1], key, acknowledged);
        replicas.storeOnlyOn(owners[2], key, acknowledged);
        fixture.nodes.intercept((node, message) -> message instanceof RoundRequest ? new LagRequest() : message);
        addUsRegion();
        fixture.nodes.kill(owners[1]);
        fixture.nodes.kill(owners[2]);
        fixture.nodes.intercept((node, message) -> message);

        fixture.run(Duration.ofMinutes(1));
        assertThat(isUsServing()).isFalse();

        fixture.http.startNodes(owners[1]);
        fixture.runUntil("us serves", this::isUsServing);
        assertThat(replicas.countStoring(key, fixture.nodesIn("us"))).isEqualTo(3);
    }

    @Test
    void givesANewRegionTheLedgerOfEarlierPurges() {
        bootstrap("eu:3", Map.of("repair.purgeAfter", "1m"));
        replicas.put(0, "k", "v");
        KeyRecord delayed = replicas.record(0, "k");
        replicas.delete(0, "k");
        fixture.run(Duration.ofMinutes(1));
        fixture.http.await("the key is purged", () -> replicas.countStoring("k", 0, 1, 2), count -> count == 0);
        addUsRegion();
        fixture.runUntil("us serves", this::isUsServing);

        IntStream.of(3, 4, 5).forEach(node -> replicas.storeOnlyOn(node, "k", delayed));

        assertThat(replicas.countStoring("k", 3, 4, 5)).isZero();
    }

    @Test
    void dropsALeavingRegionOnlyAfterEveryOwnerHasPushed() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.awaitAllCaughtUp();
        replicas.storeOnlyOn(5, "only", RegionReplicas.unrelayedRecord());
        failRequestsOf(5, RoundRequest.class::isInstance);
        fixture.commit(0, new Edit.RemoveRegion(replicas.regionId("us"), false));
        fixture.run(Duration.ofSeconds(30));
        assertThat(isUsRemoved()).isFalse();
        assertThat(progress().toString()).isEqualTo("{\"done\":15,\"total\":16,\"waitingFor\":[]}");

        fixture.nodes.kill(5);
        fixture.run(Duration.ofSeconds(40));
        assertThat(progress().get("waitingFor").toString()).isEqualTo("[\"n6\"]");

        failRequestsOf(5, message -> false);
        fixture.http.startWithoutWaiting(5);
        fixture.cluster.runUntil("us is gone", this::isUsRemoved);
        assertThat(replicas.countStoring("only", 0, 1, 2)).isEqualTo(3);
    }

    @Test
    void theNodesOfARemovedRegionSendNoRecordsAfterwards() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.putAll(3, "k", 20, 10);
        fixture.commit(0, new Edit.RemoveRegion(replicas.regionId("us"), false));
        fixture.cluster.runUntil("us is gone", this::isUsRemoved);
        fixture.crossRegion.reset();

        fixture.run(Duration.ofMinutes(1));

        assertThat(fixture.crossRegion.count(Offer.class, ReplicaWrite.class)).isZero();
    }

    @Test
    void dropsALeavingRegionOnlyAfterItsHintsAreDelivered() {
        bootstrap("eu:3,us:5", Map.of());
        int[] owners = replicas.owners("us", "k");
        int[] others = IntStream.range(3, 8)
                .filter(node -> IntStream.of(owners).noneMatch(owner -> owner == node))
                .toArray();
        fixture.cut("us");
        IntStream.of(owners).forEach(fixture.nodes::kill);
        fixture.run(Duration.ofSeconds(30));
        replicas.put(others[0], "k", "v");
        fixture.nodes.intercept(
                (node, message) -> message instanceof ReplicaWrite write && write.kind() == WriteKind.HINT_DELIVERY
                        ? new LagRequest()
                        : message);
        fixture.run(Duration.ofSeconds(20));
        fixture.heal();
        fixture.http.startNodes(owners);
        fixture.run(Duration.ofSeconds(20));
        fixture.commit(0, new Edit.RemoveRegion(replicas.regionId("us"), false));

        fixture.run(Duration.ofSeconds(40));
        assertThat(progress().get("waitingFor")).hasSize(2);

        fixture.nodes.intercept((node, message) -> message);
        fixture.cluster.runUntil("us is gone", this::isUsRemoved);
        assertThat(replicas.countStoring("k", 0, 1, 2)).isEqualTo(3);
    }
}
