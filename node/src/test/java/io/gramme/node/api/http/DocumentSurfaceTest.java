package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.INCREMENT_VIEWS;
import static io.gramme.node.api.http.DocumentClient.PATCH_TYPE;
import static io.gramme.node.api.http.DocumentClient.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Documents in the features that all keys share: lists, watches, clears, client streams, tokens and diagnostics. */
class DocumentSurfaceTest {
    private static final String KEY = "/v1/kv/posts/42";
    private static final String ITEM = "/v1/items/posts/42/a";
    private static final String MERGED = "{'likes':1,'views':2}";

    private final SimHttpCluster cluster = SimHttpCluster.start(3, Map.of("listen.allowedOrigins", "*"));
    private final DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
    private final DocumentClient other = DocumentClient.of(cluster, 1);
    private final SimHttpClient http = client.http();
    private final SimHttpClient admin = new SimHttpClient(cluster.admin(0));
    private String rootAuthorization = "";

    /** Writes a key and an item concurrently at two nodes, and leaves a deleted document beside each. */
    private void writeDocuments() {
        for (String target : List.of(KEY, ITEM)) {
            List<SimRequest> patches = List.of(
                    client.begin(target + "?w=3", INCREMENT_VIEWS),
                    other.begin(target + "?w=3", "{'inc':{'/views':1,'/likes':1}}"));
            cluster.runUntil("both patches end", () -> patches.stream().allMatch(SimRequest::isDone));
            other.patch(204, target + "-deleted", INCREMENT_VIEWS);
            http.expect(204, "DELETE " + target + "-deleted?force=true&w=3");
        }
    }

    @Test
    void listsAndRangesShowOneValueAndNoDeletedDocuments() {
        writeDocuments();

        JsonNode keys = http.expect(200, "GET /v1/kv/posts").json();
        assertThat(keys.findValuesAsText("key")).containsExactly("42");
        JsonNode items = http.expect(200, "GET /v1/items/posts/42").json().path("items");
        assertThat(items.findValuesAsText("sort")).containsExactly("a");
        assertThat(items.at("/0/siblings")).hasSize(1);
        assertThat(items.toString()).contains(json(MERGED));
        assertThat('"' + items.at("/0/etag").asText() + '"')
                .isEqualTo(http.expect(200, "HEAD " + ITEM).header("ETag"));
        JsonNode names = http.expect(200, "GET /v1/items/posts/42?values=false").json();
        assertThat(names.findValuesAsText("sort")).containsExactly("a");

        http.expect(
                204, "DELETE " + ITEM, "Gramme-Context", items.at("/0/context").asText());
        http.expect(404, "GET " + ITEM);
    }

    @Test
    void aCountOmitsDeletedDocuments() {
        writeDocuments();
        assertThat(client.read("/v1/count/posts")).contains("'keys':1,'items':1,", "'complete':true");
        assertThat(client.read("/v1/count/posts/42")).contains("'keys':0,'items':1,");
    }

    @Test
    void exportLinesCarryThePlainJson() {
        writeDocuments();
        List<String> lines = http.expect(
                        200, "GET /v1/kv/posts?values=true&items=true", "Accept", "application/x-ndjson")
                .text()
                .lines()
                .filter(line -> line.contains("siblings"))
                .toList();
        assertThat(lines)
                .hasSize(2)
                .allSatisfy(
                        line -> assertThat(line).containsOnlyOnce(json(MERGED)).containsOnlyOnce("application/json"));
    }

    @Test
    void theTagOfTheOnlySiblingSelectsTheDocument() {
        writeDocuments();
        JsonNode read = http.expect(200, "GET " + KEY, "Accept", "application/vnd.gramme.siblings+json")
                .json();
        assertThat(read.path("siblings")).hasSize(1);
        Response selected = http.expect(
                200, "GET " + KEY + "?sibling=" + read.at("/siblings/0/tag").asText());
        assertThat(selected.text()).isEqualTo(json(MERGED));

        http.expect(204, "DELETE " + KEY, "Gramme-Context", selected.header("Gramme-Context"));
        http.expect(404, "GET " + KEY);
    }

    @Test
    void aWatchEndsWhenTheJsonChanges() {
        for (String target : List.of(KEY, ITEM)) {
            SimRequest watch = http.watch(
                    target, client.patch(204, target, INCREMENT_VIEWS).header("ETag"));
            other.patch(204, target, "{'inc':{'/views':0}}");
            cluster.run(Duration.ofSeconds(2));
            assertThat(watch.isDone()).isFalse();

            other.patch(204, target, INCREMENT_VIEWS);
            cluster.runUntil("the watch ends", watch::isDone);
            assertThat(watch.response()).hasToString(json("200 {'views':2}"));
        }
    }

    @Test
    void aClearDeletesDocuments() {
        writeDocuments();
        assertThat(http.expect(200, "POST /v1/clear/posts").text()).isEqualTo(json("{'deleted':2,'complete':true}"));
        assertThat(client.read("/v1/count/posts")).contains("'keys':0,'items':0");
        assertThat(client.patch(200, KEY + "?returnbody=true", INCREMENT_VIEWS).text())
                .isEqualTo(json("{'views':1}"));
    }

    @Test
    void aClearDeletesACounterThatChangesMeanwhile() {
        String unchangedItem = "/v1/items/posts/42/b";
        client.patch(204, unchangedItem, INCREMENT_VIEWS);
        client.patch(204, ITEM, "{'merge':{'title':'old'}}");
        List<SimRequest> patches = new ArrayList<>(List.of(other.begin(ITEM, INCREMENT_VIEWS)));
        cluster.runUntil("the counter exists", patches.get(0)::isDone);
        List.of(0, 1, 2).forEach(node -> cluster.nodes().addLatency(node, Duration.ofMillis(5)));

        SimRequest clear = http.port().begin("POST", "/v1/clear/posts/42", Map.of(), new byte[0]);
        cluster.runUntil("the clear ends", () -> {
            patches.add(client.begin(ITEM, INCREMENT_VIEWS));
            return clear.isDone();
        });
        cluster.runUntil("the patches end", () -> patches.stream().allMatch(SimRequest::isDone));

        assertThat(clear.response()).hasToString(json("200 {'deleted':2,'complete':true}"));
        assertThat(client.read(ITEM)).contains("views").doesNotContain("title");
        http.expect(404, "GET " + unchangedItem);
    }

    @Test
    void clientStreamsCarryPatchesAndSequences() {
        SimStream stream = cluster.stream(0, null);
        Fields fields = new Fields().add("content-type", PATCH_TYPE).add("gramme-sequence", "a:1");
        for (String target : List.of(KEY, KEY, ITEM, ITEM)) {
            stream.send(new Frame.Request(
                    1,
                    "PATCH",
                    target + "?returnbody=true",
                    fields,
                    json(INCREMENT_VIEWS).getBytes(UTF_8)));
            assertThat(new String(stream.awaitResponse(1).body(), UTF_8)).isEqualTo(json("{'views':1}"));
        }
        Frame.Response untyped = stream.call("PATCH", KEY, "{}");
        assertThat(untyped.status()).isEqualTo(415);
        assertThat(untyped.fields().get("accept-patch")).contains(PATCH_TYPE);
    }

    @Test
    void browsersPatchFromTheConsoleAndFromOtherOrigins() {
        new DocumentClient(admin).patch(204, KEY, INCREMENT_VIEWS);
        String headerNames = "content-type,gramme-sequence";
        Response preflight = http.expect(
                204,
                "OPTIONS " + KEY,
                "Origin",
                "https://shop.example",
                "Access-Control-Request-Method",
                "PATCH",
                "Access-Control-Request-Headers",
                headerNames);
        assertThat(preflight.header("Access-Control-Allow-Methods")).contains("PATCH");
        assertThat(preflight.header("Access-Control-Allow-Headers")).isEqualTo(headerNames);
    }

    /** Creates an access token and returns its {@code Authorization} header. */
    private String[] createToken(String name, String fields) {
        if (rootAuthorization.isEmpty() && !name.equals("root")) {
            rootAuthorization = createToken("root", "'allow':'admin'")[1];
        }
        String line = json("POST /v1/admin/tokens {'name':'" + name + "'," + fields + "}");
        JsonNode created =
                admin.expect(201, line, "Authorization", rootAuthorization).json();
        return new String[] {"Authorization", "Bearer " + created.path("token").asText()};
    }

    @Test
    void aPatchNeedsTheWritePermissionAndItsResultTheReadPermission() {
        String[] reader = createToken("reader", "'allow':'read'");
        String[] writer = createToken("writer", "'allow':'write','buckets':['posts']");
        String[] otherBuckets = createToken("foreign", "'allow':['read','write'],'buckets':['42']");
        String[] readWriter = createToken("both", "'allow':['read','write']");

        for (String target : List.of(KEY, ITEM)) {
            client.expectRejected(401, "unauthorized", target, INCREMENT_VIEWS);
            client.expectRejected(403, "forbidden", target, INCREMENT_VIEWS, reader);
            client.expectRejected(403, "forbidden", target, INCREMENT_VIEWS, otherBuckets);
            client.expectRejected(403, "forbidden", target + "?returnbody=true", INCREMENT_VIEWS, writer);
            client.expectRejected(
                    403, "forbidden", target, INCREMENT_VIEWS, writer[0], writer[1], "Prefer", "return=representation");
            client.patch(204, target, INCREMENT_VIEWS, writer);
            assertThat(client.patch(200, target + "?returnbody=true", INCREMENT_VIEWS, readWriter)
                            .text())
                    .isEqualTo(json("{'views':2}"));
        }
        List<String> batch = List.of("{'op':'patch','bucket':'posts','key':'42','patch':" + INCREMENT_VIEWS + "}");
        assertThat(http.batch("", batch, reader).at("/0/status").asInt()).isEqualTo(403);
        assertThat(http.batch("", batch, writer).at("/0/status").asInt()).isEqualTo(204);
    }

    @Test
    void theBytesOfAPatchCountTowardsARateLimit() {
        String[] rateLimited = createToken("narrow", "'allow':'write','bytes':'64KiB/s'");
        client.patch(204, KEY, "{'merge':{'text':'" + "v".repeat(600_000) + "'}}", rateLimited);
        client.expectRejected(429, "rate-limited", KEY, INCREMENT_VIEWS, rateLimited);
    }

    @Test
    void diagnosticsCountPatchesAsWritesAndTheAuditLogOmitsThem() {
        List.of(1, 2).forEach(node -> cluster.nodes().addLatency(node, Duration.ofMillis(60)));
        client.patch(204, KEY, INCREMENT_VIEWS);

        assertThat(admin.send("GET /v1/admin/slow").json().findValuesAsText("operation"))
                .contains("patch");
        assertThat(admin.send("GET /v1/admin/top/keys")
                        .json()
                        .at("/keys/0/writes")
                        .asInt())
                .isEqualTo(1);
        assertThat(admin.send("GET /metrics").text())
                .contains("gramme_http_requests_total{route=\"/v1/kv\",method=\"PATCH\",code=\"204\"} 1");
        assertThat(admin.send("GET /v1/admin/audit").text())
                .contains("bucket replace posts siblings=merge")
                .doesNotContain("views");
    }
}
