package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Bucket lists from the name index. */
class ListByNameTest {
    private static final Map<String, String> ACCEPT_LINES = Map.of("Accept", "application/x-ndjson");

    private static String nameOf(JsonNode entry) {
        return entry.path("key").asText()
                + (entry.has("sort") ? "/" + entry.path("sort").asText() : "");
    }

    private static List<JsonNode> lines(Response response) {
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.text()
                .lines()
                .map(line -> new Response(200, Map.of(), line.getBytes(UTF_8)).json())
                .toList();
    }

    @Test
    void theCostOfASmallBucketDoesNotDependOnOtherBuckets() {
        CollectionFixture fixture = new CollectionFixture(SimHttpCluster.start(2, Map.of("replication.n", "2")));
        fixture.storeKeys(List.of(Key.of("mid", "a"), Key.of("mid", "b"), Key.of("mid", "c")), value(1, "v"), 0, 1);
        List<Integer> baseline = scanReplySizes(fixture);

        // In one partition, and on both sides of the bucket, so that a scan without a seek would need more rounds.
        Ring ring = fixture.cluster.node(0).views(0).current().ring();
        for (String bucket : List.of("low", "top")) {
            List<Key> others = IntStream.iterate(0, number -> number + 1)
                    .mapToObj(number -> Key.of(bucket, "k" + number))
                    .filter(key -> ring.partition(key) == 0)
                    .limit(2_500)
                    .toList();
            fixture.storeKeys(others, value(1, "v"), 0, 1);
        }

        assertThat(scanReplySizes(fixture)).isEqualTo(baseline).hasSize(16);
    }

    /** The sizes of the other owner's responses. */
    private static List<Integer> scanReplySizes(CollectionFixture fixture) {
        fixture.clearMessages();
        assertThat(assertOk(fixture.cluster.data(0).get("/v1/kv/mid")).findValuesAsText("key"))
                .containsExactlyInAnyOrder("a", "b", "c");
        return fixture.sent(ScanReply.class).stream()
                .map(page -> page.body().length)
                .sorted()
                .toList();
    }

    @Test
    void pagesOfAnySizeAndJsonLinesListEachKeyAndItemOnceAcrossShards() {
        CollectionFixture fixture = new CollectionFixture(SimHttpCluster.start(4, Map.of("node.shards", "2")));
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            String name = i % 2 == 0 ? "k" + i : "k" + i % 8 + "/" + i;
            String target = (i % 2 == 0 ? "/v1/kv/chat/" : "/v1/items/chat/") + name;
            fixture.put(i % 4, target, name);
            if (i % 5 == 0) {
                fixture.delete(i % 4, target);
            } else {
                expected.add(name);
            }
        }

        List<JsonNode> lines = lines(fixture.cluster
                .data(0)
                .request("GET", "/v1/kv/chat?items=true&values=true", ACCEPT_LINES, new byte[0]));
        List<JsonNode> entries = lines.subList(0, lines.size() - 1);
        List<String> order = entries.stream().map(ListByNameTest::nameOf).toList();
        assertThat(order).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(entries).allMatch(entry -> entry.findPath("text").asText().equals(nameOf(entry)));
        assertThat(lines.get(120).toString()).isEqualTo("{\"end\":true,\"count\":120,\"coverage\":\"full\"}");
        for (int limit : List.of(1, 2, 7, 19, 50, 120, 1_000)) {
            assertThat(followLinks(fixture, "/v1/kv/chat?items=true&limit=" + limit, limit))
                    .as("limit %d", limit)
                    .isEqualTo(order);
        }
    }

    private static List<String> followLinks(CollectionFixture fixture, String firstTarget, int limit) {
        List<String> found = new ArrayList<>();
        String target = firstTarget;
        for (int pages = 0; target != null; pages++) {
            assertThat(pages).isLessThan(200);
            Response response = fixture.cluster.data(pages % 4).get(target);
            JsonNode keys = assertOk(response).path("keys");
            assertThat(keys.size()).isLessThanOrEqualTo(limit);
            keys.forEach(entry -> found.add(nameOf(entry)));
            String link = response.header("Link");
            target = link == null ? null : link.substring(1, link.indexOf('>'));
        }
        return found;
    }

    @Test
    void partitionsWithoutAQuorumMakeTheCoveragePartial() {
        CollectionFixture fixture = new CollectionFixture(SimHttpCluster.start(4));
        SimHttpCluster.Port http = fixture.cluster.data(0);
        List<String> readable = new ArrayList<>();
        for (String key : numbered("k", 40)) {
            fixture.put(0, "/v1/kv/chat/" + key + "?w=3", "v");
            String owners =
                    assertOk(http.get("/v1/locate/chat/" + key)).path("owners").toString();
            if (owners.contains("n1") && owners.contains("n2")) {
                readable.add(key);
            }
        }
        fixture.cluster.nodes().stop(2);
        fixture.cluster.nodes().stop(3);
        fixture.cluster.run(Duration.ofSeconds(30));

        Response page = http.get("/v1/kv/chat?partial=allow");

        assertThat(page.header("Gramme-Coverage")).isEqualTo("partial");
        assertThat(assertOk(page).findValuesAsText("key"))
                .hasSizeBetween(1, 39)
                .containsExactlyInAnyOrderElementsOf(readable);
        assertThat(http.request("GET", "/v1/kv/chat?items=true&partial=allow", ACCEPT_LINES, new byte[0])
                        .header("Gramme-Coverage"))
                .isEqualTo("partial");
        assertThat(http.get("/v1/kv/chat?r=1").header("Gramme-Coverage")).isEqualTo("full");
        assertThat(http.get("/v1/kv/chat?r=3").problemType()).isEqualTo("not-enough-replicas");
    }

    @Test
    void aKeyThatDiffersAndCannotBeReadMakesTheCoveragePartial() {
        CollectionFixture fixture = new CollectionFixture(SimHttpCluster.start(2, Map.of("replication.n", "2")));
        fixture.store(List.of("a", "c"), value(1, "v"), 0, 1);
        fixture.store(List.of("b"), value(1, "v"), 0);
        fixture.intercept((node, message) ->
                message instanceof ReplicaMessage.ReadAbsent ? new ReplicaMessage.ReadUnreadable(false) : message);

        Response page = fixture.cluster.data(0).get("/v1/kv/chat?items=true&partial=allow");

        assertThat(assertOk(page).findValuesAsText("sort")).containsExactly("a", "c");
        assertThat(page.header("Gramme-Coverage")).isEqualTo("partial");
    }
}
