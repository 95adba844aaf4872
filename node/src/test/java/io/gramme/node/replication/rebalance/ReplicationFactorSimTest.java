package io.gramme.node.replication.rebalance;

import static io.gramme.node.app.StrongCommands.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttpCluster.Port;
import io.gramme.node.app.FeedConsumer;
import io.gramme.node.app.Node;
import io.gramme.node.app.PlanCalls;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.SimLoad;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.base.admission.Deadline;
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
import io.gramme.ring.plan.PlanningResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of N in a running cluster of one region. */
@Tag("full")
class ReplicationFactorSimTest {
    private static RegionFixture bootstrap(int nodes, int replicas) {
        return RegionFixture.bootstrap(
                "default:" + nodes, Duration.ofMillis(1), Map.of("replication.n", Integer.toString(replicas)));
    }

    private static SimLoad startLoad(RegionFixture fixture) {
        SimLoad load = new SimLoad(fixture.cluster, 7, 24, 25);
        load.start();
        fixture.run(Duration.ofSeconds(2));
        return load;
    }

    /** Reads every key at every node, again and again, while the partitions move and the writes go on. */
    private static void readUntilMoved(RegionFixture fixture, SimLoad load) {
        for (int pass = 0; pass < 200 && fixture.ring(0).ownership().movingCount() > 0; pass++) {
            load.assertNothingLost();
            fixture.run(Duration.ofMillis(300));
        }
        fixture.awaitBalanced();
        load.assertNothingLost();
    }

    private static List<Integer> replicaSetSizes(Ring ring) {
        return IntStream.range(0, ring.shape().partitions().count())
                .mapToObj(p -> ring.current(p).size())
                .distinct()
                .toList();
    }

    private static String quorums(PlanCalls operator) {
        JsonNode cluster = operator.clusterStatus();
        return "N=" + cluster.path("n") + " R=" + cluster.path("r") + " W=" + cluster.path("w");
    }

    @Test
    void growsFromThreeToFiveUnderLoadAndThenToleratesTwoFailures() {
        RegionFixture fixture = bootstrap(5, 3);
        SimLoad load = startLoad(fixture);
        PlanCalls operator = new PlanCalls(fixture, 0);

        JsonNode plan = operator.commit("region/set", "{'n':5}");
        readUntilMoved(fixture, load);
        load.stop();

        assertThat(plan.path("moves").asInt()).isEqualTo(2 * 16);
        assertThat(plan.path("warnings").toString()).contains("R + W is above 5");
        assertThat(load.failures).isEmpty();
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactly(5);
        assertThat(quorums(operator)).isEqualTo("N=5 R=3 W=3");
        fixture.nodes.kill(3);
        fixture.nodes.kill(4);
        load.assertNothingLost();
        fixture.nodes.kill(2);
        assertThat(fixture.http.data(0).send("PUT", "/v1/kv/b/k", "v").status()).isGreaterThanOrEqualTo(500);
    }

    @Test
    void shrinksFromFiveToThreeUnderLoad() {
        RegionFixture fixture = bootstrap(5, 5);
        SimLoad load = startLoad(fixture);
        PlanCalls operator = new PlanCalls(fixture, 1);

        operator.commit("region/set", "{'region':'default','n':3}");
        fixture.run(Duration.ofMillis(200));
        readUntilMoved(fixture, load);
        load.stop();

        assertThat(load.failures).isEmpty();
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactly(3);
        assertThat(quorums(operator)).isEqualTo("N=3 R=2 W=2");
        fixture.nodes.kill(4);
        load.assertNothingLost();
    }

    @Test
    void growsFromOneNodeToThreeAndIgnoresTheSettingAfterwards() {
        RegionFixture fixture = bootstrap(1, 1);
        SimLoad load = startLoad(fixture);
        PlanCalls operator = new PlanCalls(fixture, 0);
        assertThat(operator.stage("region/set", "{'n':3}")
                        .path("needsAllowFewer")
                        .asBoolean())
                .isTrue();
        fixture.startNode("default");
        fixture.startNode("default");

        operator.stage("join", "{'node':'n2'}");
        operator.commit("join", "{'node':'n3'}");
        readUntilMoved(fixture, load);
        load.stop();

        assertThat(load.failures).isEmpty();
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactly(3);
        fixture.nodes.stop(1);
        fixture.configure(1, "replication.n", "5");
        fixture.http.startNodes(1);
        assertThat(quorums(new PlanCalls(fixture, 1))).isEqualTo("N=3 R=2 W=2");
        fixture.nodes.kill(0);
        load.assertNothingLost();
    }

    @Test
    void aChangeThatIsCancelledHalfWayKeepsServingAndCanBeUndone() {
        RegionFixture fixture = bootstrap(5, 3);
        SimLoad load = startLoad(fixture);
        PlanCalls operator = new PlanCalls(fixture, 0);
        fixture.nodes.stop(4);
        fixture.run(Duration.ofSeconds(10));

        operator.commit("region/set", "{'n':4}");
        fixture.runUntil(
                "some partitions have switched",
                () -> replicaSetSizes(fixture.ring(0)).size() > 1);
        fixture.run(Duration.ofSeconds(10));
        assertThat(fixture.ring(0).ownership().movingCount()).isPositive();
        assertThat(fixture.http
                        .admin(0)
                        .send("DELETE", "/v1/admin/plan?cancel=true", "")
                        .status())
                .isEqualTo(200);
        fixture.http.startNodes(4);
        fixture.awaitBalanced();

        assertThat(replicaSetSizes(fixture.ring(0))).containsExactlyInAnyOrder(3, 4);
        load.assertNothingLost();
        operator.commit("region/set", "{'n':3}");
        readUntilMoved(fixture, load);
        load.stop();
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactly(3);
        assertThat(load.failures).isEmpty();
    }

    @Test
    void lowersABucketsQuorumsToTheNewNButRejectsThoseOfARequest() {
        RegionFixture fixture = bootstrap(3, 3);
        Port dataPort = fixture.http.data(0);
        assertThat(dataPort.send("PUT", "/v1/buckets/b", "{\"r\":3,\"w\":3,\"pw\":3}")
                        .status())
                .isEqualTo(201);

        new PlanCalls(fixture, 0).commit("region/set", "{'n':2}");
        fixture.awaitBalanced();

        assertThat(dataPort.send("PUT", "/v1/kv/b/k", "v").status()).isEqualTo(204);
        assertThat(dataPort.get("/v1/kv/b/k").text()).isEqualTo("v");
        assertThat(PlanCalls.problem(dataPort.get("/v1/kv/b/k?r=3"))).contains("allowed 1..2");
        assertThat(dataPort.send("PATCH", "/v1/buckets/b", "{\"ttl\":\"1h\"}").status())
                .isEqualTo(200);
    }

    @Test
    void aBucketKeepsWorkingWhileNRisesAndAfterTheChangeIsCancelled() {
        RegionFixture fixture = bootstrap(4, 3);
        Port dataPort = fixture.http.data(0);
        dataPort.send("PUT", "/v1/buckets/b", "{\"r\":3,\"w\":3,\"pr\":3,\"pw\":3}");
        new PlanCalls(fixture, 0).commit("region/set", "{'n':2}");
        fixture.awaitBalanced();

        cancelHalfWayToThree(fixture);
        assertServes(dataPort, "cancelled");

        new PlanCalls(fixture, 0).commit("region/set", "{'n':4}");
        assertServes(dataPort, "moving");
    }

    @Test
    void statusReportsThePartitionsThatACancelledChangeLeftTooSmall() {
        RegionFixture fixture = bootstrap(4, 2);
        PlanCalls operator = new PlanCalls(fixture, 0);
        cancelHalfWayToThree(fixture);
        long undersizedCount = IntStream.range(0, 16)
                .filter(p -> fixture.ring(0).current(p).size() == 2)
                .count();

        JsonNode status = operator.clusterStatus();
        assertThat(status.path("healthy").asBoolean()).isFalse();
        assertThat(status.at("/partitions/degraded").asLong()).isEqualTo(undersizedCount);
        assertThat(status.findValuesAsText("reason")).containsExactly("under-replicated");
        assertThat(status.path("troubles").findValuesAsText("next"))
                .containsExactly("gramme plan region set default --n 3 --commit");

        operator.commit("region/set", "{'region':'default','n':3}");
        assertThat(operator.clusterStatus().findValuesAsText("reason")).containsExactly("region-growing");
        fixture.awaitBalanced();
        assertThat(operator.clusterStatus().path("healthy").asBoolean()).isTrue();
    }

    @Test
    void aClearLowersTheBucketsWToEachReplicaSet() {
        RegionFixture fixture = bootstrap(4, 2);
        cancelHalfWayToThree(fixture);
        Port dataPort = fixture.http.data(0);
        dataPort.send("PUT", "/v1/buckets/b", "{\"w\":3}");
        assertServes(dataPort, "k");

        Response cleared = dataPort.send("POST", "/v1/clear/b", "");

        assertThat(cleared.json().path("deleted").asInt()).as(cleared.text()).isEqualTo(40);
    }

    @Test
    void aFeedCopiesEachPartitionFromItsOwnMajority() {
        RegionFixture fixture = bootstrap(3, 3);
        new PlanCalls(fixture, 0).commit("region/set", "{'n':1}");
        int firstOwner = IntStream.range(0, 3)
                .filter(node -> fixture.ring(0).target(0).contains(fixture.ringIndex(node)))
                .findFirst()
                .orElseThrow();
        int other = (firstOwner + 1) % 3;
        fixture.nodes.kill(firstOwner);
        fixture.run(Duration.ofSeconds(30));
        fixture.http.admin(other).send("DELETE", "/v1/admin/plan?cancel=true", "");
        fixture.http.startNodes(firstOwner);
        fixture.awaitBalanced();
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactly(3, 1);
        assertServes(fixture.http.data(0), "k");

        FeedConsumer consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET)
                .open(fixture.process(0), FeedStart.Initial.COPY)
                .awaitCaughtUp();

        assertThat(consumer.valuesByKey).hasSize(40);
    }

    @Test
    void aFeedCopiesFromAMajorityWhateverTheBucketsPr() {
        RegionFixture fixture = bootstrap(3, 3);
        assertServes(fixture.http.data(0), "k");
        fixture.http.data(0).send("PUT", "/v1/buckets/b", "{\"r\":3,\"pr\":3}");
        fixture.nodes.kill(2);

        FeedConsumer consumer = new FeedConsumer(fixture.cluster, FeedConsumer.WHOLE_BUCKET)
                .open(fixture.process(0), FeedStart.Initial.COPY)
                .awaitCaughtUp();

        assertThat(consumer.valuesByKey).hasSize(40);
    }

    private static void cancelHalfWayToThree(RegionFixture fixture) {
        fixture.nodes.stop(3);
        fixture.run(Duration.ofSeconds(10));
        new PlanCalls(fixture, 0).commit("region/set", "{'n':3}");
        fixture.runUntil(
                "some partitions have switched",
                () -> replicaSetSizes(fixture.ring(0)).size() > 1);
        fixture.http.admin(0).send("DELETE", "/v1/admin/plan?cancel=true", "");
        fixture.http.startNodes(3);
        fixture.awaitBalanced();
        fixture.run(Duration.ofSeconds(5));
        assertThat(replicaSetSizes(fixture.ring(0))).containsExactlyInAnyOrder(2, 3);
    }

    private static void assertServes(Port dataPort, String prefix) {
        for (int i = 0; i < 40; i++) {
            Response response = dataPort.send("PUT", "/v1/kv/b/" + prefix + i, "v");
            assertThat(response.status()).as(response.text()).isEqualTo(204);
            assertThat(dataPort.get("/v1/kv/b/" + prefix + i).text()).isEqualTo("v");
        }
        assertThat(dataPort.get("/v1/kv/b").header("Gramme-Coverage")).isEqualTo("full");
    }

    @Test
    void aBucketAcceptsQuorumsUpToTheNewN() {
        RegionFixture fixture = bootstrap(3, 1);
        new PlanCalls(fixture, 0).commit("region/set", "{'n':3}");

        Response response = fixture.http.data(0).send("PUT", "/v1/buckets/b", "{\"w\":3}");

        assertThat(response.status()).as(response.text()).isEqualTo(201);
    }

    @Test
    void aWriteAfterTheVerificationIsReadByAMajorityOfTheLargerReplicaSet() {
        StrongFixture fixture = StrongFixture.withFiveNodesNoStrongKeys();
        Key key = Key.of(fixture.key.bucket(), fixture.key.name());
        fixture.stopRepair();
        Rule dropSeals = fixture.interceptor.drop(SealRequest.class);
        setReplicas(fixture, fixture.b, 5);
        fixture.run(Duration.ofSeconds(6));
        // The first member proposes the switches and seals its own partitions without a message.
        List<StrongNode> owners = Stream.of(fixture.a, fixture.b, fixture.c)
                .sorted(Comparator.comparingInt(StrongNode::index))
                .toList();

        fixture.interceptor.drop(ReplicaWrite.class).to(others(fixture, owners.get(1), owners.get(2)));
        assertThat(write(fixture, owners.get(1), key)).isInstanceOf(WriteResult.Written.class);
        dropSeals.remove();
        fixture.awaitMoved(fixture.nodes.toArray(StrongNode[]::new));
        fixture.isolate(owners.get(1), owners.get(2));

        assertThat(RingChangeFixture.get(fixture.cluster, owners.get(0).process(), key, null))
                .isInstanceOf(ReadResult.Found.class);
    }

    @Test
    void aStrongKeyKeepsAValueThatOnlyAMinorityOfTheLargerReplicaSetVotedFor() {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        fixture.stopRepair();
        fixture.runWithout(fixture.c, () -> fixture.a.apply(put("v")));

        setReplicas(fixture, fixture.b, 5);
        fixture.awaitMoved(fixture.nodes.toArray(StrongNode[]::new));
        fixture.isolate(fixture.a, fixture.b);
        fixture.proposeLocally();

        fixture.a.expectFailure(put("minority"));
        assertThat(fixture.c.get()).isEqualTo("v");
    }

    @Test
    void aStrongKeyKeepsAValueThatOnlyAMinorityOfTheSmallerReplicaSetVotedFor() {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        StrongNode[] all = fixture.nodes.toArray(StrongNode[]::new);
        setReplicas(fixture, fixture.b, 5);
        fixture.awaitMoved(all);
        fixture.stopRepair();
        PlanningResult planning = Planner.plan(fixture.b.ring(), PlanRequest.of(new Edit.SetReplicas(0, 3)));
        ReplicaSet smallerReplicaSet =
                ((PlanningResult.Planned) planning).plan().owners().replicaSet(fixture.partition);
        List<StrongNode> staying = fixture.nodes.stream()
                .filter(node -> smallerReplicaSet.contains(node.index()))
                .toList();
        fixture.proposeLocally();
        Rule dropStrongMessages =
                fixture.interceptor.drop(StrongMessage.class).involving(staying.get(1), staying.get(2));
        staying.get(0).apply(put("v"));
        dropStrongMessages.remove();

        setReplicas(fixture, fixture.b, 3);
        fixture.awaitMoved(all);
        fixture.isolate(staying.get(1), staying.get(2));

        assertThat(staying.get(1).get()).isEqualTo("v");
    }

    @Test
    void aStrongKeyWithOneOwnerNeedsBothMajoritiesWhileItGetsThree() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        setReplicas(fixture, fixture.a, 1);
        fixture.awaitMoved(fixture.a, fixture.b, fixture.c);
        StrongNode owner = fixture.nodes.stream()
                .filter(node -> node.ring().isOwner(fixture.partition, node.index()))
                .findFirst()
                .orElseThrow();
        StrongNode[] others = others(fixture, owner);
        Rule dropTransfers = fixture.interceptor.drop(TransferPageRequest.class);
        setReplicas(fixture, owner, 3);
        fixture.run(Duration.ofSeconds(2));

        Rule isolateOwner = fixture.interceptor.drop(StrongMessage.class).involving(owner);
        owner.expectFailure(put("alone"));
        isolateOwner.remove();
        dropTransfers.remove();
        fixture.awaitMoved(fixture.a, fixture.b, fixture.c);
        owner.apply(put("v"));
        fixture.isolate(owner);

        assertThat(others[0].get()).isEqualTo("v");
    }

    private static void setReplicas(StrongFixture fixture, StrongNode node, int replicas) {
        fixture.commit(node, PlanRequest.of(new Edit.SetReplicas(0, replicas)));
    }

    private static StrongNode[] others(StrongFixture fixture, StrongNode... excluded) {
        return fixture.nodes.stream()
                .filter(node -> !List.of(excluded).contains(node))
                .toArray(StrongNode[]::new);
    }

    private static WriteResult write(StrongFixture fixture, StrongNode coordinator, Key key) {
        Content content = Content.value(
                ValueBytes.of(new byte[] {1}),
                "text/plain",
                coordinator.process().clock.wallMillis());
        WriteRequest request = new WriteRequest(
                key,
                Mutation.of(content, false),
                null,
                null,
                WriteRequest.Options.DEFAULT,
                "put",
                Deadline.after(5_000));
        List<WriteResult> results = new ArrayList<>();
        Node node = coordinator.process().node;
        node.control().execute(() -> node.coordinator(0).execute(request, results::add));
        fixture.await("the write ends", () -> !results.isEmpty());
        return results.get(0);
    }
}
