package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.client.VirtualWire.ScriptedResult;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How each operation sends its options, and which arguments are rejected. */
class OptionsTest {
    private static final WriteOptions LOGIN_OPTIONS =
            WriteOptions.defaults().withW(2).withTtl(Duration.ofMinutes(30)).withRequestId("login-17");

    private final VirtualWire wire =
            new VirtualWire(sent -> respond(sent.request().target()));
    private final GrammeClient client =
            GrammeClient.builder().endpoint("http://127.0.0.1:7070").build(wire);
    private final Bucket<String, String> bucket = client.bucket("cart", Codec.utf8(), Codec.utf8());

    private static ScriptedResult respond(String target) {
        if (target.startsWith("/v1/ring")) {
            return ScriptedResult.response(0, 503, Map.of(), "");
        }
        if (target.startsWith("/v1/kv/cart?")) {
            boolean isSecondPage = target.contains("cursor=");
            String body = isSecondPage ? "{\"keys\":[\"c\"]}" : "{\"keys\":[\"a\",\"b\"],\"cursor\":\"2\"}";
            return ScriptedResult.response(
                    1, 200, Map.of("gramme-coverage", target.contains("gone") ? "partial" : "full"), body);
        }
        if (target.contains("both")) {
            return ScriptedResult.response(
                    1,
                    300,
                    Map.of(),
                    "{\"siblings\":[{\"text\":\"x\",\"expires\":\"2026-01-02T00:00:00.5Z\"},"
                            + "{\"text\":\"y\",\"expires\":\"2026-01-01T00:00:00Z\"},{\"text\":\"z\"}]}");
        }
        return ScriptedResult.response(1, 200, Map.of("gramme-expires", "2026-01-01T00:00:00.250Z"), "x");
    }

    private String lastTarget() {
        return wire.dataRequests()
                .get(wire.dataRequests().size() - 1)
                .request()
                .target()
                .replaceAll("[?&]timeout=.*", "");
    }

    private Map<String, String> lastHeaders() {
        return wire.dataRequests().get(wire.dataRequests().size() - 1).request().headers();
    }

    @Test
    void sendsOptionsWithEveryWrite() {
        AsyncBucket<String, String> async = bucket.async();
        wire.run(async.create("a", "x", LOGIN_OPTIONS)).join();
        assertThat(lastTarget()).isEqualTo("/v1/kv/cart/a?w=2&ttl=1800000ms");
        assertThat(lastHeaders()).containsEntry("Idempotency-Key", "login-17").containsEntry("If-None-Match", "*");
        wire.run(async.delete("a", new Context("c"), LOGIN_OPTIONS)).join();
        assertThat(lastTarget()).isEqualTo("/v1/kv/cart/a?w=2");
        assertThat(lastHeaders()).containsEntry("Idempotency-Key", "login-17");
        WriteOptions oneDayTtl = WriteOptions.defaults().withTtl(Duration.ofDays(1));
        wire.run(async.update("a", () -> "", value -> value + "y", oneDayTtl)).join();
        assertThat(lastTarget()).isEqualTo("/v1/kv/cart/a?ttl=86400000ms");
        assertThatThrownBy(() -> async.update("a", () -> "", value -> value, LOGIN_OPTIONS))
                .hasMessageContaining("no request id");
    }

    @Test
    void sendsOptionsWithTheWritesOfABatch() throws IOException {
        Batch batch = client.batch();
        batch.put(bucket, "a", "x", Context.none(), LOGIN_OPTIONS.rejectingSiblings());
        batch.create(bucket, "b", "x", WriteOptions.defaults().withPw(1));
        batch.delete(bucket, "c", new Context("c0"), LOGIN_OPTIONS);
        wire.run(batch.send());
        JsonNode sent = JsonMapper.builder()
                .build()
                .readTree(wire.dataRequests().get(0).request().body())
                .path("operations");
        assertThat(sent.get(0).toString())
                .contains(
                        "\"w\":2",
                        "\"ttl\":\"1800000ms\"",
                        "\"idempotencyKey\":\"login-17\"",
                        "\"siblings\":\"reject\"");
        assertThat(sent.get(1).toString())
                .contains("\"ifNoneMatch\":\"*\"", "\"pw\":1")
                .doesNotContain("ttl");
        assertThat(sent.get(2).toString())
                .contains("\"w\":2", "\"context\":\"c0\"")
                .doesNotContain("ttl");
    }

    @Test
    void aValueHasItsExpiryTime() {
        assertThat(wire.run(bucket.async().get("a")).join().orElseThrow().expires())
                .isEqualTo(Instant.parse("2026-01-01T00:00:00.250Z"));
        Bucket<String, String> resolving = bucket.withResolver(Resolver.merging((a, b) -> a + b));
        assertThat(wire.run(resolving.async().get("both")).join().orElseThrow().expires())
                .isEqualTo(Instant.parse("2026-01-01T00:00:00Z"));
        assertThat(wire.run(resolving.async().getAll("both")).join().all())
                .extracting(Sibling::expires)
                .containsExactly(Instant.parse("2026-01-02T00:00:00.5Z"), Instant.parse("2026-01-01T00:00:00Z"), null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "ü", "a\nb"})
    void aRequestIdIsVisibleAscii(String id) {
        assertThatThrownBy(() -> WriteOptions.defaults().withRequestId(id)).hasMessageContaining("visible ASCII");
    }

    @Test
    @SuppressWarnings("NullAway")
    void rejectsNullArguments() {
        AsyncBucket<String, String> async = bucket.async();
        Map<String, Supplier<?>> calls = Map.of(
                "value is null: to remove", () -> async.put("a", null, Context.none()),
                "key is null", () -> async.get(null),
                "context is null: use Context.none()", () -> async.put("a", "x", null),
                "context is null: pass", () -> async.delete("a", null),
                "options are null", () -> async.put("a", "x", Context.none(), null),
                "query is null", () -> async.keys(null));
        calls.forEach((message, call) -> assertThatThrownBy(call::get)
                .as(message)
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining(message));
        assertThatThrownBy(() ->
                        wire.run(async.update("a", () -> "", value -> null)).join())
                .hasMessageContaining("the change function returned null");
        assertThat(wire.dataRequests()).allMatch(sent -> sent.request().method().equals("GET"));
    }

    @Test
    void listsEveryKeyAcrossPages() {
        List<String> listed = new ArrayList<>();
        assertThat(wire.run(bucket.async().forEachKey(KeyQuery.all(), listed::add)))
                .isCompleted();
        assertThat(listed).containsExactly("a", "b", "c");
        assertThat(wire.run(bucket.async().forEachKey(KeyQuery.all().withPrefix("gone"), listed::add)))
                .isCompletedExceptionally();
    }

    @Test
    void undeliveredResponsesCountAsPending() {
        List<Runnable> callbacks = new ArrayList<>();
        AsyncBucket<String, String> queuingBucket = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .maxPending(3)
                .executor(callbacks::add)
                .build(wire)
                .bucket("cart", Codec.utf8(), Codec.utf8())
                .async();
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            reads.add(queuingBucket.get("a"));
            wire.run(new CompletableFuture<>());
        }
        assertThat(queuingBucket.get("a")).isCompletedExceptionally();
        assertThat(reads).noneMatch(CompletableFuture::isDone);
        callbacks.forEach(Runnable::run);
        assertThat(reads).allMatch(CompletableFuture::isDone);
        assertThat(queuingBucket.get("a")).isNotCompletedExceptionally();
    }
}
