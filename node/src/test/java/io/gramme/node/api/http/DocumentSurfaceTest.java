package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.OPERATIONS;
import static io.gramme.node.api.http.DocumentClient.VIEW;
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

    private final SimHttp cluster = SimHttp.start(3, Map.of("listen.allowedOrigins", "*"));
    private final DocumentClient client = DocumentClient.of(cluster, 0).withBucket();
    private final DocumentClient other = DocumentClient.of(cluster, 1);
    private final StrongClient http = client.http();
    private final StrongClient admin = new StrongClient(cluster.admin(0));
    private String root = "";

    /** Writes a key and an item concurrently at two nodes, and leaves a deleted document beside each. */
    private void writeDocuments() {
        for (String target : List.of(KEY, ITEM)) {
            List<SimRequest> patches = List.of(
                    client.begin(target + "?w=3", VIEW),
                    other.begin(target + "?w=3", "{'inc':{'/views':1,'/likes':1}}"));
            cluster.runUntil("both patches end", () -> patches.stream().allMatch(SimRequest::isDone));
            other.patch(204, target + "-deleted", VIEW);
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
            SimRequest watch =
                    http.watch(target, client.patch(204, target, VIEW).header("ETag"));
            other.patch(204, target, "{'inc':{'/views':0}}");
            cluster.run(Duration.ofSeconds(2));
            assertThat(watch.isDone()).isFalse();

            other.patch(204, target, VIEW);
            cluster.runUntil("the watch ends", watch::isDone);
            assertThat(watch.response()).hasToString(json("200 {'views':2}"));
        }
    }

    @Test
    void aClearDeletesDocuments() {
        writeDocuments();
        assertThat(http.expect(200, "POST /v1/clear/posts").text()).isEqualTo(json("{'deleted':2,'complete':true}"));
        assertThat(client.read("/v1/count/posts")).contains("'keys':0,'items':0");
        assertThat(client.patch(200, KEY + "?returnbody=true", VIEW).text()).isEqualTo(json("{'views':1}"));
    }

    @Test
    void aClearDeletesACounterThatChangesMeanwhile() {
        String idle = "/v1/items/posts/42/b";
        client.patch(204, idle, VIEW);
        client.patch(204, ITEM, "{'merge':{'title':'old'}}");
        List<SimRequest> patches = new ArrayList<>(List.of(other.begin(ITEM, VIEW)));
        cluster.runUntil("the counter exists", patches.get(0)::isDone);
        List.of(0, 1, 2).forEach(node -> cluster.nodes().lag(node, Duration.ofMillis(5)));

        SimRequest clear = http.port().begin("POST", "/v1/clear/posts/42", Map.of(), new byte[0]);
        cluster.runUntil("the clear ends", () -> {
            patches.add(client.begin(ITEM, VIEW));
            return clear.isDone();
        });
        cluster.runUntil("the patches end", () -> patches.stream().allMatch(SimRequest::isDone));

        assertThat(clear.response()).hasToString(json("200 {'deleted':2,'complete':true}"));
        assertThat(client.read(ITEM)).contains("views").doesNotContain("title");
        http.expect(404, "GET " + idle);
    }

    @Test
    void clientStreamsCarryPatchesAndSequences() {
        SimStream stream = cluster.stream(0, null);
        Fields fields = new Fields().add("content-type", OPERATIONS).add("gramme-sequence", "a:1");
        for (String target : List.of(KEY, KEY, ITEM, ITEM)) {
            stream.send(new Frame.Request(
                    1, "PATCH", target + "?returnbody=true", fields, json(VIEW).getBytes(UTF_8)));
            assertThat(new String(stream.awaitResponse(1).body(), UTF_8)).isEqualTo(json("{'views':1}"));
        }
        Frame.Response untyped = stream.call("PATCH", KEY, "{}");
        assertThat(untyped.status()).isEqualTo(415);
        assertThat(untyped.fields().get("accept-patch")).contains(OPERATIONS);
    }

    @Test
    void browsersPatchFromTheConsoleAndFromOtherOrigins() {
        new DocumentClient(admin).patch(204, KEY, VIEW);
        String names = "content-type,gramme-sequence";
        Response preflight = http.expect(
                204,
                "OPTIONS " + KEY,
                "Origin",
                "https://shop.example",
                "Access-Control-Request-Method",
                "PATCH",
                "Access-Control-Request-Headers",
                names);
        assertThat(preflight.header("Access-Control-Allow-Methods")).contains("PATCH");
        assertThat(preflight.header("Access-Control-Allow-Headers")).isEqualTo(names);
    }

    /** Creates an access token and returns its {@code Authorization} header. */
    private String[] token(String name, String members) {
        if (root.isEmpty() && !name.equals("root")) {
            root = token("root", "'allow':'admin'")[1];
        }
        String line = json("POST /v1/admin/tokens {'name':'" + name + "'," + members + "}");
        JsonNode created = admin.expect(201, line, "Authorization", root).json();
        return new String[] {"Authorization", "Bearer " + created.path("token").asText()};
    }

    @Test
    void aPatchNeedsTheWritePermissionAndItsResultTheReadPermission() {
        String[] reader = token("reader", "'allow':'read'");
        String[] writer = token("writer", "'allow':'write','buckets':['posts']");
        String[] foreign = token("foreign", "'allow':['read','write'],'buckets':['42']");
        String[] both = token("both", "'allow':['read','write']");

        for (String target : List.of(KEY, ITEM)) {
            client.refused(401, "unauthorized", target, VIEW);
            client.refused(403, "forbidden", target, VIEW, reader);
            client.refused(403, "forbidden", target, VIEW, foreign);
            client.refused(403, "forbidden", target + "?returnbody=true", VIEW, writer);
            client.refused(403, "forbidden", target, VIEW, writer[0], writer[1], "Prefer", "return=representation");
            client.patch(204, target, VIEW, writer);
            assertThat(client.patch(200, target + "?returnbody=true", VIEW, both)
                            .text())
                    .isEqualTo(json("{'views':2}"));
        }
        List<String> batch = List.of("{'op':'patch','bucket':'posts','key':'42','patch':" + VIEW + "}");
        assertThat(http.batch("", batch, reader).at("/0/status").asInt()).isEqualTo(403);
        assertThat(http.batch("", batch, writer).at("/0/status").asInt()).isEqualTo(204);
    }

    @Test
    void theBytesOfAPatchCountTowardsARateLimit() {
        String[] narrow = token("narrow", "'allow':'write','bytes':'64KiB/s'");
        client.patch(204, KEY, "{'merge':{'text':'" + "v".repeat(600_000) + "'}}", narrow);
        client.refused(429, "rate-limited", KEY, VIEW, narrow);
    }

    @Test
    void diagnosticsCountPatchesAsWritesAndTheAuditHasOnlyTheSetting() {
        List.of(1, 2).forEach(node -> cluster.nodes().lag(node, Duration.ofMillis(60)));
        client.patch(204, KEY, VIEW);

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
