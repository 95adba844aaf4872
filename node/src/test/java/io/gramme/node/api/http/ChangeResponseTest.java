package io.gramme.node.api.http;

import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.MemoryPool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A running change feed: slow and disconnected consumers, tokens, draining and metrics. */
@Tag("full")
class ChangeResponseTest {
    private static final String FEED = "/v1/changes/shop";
    private static final String PAGE_ORIGIN = "https://app.example.org";
    private static final byte[] EMPTY_BODY = {};
    private static final int MEBIBYTE = 1 << 20;

    private final SimHttpCluster cluster =
            SimHttpCluster.start(1, Map.of("limits.feeds", "4", "listen.allowedOrigins", PAGE_ORIGIN));
    private Map<String, String> rootHeaders = Map.of();

    private void put(String key, int bytes) {
        Response stored = cluster.data(0).request("PUT", "/v1/kv/shop/" + key, rootHeaders, new byte[bytes]);
        assertThat(stored.status()).as(stored.text()).isEqualTo(204);
        cluster.run(Duration.ofMillis(100));
    }

    /** Stores values whose events have 1 MiB each in base64. */
    private void putMebibytes(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            put(prefix + i, MEBIBYTE / 4 * 3);
        }
    }

    private Map<String, String> createToken(String name, String fields) {
        byte[] body = ("{\"name\":\"" + name + "\"," + fields + "}").getBytes(UTF_8);
        Response created = cluster.admin(0).request("POST", "/v1/admin/tokens", rootHeaders, body);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        return Map.of("Authorization", "Bearer " + created.json().path("token").asText());
    }

    private void requireTokens() {
        rootHeaders = createToken("root", "\"allow\":[\"admin\",\"write\"]");
    }

    private SimFeed follow(String query, Map<String, String> headers) {
        return new SimFeed(cluster, cluster.data(0), FEED + query, headers);
    }

    private Response once(Map<String, String> headers) {
        return cluster.data(0).request("GET", FEED + "?follow=false", headers, EMPTY_BODY);
    }

    private String metrics() {
        return cluster.admin(0)
                .request("GET", "/metrics", rootHeaders, EMPTY_BODY)
                .text();
    }

    /** Acts on a connection from the node's event loop, as the network does. */
    private void onLoop(Runnable action) {
        cluster.node(0).control().execute(action);
        cluster.run(Duration.ofMillis(10));
    }

    private static void assertError(JsonNode line, int status, String type) {
        assertThat(line.path("type").asText()).isEqualTo("error");
        assertThat(line.path("problem").path("status").asInt()).isEqualTo(status);
        assertThat(line.path("problem").path("type").asText()).endsWith("/" + type);
    }

    @Test
    void pausesWithEightMebibytesUnsentAndResumesWithoutLoss() {
        SimFeed feed = follow("", Map.of());
        feed.request().stall();

        putMebibytes("k", 10);
        int writes = feed.request().writeCount();
        cluster.run(Duration.ofSeconds(20));

        assertThat(cluster.nodes().memory(0).usedBytes(MemoryPool.READS)).isBetween(8L * MEBIBYTE, 9L * MEBIBYTE);
        assertThat(feed.request().writeCount())
                .as("a heartbeat would keep the idle timeout from closing the connection")
                .isEqualTo(writes);
        onLoop(feed.request()::resumeReading);
        cluster.await("the rest arrives", () -> feed.ofType("value").size(), count -> count == 10);
    }

    @Test
    void metadataCountsTowardsTheSizeOfAPage() {
        String cursor = SimFeed.lastCursor(once(Map.of()));
        String put = "{'op':'put','bucket':'shop','key':'k%d','text':'','metadata':{'m':'" + "x".repeat(8_000) + "'}}";
        for (int sibling = 0; sibling < 20; sibling++) {
            new SimHttpClient(cluster.data(0))
                    .batch("", IntStream.range(0, 64).mapToObj(put::formatted).toList());
        }

        SimFeed feed = follow("?cursor=" + cursor, Map.of());
        cluster.await(
                "all keys arrive",
                () -> Set.copyOf(SimFeed.keys(feed.response())).size(),
                count -> count == 64);

        assertThat(Stream.of(feed.response().text().split("\"type\":\"cursor\"", -1))
                        .map(String::length))
                .allMatch(pageBytes -> pageBytes < 9 * MEBIBYTE);
    }

    @Test
    void slowConsumersShareALimitWithoutStoppingOthers() {
        MemoryBudget memory = cluster.nodes().memory(0);
        long othersBytes = memory.limitBytes(MemoryPool.READS) / 2 - (16 << 20);
        memory.hold(MemoryPool.READS).add(othersBytes);
        List<SimFeed> slow = List.of(follow("", Map.of()), follow("", Map.of()), follow("", Map.of()));
        slow.forEach(feed -> feed.request().stall());
        SimFeed fast = follow("", Map.of());

        putMebibytes("k", 8);

        assertThat(fast.ofType("value")).hasSize(8);
        // The 16 MiB also hold the pages that are being built, so some feeds stop early.
        assertThat(memory.usedBytes(MemoryPool.READS) - othersBytes).isBetween(3L * MEBIBYTE, 16L * MEBIBYTE);
        slow.subList(1, 3).forEach(feed -> onLoop(feed.request()::close));
        onLoop(slow.get(0).request()::resumeReading);
        slow.get(0).awaitKey("k7");
    }

    @Test
    void aFailedWriteClosesTheConnectionBeforeAnotherCursorIsSent() {
        SimFeed feed = follow("", Map.of());
        feed.request().stall();
        put("lost", 1);
        int writes = feed.request().writeCount();

        onLoop(feed.request()::failWrites);
        put("next", 1);

        assertThat(feed.request().isClosed()).isTrue();
        assertThat(feed.request().writeCount()).isEqualTo(writes);
    }

    @Test
    void aFeedReleasesItsSlotWhenItEndsOrItsConsumerDisconnects() {
        List<SimFeed> feeds = List.of(follow("", Map.of()), follow("", Map.of()), follow("", Map.of()));
        assertThat(once(Map.of()).status()).isEqualTo(200);
        assertThat(follow("", Map.of()).response().status()).isEqualTo(200);
        assertProblem(once(Map.of()), 503, "overloaded", "none");

        onLoop(feeds.get(0).request()::close);

        assertThat(once(Map.of()).status()).isEqualTo(200);
    }

    @Test
    void aDrainEndsFeedsWithAnErrorLineAndRejectsNewOnes() {
        SimFeed feed = follow("", Map.of());
        SimFeed events = follow("", Map.of("Accept", "text/event-stream"));

        cluster.admin(0).send("POST", "/v1/admin/drain", "");

        assertError(feed.awaitEnd(), 503, "draining");
        cluster.runUntil("the event stream ends", events.request()::isDone);
        assertThat(events.response().text()).containsPattern("\n\nevent: error\ndata: \\{.*/draining.*}\n\n$");
        assertProblem(once(Map.of()), 503, "draining", "none");
        cluster.admin(0).send("POST", "/v1/admin/undrain", "");
        assertThat(once(Map.of()).status()).isEqualTo(200);
    }

    @Test
    void aStoppingNodeEndsItsFeeds() {
        SimFeed feed = follow("?heartbeat=60s", Map.of());

        cluster.node(0).drain();
        cluster.run(Duration.ofSeconds(1));

        assertThat(feed.request().isDone()).isTrue();
        assertError(feed.awaitEnd(), 503, "draining");
    }

    @Test
    void needsTheReadPermissionForItsBucket() {
        requireTokens();

        assertProblem(once(Map.of()), 401, "unauthorized", "none");
        assertProblem(once(createToken("writer", "\"allow\":\"write\"")), 403, "forbidden", "none");
        assertProblem(once(createToken("other", "\"allow\":\"read\",\"buckets\":[\"sho\"]")), 403, "forbidden", "none");
        assertThat(once(createToken("own", "\"allow\":\"read\",\"buckets\":[\"shop\"]"))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void noEventFollowsTheRevocationOfTheToken() {
        requireTokens();
        SimFeed feed = follow("", createToken("reader", "\"allow\":\"read\""));

        cluster.admin(0).request("DELETE", "/v1/admin/tokens/reader", rootHeaders, EMPTY_BODY);
        put("secret", 1);

        assertError(feed.awaitEnd(), 401, "unauthorized");
        assertThat(feed.ofType("value")).isEmpty();
    }

    @Test
    void anIdleFeedWithoutATokenEndsWhenTheFirstTokenIsCreated() {
        SimFeed feed = follow("?heartbeat=60s", Map.of());
        cluster.run(Duration.ofSeconds(3));

        requireTokens();
        cluster.run(Duration.ofSeconds(1));

        assertThat(feed.request().isDone()).isTrue();
        assertError(feed.awaitEnd(), 401, "unauthorized");
        assertThat(metrics()).containsPattern("\ngramme_feeds_open 0(\\.0)?\n");
    }

    @Test
    void slowsDownToTheByteRateOfItsTokenAndKeepsSendingHeartbeats() {
        requireTokens();
        SimFeed feed = follow("?heartbeat=2s", createToken("narrow", "\"allow\":\"read\",\"bytes\":\"64KiB/s\""));

        putMebibytes("large", 1);
        int cursorsBefore = feed.ofType("cursor").size();
        put("next", 1);
        cluster.run(Duration.ofSeconds(14));

        assertThat(SimFeed.keys(feed.response())).containsExactly("large0");
        List<JsonNode> cursors = feed.ofType("cursor");
        assertThat(cursors.subList(cursorsBefore, cursors.size()))
                .hasSizeBetween(7, 8)
                .allMatch(line ->
                        line.get("cursor").equals(cursors.get(cursorsBefore - 1).get("cursor")));
        assertThat(cursors.get(cursors.size() - 1).path("behindMillis").asLong())
                .isGreaterThan(12_000);
        cluster.run(Duration.ofSeconds(3));
        assertThat(SimFeed.keys(feed.response())).containsExactly("large0", "next");
    }

    @Test
    void feedDurationDoesNotCountAsLatencyOrAsASlowRequest() {
        SimFeed feed = follow("", Map.of());
        cluster.run(Duration.ofSeconds(30));
        cluster.admin(0).send("POST", "/v1/admin/drain", "");
        feed.awaitEnd();

        assertThat(metrics())
                .contains("gramme_http_requests_total{route=\"/v1/changes\",method=\"GET\",code=\"200\"} 1\n")
                .containsPattern("gramme_http_request_duration_seconds_sum\\{route=\"/v1/changes\",.*} 0");
        assertThat(cluster.admin(0).get("/v1/admin/slow").json().get("requests"))
                .isEmpty();
        assertThat(cluster.admin(0).get("/v1/admin/objectives").text()).doesNotContain("shop");
    }

    @Test
    void aWebPageOfAnAllowedOriginCanFollowAndResume() {
        Map<String, String> preflight = Map.of(
                "Origin", PAGE_ORIGIN,
                "Access-Control-Request-Method", "GET",
                "Access-Control-Request-Headers", "last-event-id");

        assertThat(cluster.data(0)
                        .request("OPTIONS", FEED, preflight, EMPTY_BODY)
                        .headers())
                .containsEntry("access-control-allow-headers", "last-event-id");
        assertThat(follow("", Map.of("Origin", PAGE_ORIGIN)).response().headers())
                .containsEntry("access-control-allow-origin", PAGE_ORIGIN);
    }
}
