package io.gramme.node.app;

import static io.gramme.node.app.RegionReplicas.ROUND_TRIP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
import org.junit.jupiter.api.Test;

/** Filling a new region and draining a leaving one. Nodes 0 to 2 are in eu. */
class RegionTransitionsSimTest {
    private RegionScene scene;
    private RegionReplicas replicas;

    private void bootstrap(String layout, Map<String, String> settings) {
        scene = RegionScene.bootstrap(layout, ROUND_TRIP, settings);
        replicas = new RegionReplicas(scene);
    }

    private void addUs() {
        List<Edit> edits = new ArrayList<>(List.of(new Edit.AddRegion("us", 3)));
        for (int i = 0; i < 3; i++) {
            edits.add(new Edit.Join(scene.joining(scene.start("us"))));
        }
        scene.commit(0, edits.toArray(Edit[]::new));
    }

    private boolean isServing() {
        return scene.ring(0).regions().byName("us").filter(Region::isServing).isPresent();
    }

    private boolean isGone() {
        return scene.ring(0).regions().byName("us").isEmpty();
    }

    private JsonNode progress() {
        return scene.http.admin(0).get("/v1/admin/regions").json().at("/regions/1/progress");
    }

    /** Makes the requests of a node fail, as if it could not reach their receivers. */
    private void failRequestsOf(int sender, Predicate<Message> selected) {
        scene.nodes.intercept((node, message) -> node == sender && selected.test(message) ? new LagRequest() : message);
    }

    @Test
    void opensANewRegionUnderLoadAfterOneCopyHasCrossed() {
        bootstrap("eu:3", Map.of());
        List<String> keys = replicas.putAll(0, "k", 200, 1_000);
        addUs();

        for (int i = 0; !isServing(); i++) {
            assertThat(i).as("writes during the fill").isLessThan(400);
            replicas.put(i % 3, "hot", "v" + i);
            scene.run(Duration.ofMillis(50));
        }

        assertThat(keys)
                .allSatisfy(key -> assertThat(replicas.holders(key, 3, 4, 5)).isEqualTo(3));
        assertThat(replicas.pushed().stream().filter(key -> !key.equals(Key.of("b", "hot"))))
                .hasSize(200);
    }

    /** The scenario of scylladb#4208, in which a rebuild copied one stale replica. */
    @Test
    void waitsForEveryLiveOwnerBecauseEachMayBeStale() {
        bootstrap("eu:3", Map.of());
        replicas.putAll(0, "k", 40, 10);
        replicas.plant(2, "only", RegionReplicas.foreignRecord());
        failRequestsOf(2, RoundRequest.class::isInstance);
        addUs();

        scene.run(Duration.ofMinutes(1));
        assertThat(isServing()).isFalse();
        assertThat(progress().get("done").asInt())
                .isLessThan(progress().get("total").asInt());

        failRequestsOf(2, message -> false);
        scene.runUntil("us serves", this::isServing);
        assertThat(replicas.holders("only", 3, 4, 5)).isEqualTo(3);
    }

    @Test
    void waitsForEnoughOwnersToMeetEveryWriteQuorum() {
        bootstrap("eu:5", Map.of());
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(each -> replicas.owners("eu", each)[0] == 0)
                .findFirst()
                .orElseThrow();
        int[] owners = replicas.owners("eu", key);
        KeyRecord acknowledged = RegionReplicas.foreignRecord();
        replicas.plant(owners[1], key, acknowledged);
        replicas.plant(owners[2], key, acknowledged);
        scene.nodes.intercept((node, message) -> message instanceof RoundRequest ? new LagRequest() : message);
        addUs();
        scene.nodes.kill(owners[1]);
        scene.nodes.kill(owners[2]);
        scene.nodes.intercept((node, message) -> message);

        scene.run(Duration.ofMinutes(1));
        assertThat(isServing()).isFalse();

        scene.http.startNodes(owners[1]);
        scene.runUntil("us serves", this::isServing);
        assertThat(replicas.holders(key, scene.in("us"))).isEqualTo(3);
    }

    @Test
    void givesANewRegionTheLedgerOfEarlierPurges() {
        bootstrap("eu:3", Map.of("repair.purgeAfter", "1m"));
        replicas.put(0, "k", "v");
        KeyRecord delayed = replicas.record(0, "k");
        replicas.delete(0, "k");
        scene.run(Duration.ofMinutes(1));
        scene.http.await("the key is purged", () -> replicas.holders("k", 0, 1, 2), holders -> holders == 0);
        addUs();
        scene.runUntil("us serves", this::isServing);

        IntStream.of(3, 4, 5).forEach(node -> replicas.plant(node, "k", delayed));

        assertThat(replicas.holders("k", 3, 4, 5)).isZero();
    }

    @Test
    void dropsALeavingRegionOnlyAfterEveryOwnerHasPushed() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.untilAllCaughtUp();
        replicas.plant(5, "only", RegionReplicas.foreignRecord());
        failRequestsOf(5, RoundRequest.class::isInstance);
        scene.commit(0, new Edit.RemoveRegion(replicas.id("us"), false));
        scene.run(Duration.ofSeconds(30));
        assertThat(isGone()).isFalse();
        assertThat(progress().toString()).isEqualTo("{\"done\":15,\"total\":16,\"waitingFor\":[]}");

        scene.nodes.kill(5);
        scene.run(Duration.ofSeconds(40));
        assertThat(progress().get("waitingFor").toString()).isEqualTo("[\"n6\"]");

        failRequestsOf(5, message -> false);
        scene.http.launch(5);
        scene.cluster.runUntil("us is gone", this::isGone);
        assertThat(replicas.holders("only", 0, 1, 2)).isEqualTo(3);
    }

    @Test
    void theNodesOfARemovedRegionSendNoRecordsAfterwards() {
        bootstrap("eu:3,us:3", Map.of());
        replicas.putAll(3, "k", 20, 10);
        scene.commit(0, new Edit.RemoveRegion(replicas.id("us"), false));
        scene.cluster.runUntil("us is gone", this::isGone);
        scene.crossings.reset();

        scene.run(Duration.ofMinutes(1));

        assertThat(scene.crossings.count(Offer.class, ReplicaWrite.class)).isZero();
    }

    @Test
    void dropsALeavingRegionOnlyAfterItsHintsAreDelivered() {
        bootstrap("eu:3,us:5", Map.of());
        int[] owners = replicas.owners("us", "k");
        int[] others = IntStream.range(3, 8)
                .filter(node -> IntStream.of(owners).noneMatch(owner -> owner == node))
                .toArray();
        scene.cut("us");
        IntStream.of(owners).forEach(scene.nodes::kill);
        scene.run(Duration.ofSeconds(30));
        replicas.put(others[0], "k", "v");
        scene.nodes.intercept(
                (node, message) -> message instanceof ReplicaWrite write && write.kind() == WriteKind.HINT_DELIVERY
                        ? new LagRequest()
                        : message);
        scene.run(Duration.ofSeconds(20));
        scene.heal();
        scene.http.startNodes(owners);
        scene.run(Duration.ofSeconds(20));
        scene.commit(0, new Edit.RemoveRegion(replicas.id("us"), false));

        scene.run(Duration.ofSeconds(40));
        assertThat(progress().get("waitingFor")).hasSize(2);

        scene.nodes.intercept((node, message) -> message);
        scene.cluster.runUntil("us is gone", this::isGone);
        assertThat(replicas.holders("k", 0, 1, 2)).isEqualTo(3);
    }
}
