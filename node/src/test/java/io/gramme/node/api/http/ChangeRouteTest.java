package io.gramme.node.api.http;

import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.store.causality.Base64Url;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The parameters, cursors and formats of {@code GET /v1/changes/{bucket}}. */
@Tag("full")
class ChangeRouteTest {
    private static final String POLL = "/v1/changes/shop?follow=false";
    private static final byte[] EMPTY_BODY = {};

    private final SimHttpCluster cluster = SimHttpCluster.start(3, Map.of("repair.ledgerKeep", "2m"));
    private final SimHttpCluster.Port port = cluster.data(0);

    private void put(String target, String type, byte[] value) {
        Response stored = port.request("PUT", target, Map.of("Content-Type", type), value);
        assertThat(stored.status()).as(stored.text()).isEqualTo(204);
    }

    private void put(String key) {
        put("/v1/kv/shop/" + key + "?w=3", "text/plain", "v".getBytes(UTF_8));
    }

    private Response get(String target, Map<String, String> headers) {
        return port.request("GET", target, headers, EMPTY_BODY);
    }

    @Test
    void eventsHaveTheSameFieldsAsListEntriesWithValues() {
        put("/v1/kv/shop/json", "application/json", "{\r\n  \"price\": 1.50, \"mark\": \"😀\"\n}".getBytes(UTF_8));
        put("/v1/kv/shop/%FF%0A", "application/octet-stream", new byte[] {-1, '\n'});
        put("/v1/items/shop/a%2Fb/%FE?ttl=1h", "text/plain", "two\nlines".getBytes(UTF_8));
        put("siblings");
        put("siblings");

        Response copy = port.get(POLL + "&from=start");

        List<JsonNode> events = SimFeed.ofType(copy, "value");
        events.forEach(event -> ((ObjectNode) event).remove("type"));
        JsonNode listed = port.get("/v1/kv/shop?values=true&items=true").json().path("keys");
        assertThat(listed).hasSize(4);
        assertThat(events).hasSameElementsAs(listed);
        assertThat(copy.text()).contains("\"price\": 1.50");
    }

    @Test
    void anInitialCopyStartsWithACursorAndEndsWithSynced() {
        put("a");

        List<JsonNode> lines = SimFeed.lines(port.get(POLL + "&from=START"));

        assertThat(lines.get(0).toString()).contains("\"type\":\"cursor\"", "\"caughtUp\":false,\"copying\":true");
        int syncedIndex = lines.stream().map(JsonNode::toString).toList().indexOf("{\"type\":\"synced\"}");
        assertThat(lines.subList(0, syncedIndex))
                .allMatch(line -> line.path("copying").asBoolean(true));
        assertThat(lines.get(syncedIndex + 1).path("copying").asBoolean(true)).isFalse();
        assertThat(lines.get(lines.size() - 1).toString())
                .matches("\\{\"type\":\"cursor\",\"cursor\":\"[\\w-]+\",\"behindMillis\":\\d+,"
                        + "\"slowestBehindMillis\":-?\\d+,\"elapsedMillis\":\\d+,"
                        + "\"caughtUp\":true,\"copying\":false,\"silent\":\\[]}");
    }

    @Test
    void followsPutsAndDeletesFromNowWithOneWritePerPage() {
        put("before");
        SimFeed feed = new SimFeed(cluster, "/v1/changes/shop");

        put("/v1/items/shop/cart/1", "text/plain", "v".getBytes(UTF_8));
        feed.awaitKey("cart");
        port.send("DELETE", "/v1/items/shop/cart/1?force=true", "");
        cluster.await("the delete arrives", () -> feed.ofType("deleted"), events -> !events.isEmpty());

        assertThat(SimFeed.keys(feed.response())).containsExactly("cart");
        assertThat(feed.ofType("deleted").get(0))
                .hasToString("{\"type\":\"deleted\",\"key\":\"cart\",\"sort\":\"1\",\"reason\":\"deleted\"}");
        assertThat(feed.ofType("cursor")).hasSize(feed.request().writeCount());
        assertThat(feed.request().isDone()).isFalse();
        assertThat(feed.response().headers())
                .containsEntry("content-type", "application/x-ndjson")
                .containsEntry("cache-control", "no-store, no-transform")
                .containsEntry("x-accel-buffering", "no");
    }

    @Test
    void anIdleFeedSendsACursorEveryHeartbeatAndListsUnresponsiveMembers() {
        SimFeed withDefaults = new SimFeed(cluster, "/v1/changes/shop");
        SimFeed everySecond = new SimFeed(cluster, "/v1/changes/shop?heartbeat=1s");

        cluster.run(Duration.ofSeconds(20));

        assertThat(withDefaults.ofType("cursor")).hasSizeBetween(4, 6);
        assertThat(everySecond.ofType("cursor")).hasSizeBetween(19, 22);
        assertThat(everySecond.ofType("cursor").stream()
                        .map(line -> line.path("elapsedMillis").asLong())
                        .toList())
                .isSorted()
                .anyMatch(millis -> millis >= 19_000)
                .allMatch(millis -> millis <= 20_000);
        cluster.nodes().kill(2);
        cluster.await(
                "n3 is silent", () -> everySecond.response().text(), text -> text.contains("\"silent\":[\"n3\"]"));
    }

    @Test
    void resumesAtAnotherNodeAndOnTheAdminPort() {
        put("old");
        String cursor = SimFeed.lastCursor(port.get(POLL));
        put("new");

        for (SimHttpCluster.Port other : List.of(cluster.data(1), cluster.admin(2))) {
            assertThat(SimFeed.keys(other.get(POLL + "&cursor=" + cursor))).containsExactly("new");
        }
    }

    @Test
    void partsDivideTheKeysOfAPrefix() {
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "a+" + i).toList();
        keys.forEach(this::put);
        put("b");

        List<String> delivered = new ArrayList<>();
        for (String part : List.of("1/3", "2%2F3", "3/3")) {
            List<String> partKeys = SimFeed.keys(port.get(POLL + "&from=start&prefix=a%2B&part=" + part));
            assertThat(partKeys).isNotEmpty();
            delivered.addAll(partKeys);
        }

        assertThat(delivered).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void serverSentEventsAreNamedAfterTheirTypeAndOnlyCursorsHaveAnId() {
        put("/v1/kv/shop/%0A%0Aid:%20x", "application/json", "{\n\n\"a\":\r1}".getBytes(UTF_8));

        Response copy = get(POLL + "&from=start", Map.of("Accept", "Text/Event-Stream, */*"));

        assertThat(copy.header("Content-Type")).isEqualTo("text/event-stream");
        assertThat(copy.text()).endsWith("\n\n").contains("event: value", "event: synced");
        assertThat(copy.text().split("\n\n"))
                .allMatch(event -> event.matches("event: (value|synced)\ndata: \\{\"type\":\"\\1\".*}")
                        || event.matches(
                                "id: (.+)\nevent: cursor\ndata: \\{\"type\":\"cursor\",\"cursor\":\"\\1\".*}"));
        for (String accept : List.of("*/*", "text/*", "application/json", "text/event-stream;q=0")) {
            assertThat(get(POLL, Map.of("Accept", accept)).header("Content-Type"))
                    .as(accept)
                    .isEqualTo("application/x-ndjson");
        }
    }

    @Test
    void lastEventIdOverridesFromAndCursor() {
        String first = SimFeed.lastCursor(port.get(POLL));
        put("old");
        Map<String, String> resumeHeaders = Map.of("Last-Event-ID", SimFeed.lastCursor(port.get(POLL)));
        put("new");

        assertThat(SimFeed.keys(get(POLL + "&from=start", resumeHeaders))).containsExactly("new");
        assertThat(SimFeed.keys(get(POLL + "&cursor=" + first, resumeHeaders))).containsExactly("new");
        assertThat(SimFeed.keys(get(POLL + "&from=start", Map.of("Last-Event-ID", ""))))
                .containsOnly("old", "new");
        assertThat(get(POLL, Map.of("Last-Event-ID", "17")).text()).contains("Last-Event-ID was not issued");
    }

    @Test
    void aCursorIsValidOnlyUnchangedAndForItsSelection() {
        String selection = "shop?prefix=a&part=1/2";
        String cursor = SimFeed.lastCursor(port.get("/v1/changes/" + selection + "&follow=false"));

        for (String other : List.of(
                "shoe?prefix=a&part=1/2",
                "sho?prefix=pa&part=1/2",
                "shop?part=1/2",
                "shop?prefix=a&part=2/2",
                "shop?prefix=a&part=1/3")) {
            assertProblem(port.get("/v1/changes/" + other + "&cursor=" + cursor), 400, "invalid-parameter", "none");
        }
        for (int index = 0; index < Base64Url.decode(cursor).length; index++) {
            byte[] changed = Base64Url.decode(cursor);
            changed[index] ^= 1;
            boolean inClusterId = index >= 1 && index <= 4;
            assertProblem(
                    port.get("/v1/changes/" + selection + "&cursor=" + Base64Url.encode(changed)),
                    inClusterId ? 410 : 400,
                    inClusterId ? "cursor-too-old" : "invalid-parameter",
                    "none");
        }
        for (int length = 0; length < cursor.length(); length++) {
            Response truncated = port.get("/v1/changes/" + selection + "&cursor=" + cursor.substring(0, length));
            assertProblem(truncated, 400, "invalid-parameter", "none");
        }
    }

    @Test
    void theCursorsOfListsAndFeedsAreNotInterchangeable() {
        put("a");
        put("b");
        String listCursor =
                port.get("/v1/kv/shop?limit=1").json().path("cursor").asText();

        assertProblem(port.get(POLL + "&cursor=" + listCursor), 400, "invalid-parameter", "none");
        assertProblem(
                port.get("/v1/kv/shop?cursor=" + SimFeed.lastCursor(port.get(POLL))), 400, "invalid-parameter", "none");
    }

    @Test
    void rejectsACursorThatIsOlderThanTheLedger() {
        String cursor = SimFeed.lastCursor(port.get(POLL));

        cluster.run(Duration.ofSeconds(150));

        assertProblem(port.get(POLL + "&cursor=" + cursor), 410, "cursor-too-old", "none");
    }

    @Test
    void explainsInvalidRequests() {
        Map.of(
                        "shop?from=yesterday", "from=yesterday is neither now nor start",
                        "shop?from=now&cursor=A", "from and cursor cannot be combined",
                        "shop?cursor=", "cursor is empty",
                        "shop?heartbeat=5", "heartbeat=5 is not a duration from 1s to 1m",
                        "shop?heartbeat=61s", "heartbeat=61s is not a duration",
                        "shop?follow=never", "follow=never is neither true nor false",
                        "shop?since=0", "unknown parameter since",
                        "shop?part=1/9999", "more parts than the cluster has partitions",
                        "shop/17", "select keys with prefix=",
                        "", "the bucket is empty")
                .forEach(this::assertInvalid);
        for (String part : List.of("", "2", "0/8", "9/8", "1/0", "-1/8", "1/99999999999")) {
            assertInvalid("shop?part=" + part, "part=" + part + " is not a part such as 2/8");
        }
        assertProblem(port.get(POLL + "&prefix=" + "p".repeat(1_025)), 414, "key-too-long", "none");
        assertThat(port.send("POST", POLL, "").header("Allow")).isEqualTo("GET");
        assertThat(cluster.stream(0, null).call("GET", POLL, "").status()).isEqualTo(406);
    }

    private void assertInvalid(String target, String detail) {
        Response rejected = port.get("/v1/changes/" + target);
        assertProblem(rejected, 400, "invalid-parameter", "none");
        assertThat(rejected.json().path("detail").asText()).contains(detail);
    }
}
