package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.INCREMENT_VIEWS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionFixture;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The parameter {@code regions} and the header {@code Gramme-Regions}, on whole nodes with 200 ms between regions. */
@Tag("full")
class RegionQuorumRouteTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(200);
    private static final String KEY = "/v1/kv/cart/alice";
    private static final String POST_PATH = "/v1/kv/posts/42";
    private static final String REGIONS = "Gramme-Regions";

    private RegionFixture fixture;
    private SimHttpClient eu;
    private SimHttpClient us;

    private void startCluster() {
        fixture = RegionFixture.bootstrap("eu:3,us:3", ROUND_TRIP);
        eu = new SimHttpClient(fixture.http.data(0));
        us = new SimHttpClient(fixture.http.data(3));
    }

    private long elapsedMillis(Runnable request) {
        long startMillis = fixture.http.clock(0).monotonicMillis();
        request.run();
        return fixture.http.clock(0).monotonicMillis() - startMillis;
    }

    private DocumentClient documents() {
        DocumentClient client = new DocumentClient(eu).withMergeBucket();
        fixture.run(Duration.ofSeconds(5));
        return client;
    }

    @Test
    void onlyMultiRegionRequestsWaitForACrossRegionRoundTrip() {
        startCluster();
        eu.expect(204, "PUT " + KEY + "?regions=each&timeout=5s a");

        assertThat(elapsedMillis(() -> assertThat(
                                eu.expect(204, "DELETE " + KEY + "?force").header(REGIONS))
                        .isEqualTo("1/2; local=eu")))
                .isLessThan(50);
        assertThat(elapsedMillis(() -> assertThat(
                                eu.expect(204, "PUT " + KEY + "?regions=each b").header(REGIONS))
                        .isEqualTo("2/2; local=eu")))
                .isBetween(200L, 250L);
        assertThat(elapsedMillis(() -> assertThat(
                                eu.expect(300, "PUT " + KEY + "?returnbody c").header(REGIONS))
                        .isEqualTo("1/2; local=eu")))
                .isLessThan(50);
        assertThat(elapsedMillis(() -> eu.expect(300, "GET " + KEY))).isLessThan(50);
        assertThat(elapsedMillis(() -> eu.expect(300, "GET " + KEY + "?regions=majority")))
                .isBetween(200L, 250L);
        assertThat(us.expect(300, "GET " + KEY).header(REGIONS)).isEqualTo("1/2; local=us");
    }

    @Test
    void everyKindOfWriteIsRelayedOnceWithLessThan100BytesOfOverhead() {
        startCluster();
        DocumentClient documents = documents();
        fixture.crossRegion.reset();

        eu.expect(204, "PUT " + KEY + " " + "x".repeat(1_000));
        eu.expect(204, "PUT /v1/items/chat/room/1 hello");
        eu.expect(204, "PUT /v1/kv/cart/bob gone");
        eu.expect(204, "DELETE /v1/kv/cart/bob?force");
        documents.patch(204, POST_PATH, INCREMENT_VIEWS);
        fixture.run(Duration.ofSeconds(3));

        assertThat(fixture.crossRegion.count(Relay.class)).isEqualTo(5);
        assertThat(fixture.crossRegion.count(ReplicaMessage.class, RelayRead.class))
                .isZero();
        long payloadBytes = fixture.crossRegion.messagesOf(Relay.class).stream()
                .map(crossing -> (Relay) crossing.message())
                .mapToLong(relay -> relay.record().length
                        + relay.key().bucketField().length
                        + relay.key().nameField().length)
                .sum();
        // The frames of a request and of its reply, and a TLS record around each.
        int framingBytes = (8 + 13) + (8 + 9) + 2 * 22;
        assertThat((fixture.crossRegion.bytes(RelayMessage.class) - payloadBytes) / 5.0 + framingBytes)
                .isLessThan(100);
        assertThat(us.expect(200, "GET " + KEY).text()).hasSize(1_000);
        assertThat(us.expect(200, "GET /v1/items/chat/room/1").text()).isEqualTo("hello");
        us.expect(404, "GET /v1/kv/cart/bob");
        assertThat(new DocumentClient(us).read(POST_PATH)).isEqualTo("{'views':1}");
    }

    /** scylladb#15652: a dead forwarder in another data centre failed writes until the failure detector noticed. */
    @Test
    void anEachWriteSucceedsInTimeWhenItsGatewayHasJustDied() {
        startCluster();
        eu.expect(204, "PUT " + KEY + "?regions=each&timeout=5s a");
        Ring usRing = fixture.ring(3);
        int gateway = usRing.ownersOf(Key.of("cart", "alice")).owner(0);

        fixture.nodes.kill(IntStream.of(fixture.nodesIn("us"))
                .filter(node -> fixture.ringIndex(node) == gateway)
                .findFirst()
                .orElseThrow());

        assertThat(eu.expect(204, "PUT " + KEY + "?regions=each b").header(REGIONS))
                .isEqualTo("2/2; local=eu");
        assertThat(elapsedMillis(() -> eu.expect(204, "PUT " + KEY + "?regions=each c")))
                .isLessThan(250);
    }

    @Test
    void duringACutMultiRegionWritesReportTheMissingRegionAndDoNotDelayLocalPatches() {
        startCluster();
        DocumentClient documents = documents();
        fixture.cut("us");

        SimRequest eachPatch = documents.begin(POST_PATH + "?regions=each", INCREMENT_VIEWS);
        SimRequest removal = eu.port().begin("DELETE", POST_PATH + "?force&regions=each", Map.of(), new byte[0]);
        assertThat(elapsedMillis(() -> documents.patch(204, POST_PATH, INCREMENT_VIEWS)))
                .isLessThan(50);
        fixture.runUntil("the multi-region writes end", () -> eachPatch.isDone() && removal.isDone());

        JsonNode problem = eachPatch.response().json();
        assertThat(problem.path("detail").asText()).contains("only 1 of 2 regions", "missing: us");
        assertThat(problem.path("outcome").asText()).isNotEqualTo("none");
        assertThat(problem.path("failed").findValuesAsText("region")).containsOnly("us");
        assertThat(removal.response().json().path("outcome").asText()).isEqualTo("none");
        assertThat(documents.read(POST_PATH)).isEqualTo("{'views':2}");
    }

    @Test
    void patchesShareACommitOnlyIfTheyNeedTheSameRegions() {
        startCluster();
        DocumentClient documents = documents();
        documents.patch(204, POST_PATH + "?regions=each&timeout=5s", INCREMENT_VIEWS);

        List<SimRequest> patches = Stream.of("local", "each", "local", "each", "local")
                .map(regions -> documents.begin(POST_PATH + "?regions=" + regions, INCREMENT_VIEWS))
                .toList();
        fixture.runUntil("the patches end", () -> patches.stream().allMatch(SimRequest::isDone));

        assertThat(patches)
                .extracting(patch -> patch.response().header(REGIONS).substring(0, 3))
                .containsExactly("1/2", "2/2", "1/2", "2/2", "1/2");
    }

    @Test
    void aRemovalWithAContextFromAnotherRegionRemovesWhatItHasSeenThere() {
        startCluster();
        DocumentClient documents = documents();
        documents.patch(204, POST_PATH + "?regions=each&timeout=5s", "{'add':{'/tags':['a']}}");
        String context = new DocumentClient(us)
                .patch(204, POST_PATH, "{'add':{'/tags':['b']}}")
                .header("Gramme-Context");

        documents.patch(204, POST_PATH, "{'remove':{'/tags':['b']}}", "Gramme-Context", context);
        fixture.run(Duration.ofSeconds(3));

        assertThat(new DocumentClient(us).read(POST_PATH)).isEqualTo("{'tags':['a']}");
    }

    @Test
    void aBucketsDefaultsApplyToKeysButNotToListsOrWatches() {
        startCluster();
        eu.expect(201, DocumentClient.json("PUT /v1/buckets/cart {'readRegions':'each','writeRegions':'majority'}"));
        fixture.run(Duration.ofSeconds(3));
        assertThat(eu.expect(204, "PUT " + KEY + "?timeout=5s a").header(REGIONS))
                .startsWith("2/2");
        assertThat(eu.expect(200, "GET " + KEY).header(REGIONS)).startsWith("2/2");
        fixture.cut("us");

        eu.expect(204, "PUT /v1/items/cart/bob/1?regions=local a");
        eu.expect(200, "GET " + KEY + "?regions=local");
        eu.expect(200, "GET " + KEY, "If-None-Match", "\"0\"", "Prefer", "wait=1");
        assertThat(eu.expect(200, "GET /v1/kv/cart").text()).contains("alice");
    }

    @Test
    void waitingForOtherRegionsDoesNotThrottleBackgroundWork() {
        startCluster();
        readFor(8, KEY);
        long baselineRate = allowedBackgroundRate();

        readFor(5, KEY + "?regions=each");
        assertThat(allowedBackgroundRate()).isGreaterThanOrEqualTo(baselineRate);

        fixture.cut("us");
        List<SimRequest> flood = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            IntStream.range(0, 100)
                    .forEach(n -> flood.add(eu.port().begin("GET", KEY + "?regions=each", Map.of(), new byte[0])));
            readFor(0.1, KEY);
        }
        readFor(1.2, KEY);
        assertThat(flood)
                .anyMatch(request ->
                        request.isDone() && request.response().problemType().equals("overloaded"));
        assertThat(allowedBackgroundRate()).isGreaterThanOrEqualTo(baselineRate);
    }

    /** Starts 50 requests per second. */
    private void readFor(double seconds, String target) {
        for (int i = 0; i < seconds * 50; i++) {
            eu.port().begin("GET", target, Map.of(), new byte[0]);
            fixture.run(Duration.ofMillis(20));
        }
    }

    private long allowedBackgroundRate() {
        return fixture.http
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
        assertThat(fixture.crossRegion.count(RelayRead.class)).isEqualTo(1);
        assertThat(fixture.http.stream(0, null)
                        .call("GET", "/v1/kv/b/k?regions=each", "")
                        .status())
                .isEqualTo(200);
        assertThat(fixture.crossRegion.count(RelayRead.class)).isEqualTo(2);
    }

    @Test
    void aSingleRegionSatisfiesAnyRegionQuorumWithoutAHeaderEvenWithOlderMembers() {
        SimHttpCluster cluster = SimHttpCluster.startAt(new FeatureLevel(3, "0.3.0"), 4, Map.of());
        cluster.nodes().intercept((node, message) -> {
            assertThat(message).isNotInstanceOf(RelayMessage.class);
            assertThat(!(message instanceof ForwardMessage.Forward forward) || forward.body()[0] == 1)
                    .isTrue();
            return message;
        });
        for (int node = 0; node < 4; node++) {
            SimHttpClient client = new SimHttpClient(cluster.data(node));
            assertThat(client.expect(204, "DELETE " + KEY + "?force&regions=each")
                            .header(REGIONS))
                    .isNull();
            assertThat(client.expect(404, "GET " + KEY + "?regions=majority").header(REGIONS))
                    .isNull();
        }
    }

    @Test
    void theParameterIsRejectedWhereItCannotApply() {
        SimHttpClient client =
                new SimHttpClient(SimHttpCluster.start(1).withStrongKeys().data(0));
        for (String line : List.of(
                "GET /v1/kv/cart",
                "GET /v1/items/chat/room",
                "GET /v1/count/cart",
                "GET /v1/strong/cart/alice",
                "DELETE /v1/strong/cart/alice",
                "GET /v1/changes/cart")) {
            assertThat(client.expectRejected(400, "invalid-parameter", line + "?regions=each")
                            .text())
                    .contains("regions does not apply");
        }
        assertThat(client.expectRejected(
                                400,
                                "invalid-parameter",
                                "GET " + KEY + "?regions=each",
                                "If-None-Match",
                                "\"0\"",
                                "Prefer",
                                "wait=1")
                        .text())
                .contains("does not apply to a watch");
        assertThat(client.expectRejected(400, "invalid-parameter", "PUT " + KEY + "?regions=all a")
                        .text())
                .contains("local, majority, each");
    }

    /** scylladb#17575: reads in a new data centre found nothing. */
    @Test
    void aFillingRegionRejectsEveryRequestForData() {
        fixture = RegionFixture.bootstrap("eu:3", ROUND_TRIP);
        eu = new SimHttpClient(fixture.http.data(0));
        eu.expect(204, "PUT " + KEY + " a");
        int added = fixture.startNode("us");
        fixture.commit(0, new Edit.AddRegion("us", 1), new Edit.Join(fixture.joiningNode(added)));
        fixture.runUntil(
                "the new node is a member", () -> fixture.ring(added).regions().isMultiRegion());
        fixture.cut("us");
        us = new SimHttpClient(fixture.http.data(added));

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
            assertThat(us.expectRejected(503, "region-not-serving", line, "Gramme-Repeat", "false")
                            .text())
                    .contains("the region us is filling", ": eu");
        }
        us.expect(200, "GET /v1/ring");
    }
}
