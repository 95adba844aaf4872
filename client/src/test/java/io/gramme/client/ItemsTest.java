package io.gramme.client;

import static io.gramme.client.ScriptedCluster.blocking;
import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests on single items. */
class ItemsTest {
    private static ScriptedResult writeResponse(String context) {
        return ScriptedResult.response(1, 204, Map.of("gramme-context", context), "");
    }

    @Test
    void addressesEveryOperationToTheItem() {
        ScriptedCluster cluster = blocking(
                ok("a"),
                ok("a"),
                writeResponse("c"),
                writeResponse("c"),
                writeResponse("c"),
                ok("a"),
                writeResponse("c"));
        String sortKey = "../ü %";
        assertThat(cluster.collection.get(sortKey).orElseThrow().value()).isEqualTo("a");
        cluster.collection.getAll(sortKey, ReadOptions.defaults().withR(3));
        cluster.collection.put(
                sortKey, "b", Context.none(), WriteOptions.defaults().withW(1));
        cluster.collection.create(sortKey, "b");
        cluster.collection.delete(sortKey, new Context("c"));
        assertThat(cluster.collection.update(sortKey, () -> "", value -> value + "b"))
                .isEqualTo("ab");

        assertThat(cluster.requests())
                .map(request -> request.replace("/v1/items/chat/room/%2E%2E%2F%C3%BC%20%25", "ITEM"))
                .containsExactly(
                        "GET ITEM", "GET ITEM?r=3", "PUT ITEM?w=1", "PUT ITEM", "DELETE ITEM", "GET ITEM", "PUT ITEM");
        assertThat(cluster.request(3).headers()).containsEntry("If-None-Match", "*");
        assertThat(cluster.listenerEvents)
                .containsExactly("get ok", "get ok", "put ok", "create ok", "delete ok", "get ok", "put ok");
    }

    @Test
    void watchesOneItem() {
        ScriptedCluster cluster = new ScriptedCluster(
                ScriptedResult.response(1, 200, Map.of("etag", "\"1\""), "a"), ScriptedResult.silence());
        CompletableFuture<Siblings<String>> notified = new CompletableFuture<>();
        Watch watch = cluster.collection.watch("s", notified::complete);
        assertThat(cluster.wire.run(notified).join().all())
                .extracting(Sibling::value)
                .containsExactly("a");
        watch.close();
        assertThat(cluster.requests()).containsOnly("GET /v1/items/chat/room/s");
    }

    @Test
    void aSessionKeepsOneContextPerItemAndOneForThePlainKey() {
        ScriptedCluster cluster = blocking(writeResponse("plain"), writeResponse("one"), ok("v"), ok("v"), ok("v"));
        Session session = cluster.client.session();
        cluster.bucket.in(session).put("room", "v", Context.none());
        cluster.bucket.in(session).items("room", Codec.utf8()).put("1", "v", Context.none());
        cluster.collection.in(session).get("1");
        cluster.collection.in(session).get("2");
        cluster.bucket.in(session).get("room");
        assertThat(List.of(2, 3, 4))
                .map(i -> cluster.request(i).headers().get("Gramme-Read-After"))
                .containsExactly("one", null, "plain");
    }

    @Test
    void aSessionForgetsOnlyTheNamedKey() {
        ScriptedCluster cluster = blocking(writeResponse("plain"), writeResponse("one"), ok("v"), ok("v"), ok("v"));
        Session session = cluster.client.session();
        cluster.bucket.in(session).put("room", "v", Context.none());
        cluster.collection.in(session).put("1", "v", Context.none());
        session.forget(cluster.collection, "1");
        cluster.collection.in(session).get("1");
        cluster.bucket.in(session).get("room");
        session.forget();
        cluster.bucket.in(session).get("room");
        assertThat(List.of(2, 3, 4))
                .map(i -> cluster.request(i).headers().get("Gramme-Read-After"))
                .containsExactly(null, "plain", null);
    }

    @Test
    void aSessionDropsTheContextOfAPurgedKey() {
        ScriptedResult purged = ScriptedResult.response(
                1,
                404,
                Map.of("content-type", "application/problem+json"),
                "{\"type\":\"https://gramme.io/problems/key-not-found\"}");
        ScriptedCluster cluster = blocking(writeResponse("old"), purged, purged);
        Items<String, String> room = cluster.collection.in(cluster.client.session());
        room.put("1", "v", Context.none());
        room.get("1");
        room.get("1");
        assertThat(List.of(1, 2))
                .map(i -> cluster.request(i).headers().get("Gramme-Read-After"))
                .containsExactly("old", null);
    }

    @Test
    void routesToOwnersAndRetriesAWriteWithTheSameIdempotencyKey() {
        ScriptedCluster cluster = new ScriptedCluster(ScriptedResult.response(5, 200, Map.of(), "v"));
        AsyncItems<String, String> room = cluster.collection.async();
        cluster.wire.run(room.get("loads the ring, and confirms the members")).join();
        cluster.wire.sent.clear();
        for (int i = 0; i < 10; i++) {
            cluster.responses.addAll(List.of(ok("v"), ok("{\"items\":[]}")));
            cluster.wire.run(room.get("s" + i)).join();
            cluster.wire.run(room.range(Range.all())).join();
        }
        cluster.responses.addAll(List.of(ScriptedResult.reset(1), writeResponse("c")));
        cluster.wire.run(room.put("s", "v", Context.none())).join();

        assertThat(cluster.wire.dataRequests())
                .hasSize(22)
                .map(sent -> sent.node().getPort())
                .containsOnly(7072, 7073);
        assertThat(cluster.request(21).headers().get("Idempotency-Key"))
                .isNotNull()
                .isEqualTo(cluster.request(20).headers().get("Idempotency-Key"));
    }

    @Test
    void aBatchSendsSortKeysOnlyForItems() {
        ScriptedCluster cluster = new ScriptedCluster(
                ok("{\"results\":[{\"status\":204,\"context\":\"c1\"},{\"status\":204,\"context\":\"c2\"}]}"), ok("v"));
        Items<String, String> room = cluster.collection.in(cluster.client.session());
        Batch batch = cluster.client.batch();
        batch.put(room, "a", "v", Context.none());
        batch.put(cluster.bucket, "room", "v", Context.none());
        cluster.wire.run(batch.send()).join();
        cluster.wire.run(room.async().get("a")).join();
        assertThat(new String(cluster.request(0).body(), UTF_8))
                .containsOnlyOnce("sortBase64")
                .contains("\"keyBase64\":\"cm9vbQ==\",\"sortBase64\":\"YQ==\"");
        assertThat(cluster.request(1).headers()).containsEntry("Gramme-Read-After", "c1");
    }

    @Test
    void listsItemsBesidePlainKeys() {
        ScriptedCluster cluster = blocking(ScriptedResult.response(
                1,
                200,
                Map.of("gramme-coverage", "full"),
                "{\"keys\":[{\"key\":\"a\"},{\"key\":\"a\",\"sort\":\"s\"},{\"key\":\"b\",\"sortBase64\":\"dA==\"}]}"));
        assertThat(cluster.bucket
                        .allKeysAndItems(KeyQuery.all())
                        .map(key -> Map.entry(key.key(), key.sort(Codec.utf8()))))
                .containsExactly(
                        Map.entry("a", Optional.empty()),
                        Map.entry("a", Optional.of("s")),
                        Map.entry("b", Optional.of("t")));
        assertThat(cluster.requests()).containsExactly("GET /v1/kv/chat?limit=1000&items=true");
    }

    @Test
    void rejectsSortKeysOutsideTheLimitsBeforeSending() {
        ScriptedCluster cluster = blocking(ok("v"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.collection.get(""))
                .withMessageContaining("empty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.collection.get("x".repeat(1021)))
                .withMessageContainingAll("1021", "at most 1024");
        assertThat(cluster.collection.get("x".repeat(1020))).isPresent();
    }

    @Test
    void anOldClusterIsNeitherAConflictNorAMissingItem() {
        ScriptedCluster cluster =
                blocking(problem(409, "older-members"), problem(404, "no-such-route"), problem(404, "no-such-route"));
        assertThatThrownBy(() -> cluster.collection.put("s", "v", Context.none()))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith("older-members");
        assertThatThrownBy(() -> cluster.collection.get("s"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll("no-such-route", "release 0.4.0", "upgrade");
        assertThatThrownBy(() -> cluster.bucket.get("plain")).hasMessageNotContaining("collections");
    }
}
