package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listing, batches and watching, against scripted nodes on virtual time. */
@Tag("full")
class ManyKeysTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Map<String, String> FULL_COVERAGE = Map.of("gramme-coverage", "full");

    /** Both nodes respond, so the client backs off from neither. Neither has a ring. */
    private static final ScriptedResult RING_UNAVAILABLE = ScriptedResult.response(0, 503, Map.of(), "");

    private static VirtualWire wire(Function<RawRequest, ScriptedResult> script) {
        return new VirtualWire(sent ->
                sent.request().target().startsWith("/v1/ring") ? RING_UNAVAILABLE : script.apply(sent.request()));
    }

    private static GrammeClient client(VirtualWire wire) {
        return GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .endpoint("http://127.0.0.1:7170")
                .build(wire);
    }

    private static Bucket<String, String> bucket(GrammeClient client) {
        return client.bucket("cart", Codec.utf8(), Codec.utf8());
    }

    @Test
    void aPageHasBinaryKeysAndTheCursorOfTheNextPage() {
        VirtualWire wire = wire(request -> ScriptedResult.response(
                1,
                200,
                FULL_COVERAGE,
                "{\"bucket\":\"cart\",\"keys\":[{\"key\":\"a\"},{\"keyBase64\":\"Yg==\"}],\"cursor\":\"c/1\"}"));
        Bucket<String, String> bucket = bucket(client(wire));
        KeyPage<String> page = wire.run(
                        bucket.async().keys(KeyQuery.all().withPrefix("a b").withLimit(2)))
                .join();
        assertThat(page).isEqualTo(new KeyPage<>(List.of("a", "b"), Optional.of("c/1"), true));
        wire.run(bucket.async().keys(KeyQuery.all().from("c/1"))).join();
        assertThat(wire.dataRequests())
                .extracting(sent -> sent.request().target().replaceAll("&timeout=.*", ""))
                .containsExactly("/v1/kv/cart?limit=2&prefix=a%20b", "/v1/kv/cart?limit=1000&cursor=c%2F1");
    }

    @Test
    void aPageWithPartialCoverageFails() {
        VirtualWire wire =
                wire(request -> ScriptedResult.response(1, 200, Map.of("gramme-coverage", "partial"), "{\"keys\":[]}"));
        assertThat(wire.run(bucket(client(wire)).async().keys(KeyQuery.all())).exceptionNow())
                .isInstanceOf(UnavailableException.class);
    }

    @Test
    void aLargeBatchIsSplitAndAFailedRequestKeepsTheEarlierResults() {
        String putResult =
                "{\"op\":\"put\",\"status\":204,\"context\":\"c\",\"etag\":\"e\",\"durable\":2,\"owners\":2,\"hinted\":0}";
        List<Integer> sizes = new ArrayList<>();
        VirtualWire wire = wire(request -> {
            sizes.add(request.body().length);
            return sizes.size() == 1
                    ? ScriptedResult.response(1, 200, Map.of(), "{\"results\":[" + putResult + "," + putResult + "]}")
                    : ScriptedResult.response(1, 400, Map.of(), "{\"type\":\"x/invalid-parameter\"}");
        });
        GrammeClient client = client(wire);
        Batch batch = client.batch();
        CompletableFuture<WriteResult> huge = batch.put(bucket(client), "huge", "x".repeat(13 << 20), Context.none());
        List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            puts.add(batch.put(bucket(client), "k" + i, "x".repeat(300_000), Context.none()));
        }
        assertThat(wire.run(batch.send())).isCompletedExceptionally();
        assertThat(sizes).hasSize(2).allMatch(size -> size <= 1 << 20);
        assertThat(puts).allMatch(CompletableFuture::isDone);
        assertThat(puts)
                .extracting(CompletableFuture::isCompletedExceptionally)
                .containsExactly(false, false, true, true, true);
        assertThatThrownBy(huge::join)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("8 MiB");
    }

    @Test
    void aThousandValuesOfTwentyKilobytesAreAllWritten() {
        String putResult =
                "{\"op\":\"put\",\"status\":204,\"context\":\"c\",\"etag\":\"e\",\"durable\":2,\"owners\":2,\"hinted\":0}";
        VirtualWire wire = wire(request -> {
            assertThat(request.body().length).isLessThanOrEqualTo(1 << 20);
            int count = new String(request.body(), StandardCharsets.UTF_8).split("\"op\"", -1).length - 1;
            return ScriptedResult.response(
                    1,
                    200,
                    Map.of(),
                    "{\"results\":[" + String.join(",", Collections.nCopies(count, putResult)) + "]}");
        });
        GrammeClient client = client(wire);
        Batch batch = client.batch();
        List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            puts.add(batch.put(bucket(client), "k" + i, "x".repeat(20_000), Context.none()));
        }
        wire.run(batch.send()).join();
        assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        assertThat(wire.dataRequests()).hasSize(26);
    }

    @Test
    void aBatchGivesEachOperationItsOwnResult() throws IOException {
        VirtualWire wire = wire(request -> ScriptedResult.response(1, 200, Map.of(), """
                {"results":[
                 {"op":"put","status":204,"context":"c1","etag":"e1","durable":3,"owners":2,"hinted":1},
                 {"op":"get","status":300,"context":"c2","etag":"e2","siblings":[{"tag":"a","text":"x"},{"tag":"b","text":"y"}]},
                 {"op":"get","status":404,"problem":{"type":"https://gramme.io/problems/key-not-found"}},
                 {"op":"delete","status":503,"problem":{"type":"https://gramme.io/problems/quorum-failed","required":2,
                  "received":1,"outcome":"partial","retryable":true}}]}"""));
        GrammeClient client = client(wire);
        Bucket<String, String> bucket = bucket(client);
        Batch batch = client.batch();
        CompletableFuture<WriteResult> put = batch.put(bucket, "a", "v", Context.none());
        CompletableFuture<Siblings<String>> conflicting = batch.get(bucket, "b");
        CompletableFuture<Siblings<String>> missing = batch.get(bucket, "c");
        CompletableFuture<WriteResult> failed = batch.delete(bucket, "d", new Context("c0"));
        assertThat(wire.run(batch.send())).isCompleted();

        assertThat(put.join()).isEqualTo(new WriteResult(new Context("c1"), "e1", 3, 2, 1, ""));
        assertThat(conflicting.join().all()).extracting(Sibling::value).containsExactly("x", "y");
        assertThat(conflicting.join().context()).isEqualTo(new Context("c2"));
        assertThat(missing.join().isEmpty()).isTrue();
        assertThatThrownBy(failed::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("needed 2, got 1");
        JsonNode sent =
                JSON.readTree(wire.dataRequests().get(0).request().body()).path("operations");
        assertThat(sent).hasSize(4);
        assertThat(sent.get(0).path("idempotencyKey").asText()).isNotEmpty();
        assertThat(sent.get(0).path("keyBase64").asText()).isEqualTo("YQ==");
        assertThat(sent.get(3).path("context").asText()).isEqualTo("c0");
        assertThatThrownBy(() -> batch.get(bucket, "e")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aSessionRequiresTheVersionsThatABatchWrote() {
        VirtualWire wire = wire(request -> request.method().equals("POST")
                ? ScriptedResult.response(
                        1, 200, Map.of(), "{\"results\":[{\"op\":\"put\",\"status\":204,\"context\":\"c1\"}]}")
                : ScriptedResult.response(1, 200, Map.of("gramme-context", "c1"), "v"));
        GrammeClient client = client(wire);
        Bucket<String, String> sessionBucket = bucket(client).in(client.session());
        Batch batch = client.batch();
        batch.put(sessionBucket, "a", "v", Context.none());
        wire.run(batch.send()).join();
        wire.run(sessionBucket.async().get("a")).join();
        assertThat(wire.dataRequests().get(1).request().headers()).containsEntry("Gramme-Read-After", "c1");
    }

    @Test
    void aSessionRequiresEveryWriteThatNoLaterResponseCovers() {
        AtomicInteger responses = new AtomicInteger();
        VirtualWire wire = wire(request ->
                ScriptedResult.response(1, 200, Map.of("gramme-context", "c" + responses.incrementAndGet()), "v"));
        GrammeClient client = client(wire);
        AsyncBucket<String, String> bucket = bucket(client).in(client.session()).async();
        wire.run(bucket.get("a")).join();
        wire.run(bucket.put("a", "x", new Context("c1"))).join();
        wire.run(bucket.put("a", "y", new Context("c1"))).join();
        wire.run(bucket.get("a")).join();
        wire.run(bucket.get("a")).join();
        assertThat(wire.dataRequests().subList(3, 5))
                .extracting(sent -> sent.request().headers().get("Gramme-Read-After"))
                .containsExactly("c2,c3", "c4");
    }

    @Test
    void aSlowReadDoesNotReplaceTheContextOfALaterWrite() {
        VirtualWire wire = wire(request -> request.method().equals("GET")
                ? ScriptedResult.response(5, 200, Map.of("gramme-context", "old"), "v")
                : ScriptedResult.response(1, 200, Map.of("gramme-context", "new"), ""));
        GrammeClient client = client(wire);
        AsyncBucket<String, String> bucket = bucket(client).in(client.session()).async();
        wire.run(CompletableFuture.allOf(bucket.get("a"), bucket.put("a", "x", Context.none())))
                .join();
        wire.run(bucket.get("a")).join();
        assertThat(wire.dataRequests().get(2).request().headers()).containsEntry("Gramme-Read-After", "new,old");
    }

    @Test
    void aSessionBoundsItsContextsAndSendsAnOldNodeOnlyTheNewest() {
        AtomicInteger writes = new AtomicInteger(1_000);
        VirtualWire wire = wire(request -> request.headers()
                        .getOrDefault("Gramme-Read-After", "")
                        .contains(",")
                ? ScriptedResult.response(
                        1, 400, Map.of("content-type", "application/problem+json"), "{\"type\":\"invalid-context\"}")
                : ScriptedResult.response(1, 200, Map.of("gramme-context", "c" + writes.incrementAndGet()), "v"));
        GrammeClient client = client(wire);
        AsyncBucket<String, String> bucket = bucket(client).in(client.session()).async();
        for (int i = 0; i < 400; i++) {
            wire.run(bucket.put("a", "x", Context.none())).join();
        }
        assertThat(wire.run(bucket.get("a")).join()).isPresent();
        assertThat(wire.dataRequests().get(400).request().headers().get("Gramme-Read-After"))
                .startsWith("c1068,")
                .endsWith(",c1400");
        assertThat(wire.dataRequests().get(401).request().headers()).containsEntry("Gramme-Read-After", "c1400");
    }

    @Test
    void aFailedBatchIsRetriedUnchangedAndFailsItsOperations() {
        VirtualWire wire = wire(request -> ScriptedResult.reset(1));
        GrammeClient client = client(wire);
        Batch batch = client.batch();
        CompletableFuture<WriteResult> put = batch.put(bucket(client), "a", "v", Context.none());
        CompletableFuture<Void> batchResult = wire.run(batch.send());
        assertThat(batchResult).isCompletedExceptionally();
        assertThatThrownBy(put::join).hasCauseInstanceOf(TransportException.class);
        assertThat(wire.dataRequests()).hasSize(8);
        assertThat(wire.dataRequests().stream()
                        .map(sent -> new String(sent.request().body(), StandardCharsets.UTF_8))
                        .distinct())
                .hasSize(1);
    }

    /** The server side of a watched key: a poll with the current version waits for 20 s or until the key changes. */
    @Test
    void aWatchDeliversTheStoredValueAndThenEachChange() {
        List<String> notified = new ArrayList<>();
        int[] polls = {0};
        VirtualWire wire = wire(request -> {
            String ifNoneMatch = request.headers().get("If-None-Match");
            polls[0]++;
            return switch (polls[0]) {
                case 1 -> ScriptedResult.response(1, 404, Map.of("etag", "\"0\""), "");
                case 2 ->
                    ifNoneMatch.equals("\"0\"")
                            ? ScriptedResult.response(20_000, 304, Map.of("etag", "\"0\""), "")
                            : ScriptedResult.refused();
                case 3 -> ScriptedResult.reset(5);
                case 4 -> ScriptedResult.response(50, 200, Map.of("etag", "\"1\""), "first");
                case 5 ->
                    ifNoneMatch.equals("\"1\"")
                            ? ScriptedResult.response(9, 200, Map.of("etag", "\"2\""), "second")
                            : ScriptedResult.refused();
                default -> ScriptedResult.silence();
            };
        });
        GrammeClient client = client(wire);
        CompletableFuture<Void> allNotified = new CompletableFuture<>();
        Watch watch = bucket(client).watch("k", siblings -> {
            notified.add(siblings.all().stream().map(Sibling::value).toList().toString());
            if (notified.size() == 3) {
                allNotified.complete(null);
            }
        });
        wire.run(allNotified);
        assertThat(notified).containsExactly("[]", "[first]", "[second]");
        assertThat(wire.dataRequests().get(1).request().headers()).containsEntry("Prefer", "wait=20");
        SentRequest afterReset = wire.dataRequests().get(3);
        assertThat(afterReset.node()).isNotEqualTo(wire.dataRequests().get(2).node());
        watch.close();
        int requestsAtClose = wire.dataRequests().size();
        wire.run(new CompletableFuture<>());
        assertThat(wire.dataRequests()).hasSize(requestsAtClose);
    }
}
