package io.gramme.node.api.http;

import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The feed of the whole cluster, and the option for strong keys, over HTTP. */
@Tag("full")
class ClusterChangeRouteTest {
    private static final String COPY = "/v1/changes?from=start&follow=false";
    private static final String CHANGES = "/v1/changes?follow=false&cursor=";
    private static final byte[] EMPTY_BODY = {};

    private SimHttpCluster cluster = SimHttpCluster.start(3);

    private Response send(String method, String target, String body, Map<String, String> headers) {
        Response response = cluster.data(0).request(method, target, headers, body.getBytes(UTF_8));
        assertThat(response.status()).as(response.text()).isLessThan(300);
        return response;
    }

    private void put(String target, String type, String body) {
        send("PUT", target, body, Map.of("Content-Type", type));
    }

    /** The events without their times and tokens. */
    private static List<String> events(Response response) {
        return response.text()
                .lines()
                .filter(line -> !line.matches("\\{\"type\":\"(cursor|synced).*"))
                .map(line -> line.replaceAll("\"lastModified\":\"[^\"]+\",|\"size\":\\d+,", "")
                        .replaceAll("\"(expires|etag|tag|context)\":\"[^\"]+\"", "$1")
                        .replace('"', '\''))
                .toList();
    }

    private Map<String, String> createToken(String fields, Map<String, String> headers) {
        Response created = cluster.admin(0).request("POST", "/v1/admin/tokens", headers, fields.getBytes(UTF_8));
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return Map.of("Authorization", "Bearer " + created.json().path("token").asText());
    }

    @Test
    void theCopyHasEveryBucketAndKindAsAReadReturnsIt() {
        cluster.withStrongKeys();
        put("/v1/kv/%FF/%FE?ttl=1h", "text/plain", "binary names");
        put("/v1/items/a/k/1", "text/plain", "item");
        put("/v1/kv/lww/k", "text/plain", "older");
        put("/v1/kv/lww/k", "text/plain", "newer");
        put("/v1/kv/docs/before", "application/json", "{\"a\": 1}");
        put("/v1/kv/docs/siblings", "application/json", "{\"a\":1}");
        put("/v1/kv/docs/siblings", "application/json", "{\"b\":2}");
        put("/v1/buckets/lww?discardSiblings=true", "application/json", "{\"siblings\":\"lww\"}");
        put("/v1/buckets/docs?discardSiblings=true", "application/json", "{\"siblings\":\"merge\"}");
        put("/v1/kv/a/expired?ttl=1s", "text/plain", "gone");
        cluster.run(Duration.ofSeconds(5));
        send("PATCH", "/v1/kv/docs/patched", "{\"c\":3}", Map.of("Content-Type", "application/merge-patch+json"));
        send("PUT", "/v1/strong/a/k", "strong", Map.of("Content-Type", "text/plain", "Gramme-Fence", "7"));
        long token = send("POST", "/v1/locks/a/l?ttl=1m", "", Map.of())
                .json()
                .path("token")
                .asLong();
        cluster.run(Duration.ofSeconds(1));

        String text = "'siblings':[{'contentType':'text/plain',";
        String json = "'siblings':[{'contentType':'application/json',";
        assertThat(events(cluster.data(1).get(COPY)))
                .containsExactlyInAnyOrder(
                        "{'type':'value','bucketBase64':'/w==','keyBase64':'/g=='," + text
                                + "expires,'text':'binary names'}]}",
                        "{'type':'value','bucket':'a','key':'k','sort':'1'," + text + "'text':'item'}]}",
                        "{'type':'value','bucket':'lww','key':'k'," + text + "'text':'newer'}]}",
                        "{'type':'value','bucket':'docs','key':'before'," + json + "'value':{'a': 1}}]}",
                        "{'type':'value','bucket':'docs','key':'siblings','document':true," + json
                                + "'value':{'a':1,'b':2}}]}",
                        "{'type':'value','bucket':'docs','key':'patched','document':true," + json
                                + "'value':{'c':3}}]}",
                        "{'type':'value','bucket':'a','key':'k','strong':true,'fence':7," + text + "'text':'strong'}]}",
                        "{'type':'lock','bucket':'a','key':'l','token':" + token + ",expires}");
    }

    @Test
    void modificationTimesHaveMilliseconds() {
        cluster.run(Duration.ofMillis(1_100 - cluster.clock(0).wallMillis() % 1_000));
        long beforeMillis = cluster.clock(0).wallMillis();
        put("/v1/kv/a/k?w=3", "text/plain", "v");
        long afterMillis = cluster.clock(0).wallMillis();

        JsonNode event = SimFeed.ofType(cluster.data(0).get(COPY), "value").get(0);
        assertThat(Instant.parse(event.at("/siblings/0/lastModified").asText()).toEpochMilli())
                .isBetween(beforeMillis, afterMillis);
    }

    /** The put and the delete have one event, which only this time distinguishes from a repeated earlier one. */
    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/a/k", "/v1/kv/docs/k", "/v1/strong/a/k"})
    void aDeletedKeyHasTheTimeOfItsDelete(String path) {
        cluster.withStrongKeys();
        put("/v1/buckets/docs?discardSiblings=true", "application/json", "{\"siblings\":\"merge\"}");
        String cursor = SimFeed.lastCursor(cluster.data(0).get(COPY));
        put(path, "application/json", "{\"a\":1}");
        cluster.run(Duration.ofSeconds(1));
        long beforeMillis = cluster.clock(0).wallMillis();
        send("DELETE", path.contains("strong") ? path : path + "?force=true", "", Map.of());
        long afterMillis = cluster.clock(0).wallMillis();
        cluster.run(Duration.ofSeconds(5));

        assertDeletedKeyWasLastModified(cursor, beforeMillis, afterMillis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/a/k", "/v1/strong/a/k"})
    void anExpiredKeyHasTheTimeOfItsPut(String path) {
        cluster.withStrongKeys();
        String cursor = SimFeed.lastCursor(cluster.data(0).get(COPY));
        long beforeMillis = cluster.clock(0).wallMillis();
        put(path + "?ttl=1s", "text/plain", "v");
        long afterMillis = cluster.clock(0).wallMillis();
        cluster.run(Duration.ofSeconds(5));

        assertDeletedKeyWasLastModified(cursor, beforeMillis, afterMillis);
    }

    @Test
    void aPurgedKeyHasTheTimeOfItsDelete() {
        cluster = SimHttpCluster.start(3, Map.of("repair.purgeAfter", "1m", "replication.partitions", "8"));
        String cursor = SimFeed.lastCursor(cluster.data(0).get(COPY));
        put("/v1/kv/a/k?w=3", "text/plain", "v");
        cluster.run(Duration.ofSeconds(1));
        long beforeMillis = cluster.clock(0).wallMillis();
        send("DELETE", "/v1/kv/a/k?force=true", "", Map.of());
        long afterMillis = cluster.clock(0).wallMillis();
        cluster.run(Duration.ofMinutes(4));

        assertThat(cluster.data(0).get(CHANGES + cursor).text()).contains("\"purged\"");
        assertDeletedKeyWasLastModified(cursor, beforeMillis, afterMillis);
    }

    private void assertDeletedKeyWasLastModified(String cursor, long fromMillis, long untilMillis) {
        assertThat(SimFeed.ofType(cluster.data(0).get(CHANGES + cursor), "deleted"))
                .isNotEmpty()
                .allSatisfy(event -> assertThat(
                                Instant.parse(event.required("lastModified").asText())
                                        .toEpochMilli())
                        .isBetween(fromMillis, untilMillis));
    }

    @Test
    void theCopyCountsAtLeast8KiBForEachKey() {
        for (int i = 0; i < 20; i++) {
            put("/v1/kv/a/k" + i + "?w=3", "text/plain", "v");
        }
        assertThat(SimFeed.keys(cluster.data(0).get(COPY))).hasSize(20);

        JsonNode task = cluster.admin(0).get("/v1/admin/repairs").json().findParents("task").stream()
                .filter(usage -> usage.path("task").asText().equals(Task.FEED.text()))
                .findFirst()
                .orElseThrow();
        assertThat(task.path("grantedBytes").asLong()).isEqualTo(20 * 8_192);
    }

    /** With clients, the copy would get 4 MiB/s, and need five seconds of virtual time. */
    @Test
    void theCopysOwnReadsDoNotSlowItDown() {
        for (int i = 0; i < 200; i++) {
            put("/v1/kv/a/k" + i + "?w=3", "text/plain", "x".repeat(100 << 10));
        }
        // The first request makes the budget notice the last writes.
        cluster.run(Duration.ofSeconds(1));
        cluster.data(0).get(COPY);
        cluster.run(Duration.ofSeconds(5));
        long startMillis = cluster.clock(0).wallMillis();

        assertThat(SimFeed.keys(cluster.data(0).get(COPY))).hasSize(200);
        assertThat(cluster.clock(0).wallMillis() - startMillis).isLessThan(2_500);
    }

    @Test
    void reportsTheFenceOfADeletedKeyAndTheTokenOfAReleasedLock() {
        cluster.withStrongKeys();
        String cursor = SimFeed.lastCursor(cluster.data(0).get(COPY));
        send("PUT", "/v1/strong/a/k", "1", Map.of("Gramme-Fence", "7"));
        send("DELETE", "/v1/strong/a/k", "", Map.of());
        long token = send("POST", "/v1/locks/a/l?ttl=1m", "", Map.of())
                .json()
                .path("token")
                .asLong();
        send("DELETE", "/v1/locks/a/l?token=" + token, "", Map.of());

        assertThat(events(cluster.data(2).get("/v1/changes?follow=false&cursor=" + cursor)))
                .hasSize(3)
                .contains("{'type':'deleted','bucket':'a','key':'k','strong':true,'fence':7,'reason':'deleted'}")
                .containsSequence(
                        "{'type':'lock','bucket':'a','key':'l','token':" + token + ",expires}",
                        "{'type':'deleted','bucket':'a','key':'l','strong':true,'reason':'deleted'}");
    }

    @Test
    void aBucketsFeedHasStrongKeysOnlyWithTheOptionToWhichItsCursorIsBound() {
        cluster.withStrongKeys();
        put("/v1/kv/a/k?w=3", "text/plain", "plain");
        put("/v1/items/a/k/1?w=3", "text/plain", "item");
        put("/v1/strong/a/other", "text/plain", "outside the prefix");
        String feed = "/v1/changes/a?follow=false&prefix=k";
        String plainCursor = SimFeed.lastCursor(cluster.data(0).get(feed));
        send("PUT", "/v1/strong/a/k", "strong", Map.of("Content-Type", "text/plain", "Gramme-Fence", "7"));

        Response copy = cluster.data(0).get(feed + "&from=start&strong=true");

        assertThat(events(copy))
                .hasSize(3)
                .contains(
                        "{'type':'value','key':'k','strong':true,etag,'siblings':[{tag,'contentType':'text/plain','text':'strong'}]}");
        assertThat(events(cluster.data(0).get(feed + "&cursor=" + plainCursor))).isEmpty();
        assertProblem(
                cluster.data(0).get(feed + "&cursor=" + SimFeed.lastCursor(copy)), 400, "invalid-parameter", "none");
    }

    @Test
    void needsTheBackupPermissionAndKeepsItsTimeCurrentDuringARatePause() {
        put("/v1/kv/a/large", "text/plain", "x".repeat(1 << 20));
        Map<String, String> root = createToken("{\"name\":\"root\",\"allow\":\"admin\"}", Map.of());
        Map<String, String> reader = createToken("{\"name\":\"reader\",\"allow\":\"read\"}", root);
        Map<String, String> agent =
                createToken("{\"name\":\"agent\",\"allow\":\"backup\",\"bytes\":\"64KiB/s\"}", root);
        assertProblem(cluster.data(0).request("GET", COPY, reader, EMPTY_BODY), 403, "forbidden", "none");
        assertProblem(cluster.data(0).request("GET", "/v1/changes/a", agent, EMPTY_BODY), 403, "forbidden", "none");

        SimFeed feed = new SimFeed(cluster, cluster.data(0), "/v1/changes?from=start&heartbeat=1s", agent);
        feed.awaitKey("large");
        int pausedFrom = feed.ofType("cursor").size() - 1;
        cluster.run(Duration.ofSeconds(10));

        List<JsonNode> cursors = feed.ofType("cursor");
        JsonNode last = cursors.get(cursors.size() - 1);
        long nowMillis = cluster.clock(0).wallMillis();
        assertThat(cursors.size() - pausedFrom).isGreaterThan(5);
        assertThat(last.path("at").asLong()).isBetween(nowMillis - 2_000, nowMillis);
        assertThat(last.path("complete").asLong()).isBetween(1L, last.path("at").asLong());
        assertThat(last.path("copied").asDouble(-1)).isBetween(0.0, 1.0);
        assertThat(last.path("ring").asLong()).isPositive();
        assertThat(last.path("home").asInt(-1)).isZero();
        assertThat(last.path("cluster").asText())
                .isEqualTo(cluster.node(0)
                        .views(0)
                        .current()
                        .ring()
                        .shape()
                        .cluster()
                        .toString());
    }

    @Test
    void isRefusedBelowLevelFive() {
        cluster = SimHttpCluster.startAt(new FeatureLevel(4, "0.4.0"), 3, Map.of());

        for (String target : List.of(COPY, "/v1/changes/a?strong=true")) {
            Response refused = cluster.data(0).get(target);
            assertProblem(refused, 409, "older-members", "none");
            assertThat(refused.text()).contains("need feature level 5", "gramme cluster upgrade");
        }
    }
}
