package io.gramme.node.api.http;

import static io.gramme.node.api.http.CollectionFixture.assertOk;
import static io.gramme.node.api.http.CollectionFixture.numbered;
import static io.gramme.node.api.http.CollectionFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clears and counts under concurrent writes and faults. */
class SweepFaultTest {
    private static final String CLEAR = "/v1/clear/chat/room7";
    private static final List<String> ITEMS = numbered("s", 50);

    private final CollectionFixture collection = CollectionFixture.ofThree();
    private final SimHttpCluster cluster = collection.cluster;

    @BeforeEach
    void fill() {
        collection.store(ITEMS, value(1, "old"), 0, 1, 2);
    }

    private Response clearStep(int node, String target) {
        return cluster.data(node).send("POST", target, "");
    }

    private void configureBucket(String settings) {
        assertThat(cluster.data(0)
                        .send("PUT", "/v1/buckets/chat?discardSiblings=true", settings)
                        .status())
                .isEqualTo(201);
    }

    /** Starts a clear at the first node, and overwrites an item after the clear has read it. */
    private JsonNode clearWithConcurrentWrite(String sort) {
        cluster.nodes().addLatency(0, Duration.ofMillis(100));
        SimRequest clear = cluster.data(0).begin("POST", CLEAR, Map.of(), new byte[0]);
        cluster.runUntil(
                "an owner has responded",
                () -> !collection.sent(ScanReply.class).isEmpty());
        collection.store(List.of(sort), value(2, "new"), 1, 2);
        cluster.runUntil("the step has ended", clear::isDone);
        return assertOk(clear.response());
    }

    @Test
    void aWriteAfterTheStepReadItsKeySurvives() {
        assertThat(clearWithConcurrentWrite("s100007").path("complete").asBoolean())
                .isTrue();

        JsonNode page = collection.page(1, "r=3");
        assertThat(page.findValuesAsText("sort")).containsExactly("s100007");
        assertThat(page.findValuesAsText("text")).containsExactly("new");
    }

    @Test
    void inALastWriterWinsBucketTheLaterDeleteWins() {
        configureBucket("{\"siblings\":\"lww\"}");

        clearWithConcurrentWrite("s100007");

        assertThat(collection.sortKeys(1, "r=3")).isEmpty();
    }

    @Test
    void deletesSiblingsAndItemsThatOnlyOneOwnerHas() {
        configureBucket("{\"requireContext\":true}");
        Content sibling = Content.value(ValueBytes.of("sibling"), "text/plain", 1);
        collection.store(List.of("s100003", "z"), CollectionFixture.record(2, 1, sibling), 2);

        assertThat(assertOk(clearStep(0, CLEAR + "?r=3")).toString()).isEqualTo("{\"deleted\":51,\"complete\":true}");
        assertThat(collection.sortKeys(2, "r=3")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"chat", "chat/room7"})
    void neitherCountsNorCompletesWhileAKeyCannotBeRead(String selection) {
        collection.store(List.of("s100020x"), value(1, "old"), 0);
        collection.intercept((node, message) ->
                message instanceof ReplicaMessage.ReadAbsent ? new ReplicaMessage.ReadUnreadable(false) : message);

        assertThat(cluster.data(0).get("/v1/count/" + selection).status()).isEqualTo(503);
        String target = "/v1/clear/" + selection + "?limit=10";
        String cursor = "";
        Response response = clearStep(0, target);
        for (int steps = 0; response.status() == 200; steps++) {
            assertThat(steps).isLessThan(10);
            assertThat(response.json().path("complete").asBoolean()).isFalse();
            cursor = "&cursor=" + response.json().path("next").asText();
            response = clearStep(0, target + cursor);
        }
        assertThat(response.status()).isEqualTo(503);

        collection.intercept((node, message) -> message);
        assertThat(assertOk(clearStep(0, "/v1/clear/" + selection + "?r=3" + cursor))
                        .path("complete")
                        .asBoolean())
                .isTrue();
        assertThat(collection.sortKeys(1, "r=3")).isEmpty();
    }

    @Test
    void failsWithoutAQuorumForItsReadsOrItsDeletes() {
        cluster.nodes().stop(2);
        assertThat(clearStep(0, CLEAR + "?w=3").status()).isEqualTo(503);
        cluster.nodes().stop(1);

        for (String selection : List.of("chat", "chat/room7")) {
            assertThat(clearStep(0, "/v1/clear/" + selection).status()).isEqualTo(503);
            assertThat(cluster.data(0).get("/v1/count/" + selection).status()).isEqualTo(503);
        }
    }

    @Test
    void resumesAtAnotherNodeAfterTheFirstDiedInTheMiddleOfAStep() {
        String resume = "/v1/clear/chat?cursor="
                + assertOk(clearStep(0, "/v1/clear/chat?limit=10")).path("next").asText();
        collection.clearMessages();
        SimRequest interrupted = cluster.data(0).begin("POST", resume, Map.of(), new byte[0]);
        cluster.runUntil(
                "deletes are in flight",
                () -> !collection.sent(ReplicaWrite.class).isEmpty());
        cluster.nodes().kill(0);

        JsonNode step = assertOk(clearStep(1, resume + "&timeout=10s"));

        assertThat(interrupted.isDone()).isFalse();
        assertThat(step.path("complete").asBoolean()).isTrue();
        cluster.startNodes(0);
        assertThat(collection.sortKeys(0, "r=3")).isEmpty();
    }

    @Test
    void clearsWhenTheDisksAreTooFullForWrites() {
        IntStream.range(0, 3).forEach(cluster.nodes()::fillDisk);
        cluster.await(
                "writes are refused",
                () -> cluster.data(0)
                        .send("PUT", "/v1/items/other/k/a?w=1", "v")
                        .status(),
                status -> status == 507);

        assertThat(assertOk(clearStep(0, "/v1/clear/chat")).toString()).isEqualTo("{\"deleted\":50,\"complete\":true}");
        assertThat(collection.sortKeys(1, "r=3")).isEmpty();
    }

    @Test
    void theStepsOfASlowCountAddUp() {
        List<Key> keys =
                numbered("k", 1_500).stream().map(key -> Key.of("chat", key)).toList();
        collection.storeKeys(keys, value(1, "v"), 0, 1, 2);
        cluster.nodes().addLatency(0, Duration.ofMillis(20));

        List<JsonNode> steps = new ArrayList<>();
        for (String cursor = ""; !cursor.equals("&cursor="); ) {
            JsonNode step = assertOk(cluster.data(0).get("/v1/count/chat?timeout=300ms" + cursor));
            assertThat(step.path("complete").asBoolean()).isEqualTo(!step.has("next"));
            steps.add(step);
            cursor = "&cursor=" + step.path("next").asText();
        }

        assertThat(steps).hasSizeGreaterThan(1);
        assertThat(steps.stream().mapToInt(step -> step.path("keys").asInt()).sum())
                .isEqualTo(1_500);
        assertThat(steps.stream().mapToInt(step -> step.path("items").asInt()).sum())
                .isEqualTo(50);
    }
}
