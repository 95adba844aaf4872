package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.VIEW;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionScene;
import io.gramme.node.cluster.transport.ForwardMessage;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The parameter {@code regions} and the header {@code Gramme-Regions}, on whole nodes with 200 ms between regions. */
class RegionQuorumRouteTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final String KEY = "/v1/kv/cart/alice";
    private static final String POST = "/v1/kv/posts/42";
    private static final String REGIONS = "Gramme-Regions";

    private RegionScene scene;
    private StrongClient eu;
    private StrongClient us;

    private void startCluster() {
        scene = RegionScene.bootstrap("eu:3,us:3", ROUND_TRIP);
        eu = new StrongClient(scene.http.data(0));
        us = new StrongClient(scene.http.data(3));
    }

    private long millisOf(Runnable request) {
        long before = scene.http.clock(0).monotonicMillis();
        request.run();
        return scene.http.clock(0).monotonicMillis() - before;
    }

    private DocumentClient documents() {
        DocumentClient client = new DocumentClient(eu).withBucket();
        scene.run(Duration.ofSeconds(5));
        return client;
    }

    @Test
    void localRequestsWaitForNoOtherRegionAndWiderOnesForOneRoundTrip() {
        startCluster();
        eu.expect(204, "PUT " + KEY + "?regions=each&timeout=5s a");

        assertThat(millisOf(() -> assertThat(
                                eu.expect(204, "DELETE " + KEY + "?force").header(REGIONS))
                        .isEqualTo("1/2; local=eu")))
                .isLessThan(50);
        assertThat(millisOf(() -> assertThat(
                                eu.expect(204, "PUT " + KEY + "?regions=each b").header(REGIONS))
                        .isEqualTo("2/2; local=eu")))
                .isBetween(200L, 250L);
        assertThat(millisOf(() -> assertThat(
                                eu.expect(300, "PUT " + KEY + "?returnbody c").header(REGIONS))
                        .isEqualTo("1/2; local=eu")))
                .isLessThan(50);
        assertThat(millisOf(() -> eu.expect(300, "GET " + KEY))).isLessThan(50);
        assertThat(millisOf(() -> eu.expect(300, "GET " + KEY + "?regions=majority")))
                .isBetween(200L, 250L);
        assertThat(us.expect(300, "GET " + KEY).header(REGIONS)).isEqualTo("1/2; local=us");
    }

    @Test
    void everyKindOfWriteCrossesOnceWithLessThan100BytesOfOverhead() {
        startCluster();
        DocumentClient documents = documents();
        scene.crossings.reset();

        eu.expect(204, "PUT " + KEY + " " + "x".repeat(1_000));
        eu.expect(204, "PUT /v1/items/chat/room/1 hello");
        eu.expect(204, "PUT /v1/kv/cart/bob gone");
        eu.expect(204, "DELETE /v1/kv/cart/bob?force");
        documents.patch(204, POST, VIEW);
        scene.run(Duration.ofSeconds(3));

        assertThat(scene.crossings.count(Relay.class)).isEqualTo(5);
        assertThat(scene.crossings.count(ReplicaMessage.class, RelayRead.class)).isZero();
        long payload = scene.crossings.of(Relay.class).stream()
                .map(crossing -> (Relay) crossing.message())
                .mapToLong(relay -> relay.record().length
                        + relay.key().bucketField().length
                        + relay.key().nameField().length)
                .sum();
        // The frames of a request and of its reply, and a TLS record around each.
        int framing = (8 + 13) + (8 + 9) + 2 * 22;
        assertThat((scene.crossings.bytes(RelayMessage.class) - payload) / 5.0 + framing)
                .isLessThan(100);
        assertThat(us.expect(200, "GET " + KEY).text()).hasSize(1_000);
        assertThat(us.expect(200, "GET /v1/items/chat/room/1").text()).isEqualTo("hello");
        us.expect(404, "GET /v1/kv/cart/bob");
        assertThat(new DocumentClient(us).read(POST)).isEqualTo("{'views':1}");
    }

    /** scylladb#15652: a dead forwarder in another data centre failed writes until the failure detector noticed. */
    @Test
    void anEachWriteSucceedsInTimeWhenItsGatewayHasJustDied() {
        startCluster();
        eu.expect(204, "PUT " + KEY + "?regions=each&timeout=5s a");
        Ring seenFromUs = scene.ring(3);
        int gateway = seenFromUs.lookup(Key.of("cart", "alice")).owner(0);

        scene.nodes.kill(IntStream.of(scene.in("us"))
                .filter(node -> scene.ringIndex(node) == gateway)
                .findFirst()
                .orElseThrow());

        assertThat(eu.expect(204, "PUT " + KEY + "?regions=each b").header(REGIONS))
                .isEqualTo("2/2; local=eu");
        assertThat(millisOf(() -> eu.expect(204, "PUT " + KEY + "?regions=each c")))
                .isLessThan(250);
    }

    @Test
    void duringACutAFailureNamesTheRegionAndLocalPatchesDoNotWaitBehindWiderOnes() {
        startCluster();
        DocumentClient documents = documents();
        scene.cut("us");

        SimRequest wide = documents.begin(POST + "?regions=each", VIEW);
        SimRequest removal = eu.port().begin("DELETE", POST + "?force&regions=each", Map.of(), new byte[0]);
        assertThat(millisOf(() -> documents.patch(204, POST, VIEW))).isLessThan(50);
        scene.runUntil("the wider writes end", () -> wide.isDone() && removal.isDone());

        JsonNode problem = wide.response().json();
        assertThat(problem.path("detail").asText()).contains("only 1 of 2 regions", "missing: us");
        assertThat(problem.path("outcome").asText()).isNotEqualTo("none");
        assertThat(problem.path("failed").findValuesAsText("region")).containsOnly("us");
        assertThat(removal.response().json().path("outcome").asText()).isEqualTo("none");
        assertThat(documents.read(POST)).isEqualTo("{'views':2}");
    }

    @Test
    void patchesShareACommitOnlyIfTheyNeedTheSameRegions() {
        startCluster();
        DocumentClient documents = documents();
        documents.patch(204, POST + "?regions=each&timeout=5s", VIEW);

        List<SimRequest> patches = Stream.of("local", "each", "local", "each", "local")
                .map(regions -> documents.begin(POST + "?regions=" + regions, VIEW))
                .toList();
        scene.runUntil("the patches end", () -> patches.stream().allMatch(SimRequest::isDone));

        assertThat(patches)
                .extracting(patch -> patch.response().header(REGIONS).substring(0, 3))
                .containsExactly("1/2", "2/2", "1/2", "2/2", "1/2");
    }

    @Test
    void aRemovalWithAContextFromAnotherRegionRemovesWhatItHasSeenThere() {
        startCluster();
        DocumentClient documents = documents();
        documents.patch(204, POST + "?regions=each&timeout=5s", "{'add':{'/tags':['a']}}");
        String seen = new DocumentClient(us)
                .patch(204, POST, "{'add':{'/tags':['b']}}")
                .header("Gramme-Context");

        documents.patch(204, POST, "{'remove':{'/tags':['b']}}", "Gramme-Context", seen);
        scene.run(Duration.ofSeconds(3));

        assertThat(new DocumentClient(us).read(POST)).isEqualTo("{'tags':['a']}");
    }

    @Test
    void aBucketsDefaultsApplyToKeysButNotToListsOrWatches() {
        startCluster();
        eu.expect(201, DocumentClient.json("PUT /v1/buckets/cart {'readRegions':'each','writeRegions':'majority'}"));
        scene.run(Duration.ofSeconds(3));
        assertThat(eu.expect(204, "PUT " + KEY + "?timeout=5s a").header(REGIONS))
                .startsWith("2/2");
        assertThat(eu.expect(200, "GET " + KEY).header(REGIONS)).startsWith("2/2");
        scene.cut("us");

        eu.expect(204, "PUT /v1/items/cart/bob/1?regions=local a");
        eu.expect(200, "GET " + KEY + "?regions=local");
        eu.expect(200, "GET " + KEY, "If-None-Match", "\"0\"", "Prefer", "wait=1");
        assertThat(eu.expect(200, "GET /v1/kv/cart").text()).contains("alice");
    }

    @Test
    void waitingForOtherRegionsDoesNotThrottleBackgroundWork() {
        startCluster();
        readFor(8, KEY);
        long allowed = allowedBackgroundRate();

        readFor(5, KEY + "?regions=each");
        assertThat(allowedBackgroundRate()).isGreaterThanOrEqualTo(allowed);

        scene.cut("us");
        List<SimRequest> flood = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            IntStream.range(0, 100)
                    .forEach(n -> flood.add(eu.port().begin("GET", KEY + "?regions=each", Map.of(), new byte[0])));
            readFor(0.1, KEY);
        }
        readFor(1.2, KEY);
        assertThat(flood)
                .anyMatch(request ->
                        request.isDone() && request.response().problem().equals("overloaded"));
        assertThat(allowedBackgroundRate()).isGreaterThanOrEqualTo(allowed);
    }

    /** Starts 50 requests per second. */
    private void readFor(double seconds, String target) {
        for (int i = 0; i < seconds * 50; i++) {
            eu.port().begin("GET", target, Map.of(), new byte[0]);
            scene.run(Duration.ofMillis(20));
        }
    }

    private long allowedBackgroundRate() {
        return scene.http
                .admin(0)
                .get("/v1/admin/throttle")
                .json()
                .required("allowedBytesPerSecond")
                .asLong();
    }

    @Test
    void batchesAndStreamsTakeTheParameter() {
        startCluster();
        JsonNode results = eu.batch(
                "?timeout=5s",
                List.of(
                        "{'op':'put','bucket':'b','key':'k','text':'a','regions':'each'}",
                        "{'op':'put','bucket':'b','key':'l','text':'a'}",
                        "{'op':'get','bucket':'b','key':'k','regions':'majority'}",
                        "{'op':'get','bucket':'b','key':'k','regions':'all'}",
                        "{'op':'get','bucket':'b','key':'k','strong':true,'regions':'each'}"));

        assertThat(results.findValuesAsText("regions"))
                .containsExactly("2/2; local=eu", "1/2; local=eu", "2/2; local=eu");
        assertThat(results)
                .extracting(result -> result.path("status").asInt())
                .containsExactly(204, 204, 200, 400, 400);
        assertThat(scene.crossings.count(RelayRead.class)).isEqualTo(1);
        assertThat(scene.http.stream(0, null)
                        .call("GET", "/v1/kv/b/k?regions=each", "")
                        .status())
                .isEqualTo(200);
        assertThat(scene.crossings.count(RelayRead.class)).isEqualTo(2);
    }

    @Test
    void oneRegionMeetsEveryLevelAndSendsNoHeaderEvenWithOlderMembers() {
        SimHttp cluster = SimHttp.startAt(new FeatureLevel(3, "0.3.0"), 4, Map.of());
        cluster.nodes().intercept((node, message) -> {
            assertThat(message).isNotInstanceOf(RelayMessage.class);
            assertThat(!(message instanceof ForwardMessage.Forward forward) || forward.body()[0] == 1)
                    .isTrue();
            return message;
        });
        for (int node = 0; node < 4; node++) {
            StrongClient client = new StrongClient(cluster.data(node));
            assertThat(client.expect(204, "DELETE " + KEY + "?force&regions=each")
                            .header(REGIONS))
                    .isNull();
            assertThat(client.expect(404, "GET " + KEY + "?regions=majority").header(REGIONS))
                    .isNull();
        }
    }

    @Test
    void theParameterIsRejectedWhereItCannotApply() {
        StrongClient client = new StrongClient(SimHttp.start(1).withStrongKeys().data(0));
        for (String line : List.of(
                "GET /v1/kv/cart",
                "GET /v1/items/chat/room",
                "GET /v1/count/cart",
                "GET /v1/strong/cart/alice",
                "DELETE /v1/strong/cart/alice",
                "GET /v1/changes/cart")) {
            assertThat(client.refused(400, "invalid-parameter", line + "?regions=each")
                            .text())
                    .contains("regions does not apply");
        }
        assertThat(client.refused(
                                400,
                                "invalid-parameter",
                                "GET " + KEY + "?regions=each",
                                "If-None-Match",
                                "\"0\"",
                                "Prefer",
                                "wait=1")
                        .text())
                .contains("does not apply to a watch");
        assertThat(client.refused(400, "invalid-parameter", "PUT " + KEY + "?regions=all a")
                        .text())
                .contains("local, majority, each");
    }

    /** scylladb#17575: reads in a new data centre found nothing. */
    @Test
    void aFillingRegionRejectsEveryRequestForData() {
        scene = RegionScene.bootstrap("eu:3", ROUND_TRIP);
        eu = new StrongClient(scene.http.data(0));
        eu.expect(204, "PUT " + KEY + " a");
        int added = scene.start("us");
        scene.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(scene.joining(added)));
        scene.runUntil(
                "the new node is a member", () -> scene.ring(added).regions().isSeveral());
        scene.cut("us");
        us = new StrongClient(scene.http.data(added));

        for (String line : List.of(
                "GET " + KEY,
                "PUT " + KEY + " b",
                "GET /v1/kv/cart",
                "GET /v1/items/chat/room",
                "GET /v1/count/cart",
                "POST /v1/clear/cart",
                "GET /v1/strong/cart/alice",
                "GET /v1/locks/cart",
                "GET /v1/changes/cart",
                "POST /v1/batch []")) {
            assertThat(us.refused(503, "region-not-serving", line).text()).contains("the region us is filling", ": eu");
        }
        us.expect(200, "GET /v1/ring");
    }
}
