package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttp.Port;
import io.gramme.node.app.Wiretap.Rule;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import io.gramme.ring.plan.Planning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Changes of N in a running cluster of one region. */
class ReplicationFactorSimTest {
    private static RegionScene cluster(int nodes, int replicas) {
        return RegionScene.bootstrap(
                "default:" + nodes, Duration.ofMillis(1), Map.of("replication.n", Integer.toString(replicas)));
    }

    private static SimLoad load(RegionScene scene) {
        SimLoad load = new SimLoad(scene.cluster, 7, 24, 25);
        load.start();
        scene.run(Duration.ofSeconds(2));
        return load;
    }

    /** Reads every key at every node, again and again, while the partitions move and the writes go on. */
    private static void readUntilMoved(RegionScene scene, SimLoad load) {
        for (int pass = 0; pass < 200 && scene.ring(0).ownership().pending() > 0; pass++) {
            load.assertNothingLost();
            scene.run(Duration.ofMillis(300));
        }
        scene.untilBalanced();
        load.assertNothingLost();
    }

    private static List<Integer> sizes(Ring ring) {
        return IntStream.range(0, ring.shape().partitions().count())
                .mapToObj(p -> ring.current(p).size())
                .distinct()
                .toList();
    }

    private static String quorums(PlanCalls operator) {
        JsonNode cluster = operator.cluster();
        return "N=" + cluster.path("n") + " R=" + cluster.path("r") + " W=" + cluster.path("w");
    }

    @Test
    void growsFromThreeToFiveUnderLoadAndThenToleratesTwoFailures() {
        RegionScene scene = cluster(5, 3);
        SimLoad load = load(scene);
        PlanCalls operator = new PlanCalls(scene, 0);

        JsonNode plan = operator.commit("region/set", "{'n':5}");
        readUntilMoved(scene, load);
        load.stop();

        assertThat(plan.path("moves").asInt()).isEqualTo(2 * 16);
        assertThat(plan.path("warnings").toString()).contains("R + W is above 5");
        assertThat(load.failures).isEmpty();
        assertThat(sizes(scene.ring(0))).containsExactly(5);
        assertThat(quorums(operator)).isEqualTo("N=5 R=3 W=3");
        scene.nodes.kill(3);
        scene.nodes.kill(4);
        load.assertNothingLost();
        scene.nodes.kill(2);
        assertThat(scene.http.data(0).send("PUT", "/v1/kv/b/k", "v").status()).isGreaterThanOrEqualTo(500);
    }

    @Test
    void shrinksFromFiveToThreeUnderLoad() {
        RegionScene scene = cluster(5, 5);
        SimLoad load = load(scene);
        PlanCalls operator = new PlanCalls(scene, 1);

        operator.commit("region/set", "{'region':'default','n':3}");
        scene.run(Duration.ofMillis(200));
        readUntilMoved(scene, load);
        load.stop();

        assertThat(load.failures).isEmpty();
        assertThat(sizes(scene.ring(0))).containsExactly(3);
        assertThat(quorums(operator)).isEqualTo("N=3 R=2 W=2");
        scene.nodes.kill(4);
        load.assertNothingLost();
    }

    @Test
    void growsFromOneNodeToThreeAndIgnoresTheSettingAfterwards() {
        RegionScene scene = cluster(1, 1);
        SimLoad load = load(scene);
        PlanCalls operator = new PlanCalls(scene, 0);
        assertThat(operator.stage("region/set", "{'n':3}")
                        .path("needsAllowFewer")
                        .asBoolean())
                .isTrue();
        scene.start("default");
        scene.start("default");

        operator.stage("join", "{'node':'n2'}");
        operator.commit("join", "{'node':'n3'}");
        readUntilMoved(scene, load);
        load.stop();

        assertThat(load.failures).isEmpty();
        assertThat(sizes(scene.ring(0))).containsExactly(3);
        scene.nodes.stop(1);
        scene.configure(1, "replication.n", "5");
        scene.http.startNodes(1);
        assertThat(quorums(new PlanCalls(scene, 1))).isEqualTo("N=3 R=2 W=2");
        scene.nodes.kill(0);
        load.assertNothingLost();
    }

    @Test
    void aChangeThatIsCancelledHalfWayKeepsServingAndCanBeUndone() {
        RegionScene scene = cluster(5, 3);
        SimLoad load = load(scene);
        PlanCalls operator = new PlanCalls(scene, 0);
        scene.nodes.stop(4);
        scene.run(Duration.ofSeconds(10));

        operator.commit("region/set", "{'n':4}");
        scene.runUntil(
                "some partitions have switched", () -> sizes(scene.ring(0)).size() > 1);
        scene.run(Duration.ofSeconds(10));
        assertThat(scene.ring(0).ownership().pending()).isPositive();
        assertThat(scene.http
                        .admin(0)
                        .send("DELETE", "/v1/admin/plan?cancel=true", "")
                        .status())
                .isEqualTo(200);
        scene.http.startNodes(4);
        scene.untilBalanced();

        assertThat(sizes(scene.ring(0))).containsExactlyInAnyOrder(3, 4);
        load.assertNothingLost();
        operator.commit("region/set", "{'n':3}");
        readUntilMoved(scene, load);
        load.stop();
        assertThat(sizes(scene.ring(0))).containsExactly(3);
        assertThat(load.failures).isEmpty();
    }

    @Test
    void lowersABucketsQuorumsToTheNewNButRejectsThoseOfARequest() {
        RegionScene scene = cluster(3, 3);
        Port data = scene.http.data(0);
        assertThat(data.send("PUT", "/v1/buckets/b", "{\"r\":3,\"w\":3,\"pw\":3}")
                        .status())
                .isEqualTo(201);

        new PlanCalls(scene, 0).commit("region/set", "{'n':2}");
        scene.untilBalanced();

        assertThat(data.send("PUT", "/v1/kv/b/k", "v").status()).isEqualTo(204);
        assertThat(data.get("/v1/kv/b/k").text()).isEqualTo("v");
        assertThat(PlanCalls.problem(data.get("/v1/kv/b/k?r=3"))).contains("allowed 1..2");
        assertThat(data.send("PATCH", "/v1/buckets/b", "{\"ttl\":\"1h\"}").status())
                .isEqualTo(200);
    }

    @Test
    void aBucketKeepsWorkingWhileNRisesAndAfterTheChangeIsCancelled() {
        RegionScene scene = cluster(4, 3);
        Port data = scene.http.data(0);
        data.send("PUT", "/v1/buckets/b", "{\"r\":3,\"w\":3,\"pr\":3,\"pw\":3}");
        new PlanCalls(scene, 0).commit("region/set", "{'n':2}");
        scene.untilBalanced();

        cancelHalfWayToThree(scene);
        assertServes(data, "cancelled");

        new PlanCalls(scene, 0).commit("region/set", "{'n':4}");
        assertServes(data, "moving");
    }

    @Test
    void statusReportsThePartitionsThatACancelledChangeLeftTooSmall() {
        RegionScene scene = cluster(4, 2);
        PlanCalls operator = new PlanCalls(scene, 0);
        cancelHalfWayToThree(scene);
        long small = IntStream.range(0, 16)
                .filter(p -> scene.ring(0).current(p).size() == 2)
                .count();

        JsonNode status = operator.cluster();
        assertThat(status.path("healthy").asBoolean()).isFalse();
        assertThat(status.at("/partitions/degraded").asLong()).isEqualTo(small);
        assertThat(status.findValuesAsText("next")).containsExactly("gramme plan region set default --n 3 --commit");

        operator.commit("region/set", "{'region':'default','n':3}");
        assertThat(operator.cluster().findValuesAsText("reason")).containsExactly("region-growing");
        scene.untilBalanced();
        assertThat(operator.cluster().path("healthy").asBoolean()).isTrue();
    }

    @Test
    void aClearLowersTheBucketsWToEachReplicaSet() {
        RegionScene scene = cluster(4, 2);
        cancelHalfWayToThree(scene);
        Port data = scene.http.data(0);
        data.send("PUT", "/v1/buckets/b", "{\"w\":3}");
        assertServes(data, "k");

        Response cleared = data.send("POST", "/v1/clear/b", "");

        assertThat(cleared.json().path("deleted").asInt()).as(cleared.text()).isEqualTo(40);
    }

    @Test
    void aFeedCopiesEachPartitionFromItsOwnMajority() {
        RegionScene scene = cluster(3, 3);
        new PlanCalls(scene, 0).commit("region/set", "{'n':1}");
        int firstOwner = IntStream.range(0, 3)
                .filter(node -> scene.ring(0).target(0).contains(scene.ringIndex(node)))
                .findFirst()
                .orElseThrow();
        int other = (firstOwner + 1) % 3;
        scene.nodes.kill(firstOwner);
        scene.run(Duration.ofSeconds(30));
        scene.http.admin(other).send("DELETE", "/v1/admin/plan?cancel=true", "");
        scene.http.startNodes(firstOwner);
        scene.untilBalanced();
        assertThat(sizes(scene.ring(0))).containsExactly(3, 1);
        assertServes(scene.http.data(0), "k");

        FeedConsumer consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET)
                .open(scene.process(0), FeedStart.Fresh.COPY)
                .awaitCaughtUp();

        assertThat(consumer.copy).hasSize(40);
    }

    @Test
    void aFeedCopiesFromAMajorityWhateverTheBucketsPr() {
        RegionScene scene = cluster(3, 3);
        assertServes(scene.http.data(0), "k");
        scene.http.data(0).send("PUT", "/v1/buckets/b", "{\"r\":3,\"pr\":3}");
        scene.nodes.kill(2);

        FeedConsumer consumer = new FeedConsumer(scene.cluster, FeedConsumer.BUCKET)
                .open(scene.process(0), FeedStart.Fresh.COPY)
                .awaitCaughtUp();

        assertThat(consumer.copy).hasSize(40);
    }

    private static void cancelHalfWayToThree(RegionScene scene) {
        scene.nodes.stop(3);
        scene.run(Duration.ofSeconds(10));
        new PlanCalls(scene, 0).commit("region/set", "{'n':3}");
        scene.runUntil(
                "some partitions have switched", () -> sizes(scene.ring(0)).size() > 1);
        scene.http.admin(0).send("DELETE", "/v1/admin/plan?cancel=true", "");
        scene.http.startNodes(3);
        scene.untilBalanced();
        scene.run(Duration.ofSeconds(5));
        assertThat(sizes(scene.ring(0))).containsExactlyInAnyOrder(2, 3);
    }

    private static void assertServes(Port data, String prefix) {
        for (int i = 0; i < 40; i++) {
            Response stored = data.send("PUT", "/v1/kv/b/" + prefix + i, "v");
            assertThat(stored.status()).as(stored.text()).isEqualTo(204);
            assertThat(data.get("/v1/kv/b/" + prefix + i).text()).isEqualTo("v");
        }
        assertThat(data.get("/v1/kv/b").header("Gramme-Coverage")).isEqualTo("full");
    }

    @Test
    void aBucketAcceptsQuorumsUpToTheNewN() {
        RegionScene scene = cluster(3, 1);
        new PlanCalls(scene, 0).commit("region/set", "{'n':3}");

        Response saved = scene.http.data(0).send("PUT", "/v1/buckets/b", "{\"w\":3}");

        assertThat(saved.status()).as(saved.text()).isEqualTo(201);
    }

    @Test
    void aWriteAfterTheVerificationIsReadByAMajorityOfTheLargerReplicaSet() {
        StrongScene scene = StrongScene.fiveDisabled();
        Key key = Key.of(scene.key.bucket(), scene.key.name());
        scene.stopRepair();
        Rule unsealed = scene.wire.drop(SealRequest.class);
        setReplicas(scene, scene.b, 5);
        scene.run(Duration.ofSeconds(6));
        // The first member proposes the switches and seals its own partitions without a message.
        List<StrongNode> owners = Stream.of(scene.a, scene.b, scene.c)
                .sorted(Comparator.comparingInt(StrongNode::index))
                .toList();

        scene.wire.drop(ReplicaWrite.class).to(others(scene, owners.get(1), owners.get(2)));
        assertThat(write(scene, owners.get(1), key)).isInstanceOf(WriteResult.Written.class);
        unsealed.end();
        scene.untilMoved(scene.nodes.toArray(StrongNode[]::new));
        scene.isolate(owners.get(1), owners.get(2));

        assertThat(RingMoves.get(scene.cluster, owners.get(0).process(), key, null))
                .isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void aStrongKeyKeepsAValueThatOnlyAMinorityOfTheLargerReplicaSetVotedFor() {
        StrongScene scene = StrongScene.five();
        scene.stopRepair();
        scene.without(scene.c, () -> scene.a.apply(put("v")));

        setReplicas(scene, scene.b, 5);
        scene.untilMoved(scene.nodes.toArray(StrongNode[]::new));
        scene.isolate(scene.a, scene.b);
        scene.proposeLocally();

        scene.a.fail(put("minority"));
        assertThat(scene.c.get()).isEqualTo("v");
    }

    @Test
    void aStrongKeyKeepsAValueThatOnlyAMinorityOfTheSmallerReplicaSetVotedFor() {
        StrongScene scene = StrongScene.five();
        StrongNode[] all = scene.nodes.toArray(StrongNode[]::new);
        setReplicas(scene, scene.b, 5);
        scene.untilMoved(all);
        scene.stopRepair();
        Planning planning = Planner.plan(scene.b.ring(), PlanRequest.of(new Edit.Replicas(0, 3)));
        ReplicaSet smaller = ((Planning.Planned) planning).plan().owners().row(scene.partition);
        List<StrongNode> staying = scene.nodes.stream()
                .filter(node -> smaller.contains(node.index()))
                .toList();
        scene.proposeLocally();
        Rule missed = scene.wire.drop(StrongMessage.class).around(staying.get(1), staying.get(2));
        staying.get(0).apply(put("v"));
        missed.end();

        setReplicas(scene, scene.b, 3);
        scene.untilMoved(all);
        scene.isolate(staying.get(1), staying.get(2));

        assertThat(staying.get(1).get()).isEqualTo("v");
    }

    @Test
    void aStrongKeyWithOneOwnerNeedsBothMajoritiesWhileItGetsThree() {
        StrongScene scene = StrongScene.three();
        setReplicas(scene, scene.a, 1);
        scene.untilMoved(scene.a, scene.b, scene.c);
        StrongNode owner = scene.nodes.stream()
                .filter(node -> node.ring().isOwner(scene.partition, node.index()))
                .findFirst()
                .orElseThrow();
        StrongNode[] others = others(scene, owner);
        Rule uncopied = scene.wire.drop(TransferPageRequest.class);
        setReplicas(scene, owner, 3);
        scene.run(Duration.ofSeconds(2));

        Rule alone = scene.wire.drop(StrongMessage.class).around(owner);
        owner.fail(put("alone"));
        alone.end();
        uncopied.end();
        scene.untilMoved(scene.a, scene.b, scene.c);
        owner.apply(put("v"));
        scene.isolate(owner);

        assertThat(others[0].get()).isEqualTo("v");
    }

    private static void setReplicas(StrongScene scene, StrongNode by, int replicas) {
        scene.commit(by, PlanRequest.of(new Edit.Replicas(0, replicas)));
    }

    private static StrongNode[] others(StrongScene scene, StrongNode... without) {
        return scene.nodes.stream()
                .filter(node -> !List.of(without).contains(node))
                .toArray(StrongNode[]::new);
    }

    private static WriteResult write(StrongScene scene, StrongNode at, Key key) {
        Content content = Content.value(
                ValueBytes.of(new byte[] {1}), "text/plain", at.process().clock.wallMillis());
        WriteRequest request = new WriteRequest(
                key, Mutation.of(content, false), null, null, WriteRequest.Options.DEFAULT, 5_000, "put");
        List<WriteResult> results = new ArrayList<>();
        Node node = at.process().node;
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        scene.until("the write ends", () -> !results.isEmpty());
        return results.get(0);
    }
}
