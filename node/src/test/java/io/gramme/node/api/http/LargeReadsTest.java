package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.PATH;
import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.RegionFixture;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads share a node's memory for values. The first of two owners coordinates, and the tests occupy its memory. */
@Tag("full")
class LargeReadsTest {
    private static final int MIB = 1 << 20;
    private static final int VALUE_BYTES = 256 << 10;
    private static final String LARGE = "v".repeat(VALUE_BYTES);
    private static final Map<String, String> SETTINGS =
            Map.of("replication.n", "2", "storage.segment", "64MiB", "limits.maxValue", "8MiB");

    private SimHttpCluster cluster;
    private CollectionFixture collection;
    private SimHttpClient client;
    private MemoryBudget memory;
    private final Map<MemoryBudget, MemoryHold> occupied = new HashMap<>();
    private long occupiedBytes;

    private void start() {
        start(SimHttpCluster.start(2, SETTINGS), 0);
    }

    private void startTwoRegions() {
        Map<String, String> settings = Map.of("replication.n", "1", "storage.segment", "64MiB");
        start(RegionFixture.bootstrap("eu:1,us:1", Duration.ofMillis(200), settings).http, 0);
        client.expect(204, "PUT /v1/kv/b/k?regions=each&timeout=10s " + LARGE);
        cluster.run(Duration.ofSeconds(1));
    }

    private void start(SimHttpCluster started, int coordinator) {
        cluster = started;
        collection = new CollectionFixture(cluster);
        use(coordinator);
    }

    private void use(int coordinator) {
        client = new SimHttpClient(cluster.data(coordinator));
        memory = cluster.nodes().memory(coordinator);
    }

    private void leaveFree(long bytes) {
        occupiedBytes = memory.limitBytes(MemoryPool.READS) - bytes;
        occupied.computeIfAbsent(memory, budget -> budget.hold(MemoryPool.READS))
                .set(occupiedBytes);
    }

    @AfterEach
    void allValuesAreReleased() {
        cluster.run(Duration.ofSeconds(1));
        assertThat(memory.totalBytes()).isEqualTo(occupiedBytes);
    }

    private void storeKeys(List<String> names, String text) {
        collection.storeKeys(names.stream().map(name -> Key.of("b", name)).toList(), value(1, text), 0, 1);
    }

    private SimRequest begin(String target) {
        return cluster.data(0).begin("GET", target, Map.of(), new byte[0]);
    }

    private List<Response> getConcurrently(int count, String target) {
        cluster.nodes().addLatency(1, Duration.ofMillis(5));
        List<SimRequest> requests =
                IntStream.range(0, count).mapToObj(i -> begin(target)).toList();
        cluster.runUntil("all have ended", () -> requests.stream().allMatch(SimRequest::isDone));
        return requests.stream().map(SimRequest::response).toList();
    }

    private List<Integer> statusesOfBatch(List<String> names) {
        List<String> gets = names.stream()
                .map(name -> "{'op':'get','bucket':'b','key':'" + name + "'}")
                .toList();
        return client.batch("?timeout=1m", gets)
                .valueStream()
                .map(result -> result.path("status").asInt())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/b/k", "/v1/strong/b/k"})
    void getsInFlightAreRefusedBeyondTheLimit(String target) {
        start(SimHttpCluster.start(2, SETTINGS).withStrongKeys(), 0);
        assertThat(client.send("PUT " + target + " " + LARGE).status()).isLessThan(300);
        cluster.run(Duration.ofSeconds(1));
        // A bucket must leave room for others.
        leaveFree(4 * VALUE_BYTES);

        assertThat(getConcurrently(5, target)).extracting(Response::status).containsExactly(200, 200, 200, 503, 503);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.admin(0).get("/metrics").text().lines().filter(line -> line.contains("read_memory")))
                .contains("gramme_shed_total{reason=\"read_memory\"} 2", "gramme_read_memory_bytes " + occupiedBytes);
        leaveFree(0);
        client.expectRejected(503, "overloaded", "GET " + target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/items/chat/room7/a", "/v1/strong/chat/room7"})
    void aNodeWithoutACopyRefusesTheValueOfAnOwner(String target) {
        start(SimHttpCluster.start(3, SETTINGS).withStrongKeys(), 0);
        assertThat(client.send("PUT " + target + " " + LARGE).status()).isLessThan(300);

        for (int node = 0; node < 3; node++) {
            use(node);
            leaveFree(0);
            client.expectRejected(503, "overloaded", "GET " + target);
            leaveFree(memory.limitBytes(MemoryPool.READS));
            client.expect(200, "GET " + target);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/json", "application/x-ndjson"})
    void anUnreadResponseOccupiesTheMemoryUntilItIsReadOrDropped(String type) {
        start();
        storeKeys(numbered("k", 10), "v".repeat(30_000));
        storeKeys(List.of("large"), LARGE);
        leaveFree(VALUE_BYTES);

        for (Consumer<SimRequest> end : List.<Consumer<SimRequest>>of(SimRequest::resumeReading, SimRequest::close)) {
            SimRequest slow =
                    cluster.data(0).begin("GET", "/v1/kv/b?values=true&prefix=k", Map.of("Accept", type), new byte[0]);
            slow.stall();
            cluster.run(Duration.ofSeconds(1));
            client.expectRejected(503, "overloaded", "GET /v1/kv/b/large");
            client.expect(200, "GET /v1/kv/b/k100000");

            end.accept(slow);

            client.expect(200, "GET /v1/kv/b/large");
            cluster.run(Duration.ofSeconds(1));
        }
    }

    @Test
    void aReadCountsWhileItWaitsForOtherRegions() {
        startTwoRegions();
        leaveFree(VALUE_BYTES);

        SimRequest waiting = begin("/v1/kv/b/k?regions=each");
        cluster.run(Duration.ofMillis(100));

        client.expectRejected(503, "overloaded", "GET /v1/kv/b/k?regions=each");
        cluster.runUntil("the first read has ended", waiting::isDone);
        assertThat(waiting.response().status()).isEqualTo(200);
    }

    @Test
    void aFullNodeAcceptsAWriteThatReadsOtherRegions() {
        startTwoRegions();
        leaveFree(0);

        client.expect(204, "DELETE /v1/kv/b/k?force&regions=each");
    }

    @Test
    void readsThatHaveRespondedDoNotFillTheMemoryWhileAnOwnerIsSlow() {
        start();
        storeKeys(List.of("k"), LARGE);
        leaveFree(3 * VALUE_BYTES);
        cluster.nodes().addLatency(1, Duration.ofMillis(400));

        for (int i = 0; i < 10; i++) {
            client.expect(200, "GET /v1/kv/b/k?r=1");
            cluster.run(Duration.ofMillis(20));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "other"})
    void smallReadsStopWaitingForASlowOwnerOnlyIfTheirOwnBucketFillsThePool(String filler) {
        start();
        storeKeys(List.of("k"), "v".repeat(60_000));
        cluster.nodes().addLatency(1, Duration.ofMillis(400));
        BucketShare share = BucketShare.of(filler.getBytes(StandardCharsets.UTF_8), 0);
        List<MemoryHold> others = new ArrayList<>();
        while (!memory.isTight(MemoryPool.SMALL)) {
            others.add(memory.hold(MemoryPool.SMALL).within(share));
            others.get(others.size() - 1).add(60_000);
        }
        long othersBytes = memory.usedBytes(MemoryPool.SMALL);

        client.expect(200, "GET /v1/kv/b/k?r=1");
        cluster.run(Duration.ofMillis(20));

        assertThat(memory.usedBytes(MemoryPool.SMALL) == othersBytes).isEqualTo(filler.equals("b"));
        others.forEach(MemoryHold::release);
    }

    @Test
    void concurrentRangesGetShorterPagesOrAreRefused() {
        start();
        List<String> items = numbered("s", 12);
        collection.store(items, value(1, LARGE), 0, 1);
        leaveFree(2 * MIB);

        List<Response> responses = getConcurrently(6, PATH);

        assertThat(responses).extracting(Response::status).containsExactly(200, 200, 503, 503, 503, 503);
        JsonNode first = responses.get(0).json();
        assertThat(first.findValuesAsText("sort"))
                .isEqualTo(items.subList(0, first.path("items").size()));
        assertThat(responses.subList(0, 2)).anyMatch(response -> response.json().has("next"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullNodeServesSmallItemsInShortPages(boolean reverse) {
        start();
        List<String> items = numbered("s", 100);
        collection.store(items, value(1, "v".repeat(2_000)), 0, 1);
        List<String> expected = collection.sortKeys(0, "reverse=" + reverse);
        leaveFree(0);

        List<JsonNode> pages = collection.pages(0, "reverse=" + reverse);

        assertThat(pages).extracting(page -> page.path("items").size()).containsExactly(31, 31, 31, 7);
        assertThat(CollectionFixture.sortKeys(pages)).isEqualTo(expected);
    }

    @Test
    void aListEndsBeforeARefusedValueAndNeverOmitsIt() {
        start();
        List<String> names = new ArrayList<>(numbered("small", 20));
        storeKeys(names, "v");
        storeKeys(List.of("large"), LARGE);
        names.add("large");
        leaveFree(0);

        JsonNode first = client.expect(200, "GET /v1/kv/b?values=true").json();
        String remainder =
                "GET /v1/kv/b?values=true&cursor=" + first.path("cursor").asText();
        client.expectRejected(503, "overloaded", remainder);
        assertThat(client.expect(200, "GET /v1/kv/b").json().path("keys")).hasSize(21);
        leaveFree(1);

        List<String> listed = new ArrayList<>(first.findValuesAsText("key"));
        listed.addAll(client.expect(200, remainder).json().findValuesAsText("key"));
        assertThat(listed).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void aListByHashFailsInsteadOfOmittingARefusedValue() {
        start(SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(3), 2, SETTINGS), 0);
        storeKeys(numbered("small", 100), "v".repeat(2_000));
        storeKeys(List.of("large"), LARGE);
        leaveFree(0);

        client.expectRejected(503, "overloaded", "GET /v1/kv/b?values=true&limit=1000&prefix=l");
        JsonNode page = client.expect(200, "GET /v1/kv/b?values=true&prefix=s&timeout=1m")
                .json();

        assertThat(page.path("keys").size()).isLessThan(100);
        assertThat(page.has("cursor")).isTrue();
    }

    @Test
    void aRequestOnAnOtherwiseIdleNodeMayExceedTheLimit() {
        start();
        List<String> names = numbered("k", 20);
        collection.store(names, value(1, LARGE), 0);
        storeKeys(names, LARGE);
        leaveFree(1);

        assertThat(collection.page(0, "timeout=1m").path("items")).hasSize(20);
        cluster.run(Duration.ofSeconds(1));
        assertThat(assertOk(client.send("GET /v1/kv/b?values=true&timeout=1m")).path("keys"))
                .hasSize(20);
        cluster.run(Duration.ofSeconds(1));
        assertThat(statusesOfBatch(names)).containsOnly(200);
    }

    @Test
    void aFullNodeRefusesTheLargeGetsOfABatchButNotASmallBatch() {
        start();
        storeKeys(List.of("large"), LARGE);
        storeKeys(numbered("k", 100), "v".repeat(32 << 10));
        leaveFree(0);

        assertThat(statusesOfBatch(numbered("k", 32))).containsOnly(200);
        assertThat(statusesOfBatch(numbered("k", 100))).startsWith(200).endsWith(503);
        collection.clearMessages();
        assertThat(statusesOfBatch(List.of("large", "k100000"))).containsExactly(503, 503);
        assertThat(collection.sent(ReplicaRead.class)).isEmpty();
    }

    @Test
    void theResultsOfABatchCountUntilItsResponse() {
        start();
        storeKeys(List.of("a"), LARGE);
        cluster.nodes().addLatency(1, Duration.ofMillis(100));
        String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"%s\",\"r\":%d}";
        String body = "[" + get.formatted("a", 1) + "," + get.formatted("a", 1) + "," + get.formatted("z", 2) + "]";

        cluster.data(0).begin("POST", "/v1/batch", Map.of(), body.getBytes(UTF_8));
        cluster.run(Duration.ofMillis(50));

        assertThat(memory.usedBytes(MemoryPool.READS))
                .as("two reads, and two results in Base64")
                .isEqualTo(2L * VALUE_BYTES + 2L * (VALUE_BYTES / 3 * 4));
    }

    @Test
    void aBatchDropsTheLargeValuesThatArriveAfterTheMemoryHasFilled() {
        start();
        List<String> names = numbered("k", 7);
        storeKeys(names, LARGE);
        collection.onNextSend(ReadDigest.class, () -> leaveFree(0));

        assertThat(statusesOfBatch(names)).containsExactly(200, 200, 200, 200, 200, 503, 503);
    }

    @Test
    void aBatchDropsTheLargeValuesThatArriveBeyond32MiB() {
        start();
        List<String> names = numbered("k", 7);
        names.forEach(name -> storeKeys(List.of(name), "v".repeat(7 * MIB)));

        assertThat(statusesOfBatch(names)).containsExactly(200, 200, 200, 200, 200, 413, 413);
    }

    @Test
    void aFindEndsItsPageBeforeARefusedValue() {
        start();
        client.expect(201, "PUT /v1/indexes/b/n {\"fields\":[\"/n\"]}");
        client.expect(204, "PUT /v1/kv/b/small {\"n\":1}");
        client.expect(204, "PUT /v1/kv/b/large {\"n\":2}" + " ".repeat(VALUE_BYTES));
        client.expect(204, "PUT /v1/kv/b/last {\"n\":3}");
        cluster.await("the index is ready", () -> client.send("GET /v1/find/b/n"), page -> page.status() == 200);
        cluster.run(Duration.ofSeconds(1));
        leaveFree(0);

        JsonNode first = client.expect(200, "GET /v1/find/b/n").json();

        assertThat(first.findValuesAsText("key")).containsExactly("small");
        String remainder = "GET /v1/find/b/n?cursor=" + first.path("next").asText();
        client.expectRejected(503, "overloaded", remainder);
        leaveFree(1);
        assertThat(client.expect(200, remainder).json().findValuesAsText("key")).containsExactly("large", "last");
    }

    @Test
    void thePageOfAFindCountsUntilItsResponse() {
        start();
        client.expect(201, "PUT /v1/indexes/b/n {\"fields\":[\"/n\"]}");
        for (int n = 0; n < 21; n++) {
            client.expect(204, "PUT /v1/kv/b/k" + n + " {\"n\":" + n + "}" + " ".repeat(40_000));
        }
        cluster.await("the index is ready", () -> client.send("GET /v1/find/b/n"), page -> page.status() == 200);
        List<Long> heldAtEachMessage = new ArrayList<>();
        collection.intercept((node, message) -> {
            heldAtEachMessage.add(memory.usedBytes(MemoryPool.READS));
            return message;
        });

        assertThat(client.expect(200, "GET /v1/find/b/n").json().path("rows")).hasSize(21);

        assertThat(heldAtEachMessage).anyMatch(bytes -> bytes > MemoryBudget.SMALL_BYTES);
    }
}
