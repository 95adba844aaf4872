package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.app.SimNodes;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bucket lists before the feature level rises, while the nodes fill their name indexes, and afterwards. */
@Tag("full")
class ListUpgradeTest {
    private static final int PARTITIONS = 16;
    private static final byte[] NO_PREFIX = {};

    private final SimHttpCluster cluster =
            SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(3), 3, Map.of("repair.throttle", "64KiB/s"));
    private final SimNodes nodes = cluster.nodes();
    private final CollectionFixture fixture = new CollectionFixture(cluster);
    private final List<String> keys = new ArrayList<>(CollectionFixture.numbered("k", 1_000));

    /** A list in progress. */
    private final class Listing {
        final List<String> found = new ArrayList<>();
        final int limit;
        String cursor = "";
        boolean ended;

        Listing(int limit) {
            this.limit = limit;
        }

        Listing next(int node) {
            Response response = cluster.data(node)
                    .get("/v1/kv/chat?limit=" + limit + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            JsonNode page = assertOk(response);
            assertThat(response.header("Gramme-Coverage")).isEqualTo("full");
            assertThat(page.path("keys").size()).isLessThanOrEqualTo(limit);
            found.addAll(page.findValuesAsText("key"));
            cursor = page.path("cursor").asText();
            ended = cursor.isEmpty();
            return this;
        }

        Listing readUntil(int count, int node) {
            while (!ended && found.size() < count) {
                next(node);
            }
            return this;
        }

        void assertEndsWithEachKeyOnce(int node) {
            assertThat(readUntil(2 * keys.size(), node).found.stream().sorted()).isEqualTo(keys);
        }

        byte[] cursorBytes() {
            return Base64.getUrlDecoder().decode(cursor);
        }
    }

    @BeforeEach
    void fillAndInstallTheNewRelease() {
        fixture.storeKeys(
                keys.stream().map(key -> Key.of("chat", key)).toList(), CollectionFixture.value(1, "v"), 0, 1, 2);
        for (int node = 0; node < 3; node++) {
            nodes.stop(node);
            nodes.setMaxLevel(node, FeatureLevel.SUPPORTED);
        }
        cluster.startNodes(0, 1, 2);
    }

    private void raiseLevel() {
        assertOk(cluster.admin(0).send("POST", "/v1/admin/upgrade", "{}"));
        cluster.runUntil(
                "all nodes have the new level",
                () -> IntStream.range(0, 3).allMatch(node -> ring(node).level().number() == FeatureLevel.NEWEST));
    }

    private Ring ring(int node) {
        return Objects.requireNonNull(cluster.node(node).views(0).current().ring());
    }

    private ShardNameIndex names(int node) {
        return Objects.requireNonNull(cluster.node(node).records(0)).storage().names();
    }

    private boolean isFilled(int... nodeIndexes) {
        return IntStream.of(nodeIndexes)
                .allMatch(node -> IntStream.range(0, PARTITIONS).allMatch(names(node)::hasIndexedPlainKeys));
    }

    @Test
    void rejectsNewRoutesAndListsInTheOldFormatBeforeTheLevelRises() {
        for (String request : List.of(
                "PUT /v1/items/chat/room7/a",
                "GET /v1/items/chat/room7/a",
                "DELETE /v1/items/chat/room7/a?force=true",
                "GET /v1/items/chat/room7",
                "GET /v1/count/chat",
                "GET /v1/count/chat/room7",
                "POST /v1/clear/chat",
                "POST /v1/clear/chat/room7")) {
            Response response = cluster.data(1).send(request.split(" ")[0], request.split(" ")[1], "");
            assertThat(response.status()).as(request).isEqualTo(409);
            assertThat(response.problemType()).isEqualTo("older-members");
            assertThat(response.text()).contains("at level 3", "gramme cluster upgrade");
        }
        assertThat(cluster.admin(1).get("/v1/admin/explain/chat/room7?sort=a").problemType())
                .isEqualTo("older-members");
        JsonNode batch = assertOk(cluster.data(1).send("POST", "/v1/batch", """
                {"operations":[{"op":"put","bucket":"chat","key":"room7","sort":"a","text":"v"},
                        {"op":"get","bucket":"chat","key":"room7","sort":"a"},
                        {"op":"get","bucket":"chat","key":"k100000"}]}"""));
        assertThat(batch.path("results"))
                .extracting(result -> result.path("status").asInt())
                .containsExactly(409, 409, 200);

        for (Listing listing = new Listing(90).next(0); !listing.ended; listing.next(1)) {
            assertThat(listing.cursorBytes()).hasSize(17).startsWith(1);
        }
        assertThat(assertOk(cluster.data(2).get("/v1/kv/chat?items=true&limit=1000"))
                        .path("keys"))
                .hasSize(1_000);
        assertThat(fixture.sent(ScanNames.class)).isEmpty();
        assertThat(names(0).hasIndexedPlainKeys(0)).isFalse();
    }

    @Test
    void strongKeysAreListedByNameWhilePlainKeysAreListedByHash() {
        IntStream.range(0, 3).forEach(nodes::stallBackground);
        raiseLevel();
        cluster.withStrongKeys();
        fixture.put(0, "/v1/strong/chat/strong", "v");
        fixture.clearMessages();

        assertThat(assertOk(cluster.data(1).get("/v1/strong/chat")).findValuesAsText("key"))
                .containsExactly("strong");
        assertThat(fixture.sent(Scan.class)).isEmpty();
        new Listing(1_000).assertEndsWithEachKeyOnce(1);
        assertThat(fixture.sent(Scan.class)).isNotEmpty();
    }

    @Test
    void listsAreCompleteWheneverTheyBeginAndEnd() {
        Listing beforeToDuring = new Listing(37).readUntil(500, 0);
        Listing beforeToAfter = new Listing(37).readUntil(500, 1);
        IntStream.range(0, 3).forEach(nodes::stallBackground);
        raiseLevel();

        fixture.clearMessages();
        beforeToDuring.assertEndsWithEachKeyOnce(2);
        new Listing(1_000).assertEndsWithEachKeyOnce(0);
        Listing duringToAfter = new Listing(37).readUntil(500, 1);
        assertThat(fixture.sent(Scan.class)).isNotEmpty();
        assertThat(assertOk(cluster.data(0).get("/v1/count/chat")).path("keys").asInt())
                .isEqualTo(1_000);
        assertThat(isFilled(0) || isFilled(1) || isFilled(2)).isFalse();

        IntStream.range(0, 3).forEach(nodes::resumeBackground);
        cluster.runUntil("the indexes are filled", () -> isFilled(0, 1, 2));
        beforeToAfter.assertEndsWithEachKeyOnce(0);
        duringToAfter.assertEndsWithEachKeyOnce(2);
        fixture.clearMessages();
        new Listing(37).assertEndsWithEachKeyOnce(1);
        assertThat(fixture.sent(Scan.class)).isEmpty();
    }

    @Test
    void theOrderMayChangeFromNamesToHashesWithinAPartition() {
        nodes.stallBackground(2);
        raiseLevel();
        cluster.runUntil("two indexes are filled", () -> isFilled(0, 1));
        Listing listing = new Listing(7).readUntil(500, 0);
        assertThat(listing.cursorBytes()[9]).isEqualTo((byte) Order.KEYS.code());

        nodes.stop(1);
        listing.next(0);
        assertThat(listing.cursorBytes()).startsWith(2);
        assertThat(listing.cursorBytes()[9]).isEqualTo((byte) Order.HASH.code());

        cluster.startNodes(1);
        listing.assertEndsWithEachKeyOnce(1);
    }

    @Test
    void anUnresponsiveOwnerDoesNotDelayAListByHash() {
        nodes.stallBackground(1);
        raiseLevel();
        cluster.runUntil("two indexes are filled", () -> isFilled(0, 2));
        nodes.addLatency(2, Duration.ofHours(1));

        Response response = cluster.data(0).get("/v1/kv/chat?limit=1000&timeout=1s");

        assertThat(response.header("Gramme-Coverage")).as(response.text()).isEqualTo("full");
    }

    @Test
    void keysThatChangeDuringTheFillAreIndexedCorrectly() {
        raiseLevel();
        Random random = new Random(3);
        int changes = 0;
        for (; !isFilled(0, 1, 2); changes++) {
            fixture.delete(changes % 3, "/v1/kv/chat/" + keys.remove(random.nextInt(keys.size())));
            keys.add("n" + (100_000 + changes));
            fixture.put(changes % 3, "/v1/kv/chat/n" + (100_000 + changes), "v");
        }
        cluster.run(Duration.ofSeconds(1));

        assertThat(changes).isGreaterThan(10);
        for (int node = 0; node < 3; node++) {
            assertThat(indexedKeys(node)).isEqualTo(keys);
        }
        new Listing(100).assertEndsWithEachKeyOnce(0);
    }

    /** Reads the index itself, because a list would hide a name whose key is deleted. */
    private List<String> indexedKeys(int node) {
        List<String> found = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            try (NameCursor cursor =
                    names(node).scan(partition, NameRange.ofKeys("chat".getBytes(UTF_8), NO_PREFIX), 0)) {
                for (NameCursor.Step step = cursor.next(); step != NameCursor.Step.END; step = cursor.next()) {
                    if (step == NameCursor.Step.NAME) {
                        found.add(new String(KeyNames.key(cursor.name()).name(), UTF_8));
                    }
                }
            }
        }
        return found.stream().sorted().toList();
    }

    @Test
    void aClearDuringTheFillDeletesKeysAndItems() {
        IntStream.range(0, 3).forEach(nodes::stallBackground);
        raiseLevel();
        fixture.put(0, "/v1/items/chat/k100100/a", "v");

        JsonNode step = assertOk(cluster.data(1).send("POST", "/v1/clear/chat?prefix=k1001", ""));

        assertThat(step.toString()).isEqualTo("{\"deleted\":101,\"complete\":true}");
        keys.removeIf(key -> key.startsWith("k1001"));
        new Listing(1_000).assertEndsWithEachKeyOnce(2);
    }
}
