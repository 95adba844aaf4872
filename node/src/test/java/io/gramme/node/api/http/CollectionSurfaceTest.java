package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.PATH;
import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.data.ExportFormatter;
import io.gramme.node.replication.snapshot.SnapshotMerger;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Collections in the features that all routes share: tokens, client streams, watches, diagnostics and snapshots. */
class CollectionSurfaceTest {
    /** Each new route, with the permissions that it needs. */
    private static final Map<String, String> ROUTES = new TreeMap<>(Map.of(
            "GET /v1/items/chat/room7/a", "read",
            "PUT /v1/items/chat/room7/a", "write",
            "DELETE /v1/items/chat/room7/b?force=true", "write",
            "GET /v1/items/chat/room7", "read",
            "GET /v1/kv/chat?items=true", "read",
            "GET /v1/count/chat", "read",
            "GET /v1/count/chat/room7", "read",
            "POST /v1/clear/chat", "read write",
            "POST /v1/clear/chat/room7", "read write"));

    private final SimHttpCluster cluster = SimHttpCluster.start(2, Map.of("replication.n", "2"));
    private final CollectionFixture collection = new CollectionFixture(cluster);
    private String rootToken = "";

    private String createToken(String name, String fields) {
        byte[] body = ("{\"name\":\"" + name + "\"," + fields + "}").getBytes(UTF_8);
        Response created = cluster.admin(0).request("POST", "/v1/admin/tokens", bearer(rootToken), body);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return created.json().path("token").asText();
    }

    private static Map<String, String> bearer(String token) {
        return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    private int status(String route, String token) {
        return cluster.data(0)
                .request(route.split(" ")[0], route.split(" ")[1], bearer(token), new byte[0])
                .status();
    }

    @Test
    void eachRouteNeedsItsPermissionsForItsBucket() {
        collection.put(0, PATH + "/kept", "v");
        rootToken = createToken("root", "\"allow\":\"admin\"");
        String reader = createToken("reader", "\"allow\":\"read\"");
        String writer = createToken("writer", "\"allow\":\"write\"");
        String otherBuckets = createToken("foreign", "\"allow\":[\"read\",\"write\"],\"buckets\":[\"room7\",\"cha\"]");
        String sameBucket = createToken("own", "\"allow\":[\"read\",\"write\"],\"buckets\":[\"chat\"]");

        ROUTES.forEach((route, permissions) -> {
            assertThat(status(route, "")).as(route).isEqualTo(401);
            assertThat(status(route, otherBuckets)).as(route).isEqualTo(403);
            assertThat(status(route, reader) == 403).as(route).isEqualTo(permissions.contains("write"));
            assertThat(status(route, writer) == 403).as(route).isEqualTo(permissions.contains("read"));
        });

        assertThat(collection.localRecord(0, "kept").hasOnlyTombstones()).isFalse();
        ROUTES.keySet()
                .forEach(
                        route -> assertThat(status(route, sameBucket)).as(route).isIn(200, 204));
    }

    @Test
    void rateLimitsApplyToEachRouteAndChargeTheBytesOfARange() {
        collection.put(0, PATH + "/large", "v".repeat(600_000));
        rootToken = createToken("root", "\"allow\":\"admin\"");
        String rateLimited = createToken("narrow", "\"allow\":[\"read\",\"write\"],\"bytes\":\"64KiB/s\"");

        assertThat(status("GET " + PATH, rateLimited)).isEqualTo(200);

        ROUTES.keySet()
                .forEach(route ->
                        assertThat(status(route, rateLimited)).as(route).isEqualTo(429));
    }

    @Test
    void clientStreamsServeEachRoute() {
        SimStream stream = cluster.stream(0, null);
        assertThat(stream.call("PUT", PATH + "/a%2Fb", "v").status()).isEqualTo(204);
        assertThat(stream.call("PUT", PATH + "/c", "v").status()).isEqualTo(204);

        assertThat(stream.call("GET", PATH + "?limit=1", "").fields().get("link"))
                .contains("cursor=");
        for (String target : List.of(PATH + "/a%2Fb", PATH + "?limit=1", "/v1/count/chat", "/v1/count/chat/room7")) {
            assertThat(stream.call("GET", target, "").body())
                    .as(target)
                    .isEqualTo(cluster.data(0).get(target).body());
        }
        assertThat(stream.call("DELETE", PATH + "/c?force=true", "").status()).isEqualTo(204);
        assertThat(new String(stream.call("POST", "/v1/clear/chat", "").body(), UTF_8))
                .contains("\"deleted\":1,\"complete\":true");
    }

    @Test
    void theNextLinkEscapesQuerySyntaxInBounds() {
        String prefix = "%2B%26%3D%25%20%3E%0D%0A%00";
        for (String sort : List.of(prefix + "1", prefix + "2", "z")) {
            collection.put(0, PATH + "/" + sort, sort);
        }

        String link = collection.get(0, "limit=1&prefix=" + prefix).header("Link");
        JsonNode page = assertOk(cluster.data(1).get(link.substring(1, link.indexOf('>'))));

        assertThat(page.findValuesAsText("sort")).containsExactly("+&=% >\r\n\0" + "2");
        assertThat(page.has("next")).isFalse();
    }

    @Test
    void aWatchEndsOnlyWhenItsOwnItemChanges() {
        String absentEtag = cluster.data(1).get(PATH + "/a").header("ETag");
        Map<String, String> headers = Map.of("If-None-Match", absentEtag, "Prefer", "wait=30");
        SimRequest watch = cluster.data(1).begin("GET", PATH + "/a", headers, new byte[0]);
        collection.put(0, PATH + "/b", "another item");
        collection.put(0, "/v1/kv/chat/room7", "the plain key");
        cluster.run(Duration.ofSeconds(3));
        assertThat(watch.isDone()).isFalse();

        collection.put(0, PATH + "/a", "the item");
        cluster.runUntil("the watch ends", watch::isDone);

        assertThat(watch.response().text()).isEqualTo("the item");
    }

    @Test
    void slowRequestsAndHotKeysNameTheItem() {
        cluster.nodes().addLatency(1, Duration.ofMillis(200));
        collection.put(0, PATH + "/%FF", "v");
        collection.page(0, "");
        cluster.nodes().heal();

        assertThat(assertOk(cluster.admin(0).get("/v1/admin/slow")).path("requests"))
                .extracting(request -> describe(request, "operation"))
                .containsExactlyInAnyOrder("put room7 /w==", "range room7 ");
        assertThat(assertOk(cluster.admin(0).get("/v1/admin/top/keys")).path("keys"))
                .extracting(key -> describe(key, "reads"))
                .containsExactlyInAnyOrder("0 room7 /w==", "1 room7 ");
    }

    @Test
    void aCollectionIsHotEvenIfEachItemIsWrittenOnce() {
        CollectionFixture.numbered("s", 20).forEach(sort -> collection.put(0, PATH + "/" + sort, "v"));

        JsonNode top = assertOk(cluster.admin(0).get("/v1/admin/top/keys"));

        assertThat(describe(top.path("keys").path(0), "writes")).isEqualTo("20 room7 ");
        assertThat(top.path("requests").asInt()).isEqualTo(20);
    }

    private static String describe(JsonNode row, String firstField) {
        return row.path(firstField).asText() + " " + row.path("key").asText() + " "
                + row.path("sortBase64").asText();
    }

    @Test
    void metricsLabelEachRouteWithoutItsKeys() {
        ROUTES.keySet().forEach(route -> status(route, ""));

        assertThat(cluster.admin(0).get("/metrics").text())
                .contains(
                        "gramme_http_requests_total{route=\"/v1/items\",method=\"PUT\",code=\"204\"} 1",
                        "gramme_http_requests_total{route=\"/v1/items/{bucket}/{key}\",method=\"GET\",code=\"200\"} 1",
                        "gramme_http_requests_total{route=\"/v1/count\",method=\"GET\",code=\"200\"} 2",
                        "gramme_http_requests_total{route=\"/v1/clear\",method=\"POST\",code=\"200\"} 2",
                        "gramme_coordinator_seconds_count{op=\"range\",result=\"ok\"} 3")
                .doesNotContain("room7");
    }

    @Test
    void anOfflineExportOfASnapshotHasTheSortKeys() throws IOException {
        for (String target : List.of(PATH + "/a", PATH + "/%FF", PATH + "/deleted", "/v1/kv/chat/room7")) {
            collection.put(0, target, "v");
        }
        collection.delete(0, PATH + "/deleted");

        List<String> lines = new ArrayList<>();
        try (SnapshotMerger snapshot = SnapshotMerger.open(
                List.of(cluster.nodes().snapshotPart(0), cluster.nodes().snapshotPart(1)), cluster.clock(0))) {
            ExportFormatter format = new ExportFormatter();
            snapshot.read((key, view) -> lines.add(
                    new String(format.line(key, view, snapshot.isDocument(key)).takeAll(), UTF_8)));
        }

        assertThat(lines)
                .extracting(line -> line.substring(line.indexOf("\"key\""), line.indexOf(",\"siblings\"")))
                .containsExactlyInAnyOrder(
                        "\"key\":\"room7\"",
                        "\"key\":\"room7\",\"sort\":\"a\"",
                        "\"key\":\"room7\",\"sortBase64\":\"/w==\"");
    }
}
