package io.gramme.client;

import static io.gramme.client.StrongResponses.absent;
import static io.gramme.client.StrongResponses.advance;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.preconditionFailed;
import static io.gramme.client.StrongResponses.result;
import static io.gramme.client.StrongResponses.sentIdentities;
import static io.gramme.client.StrongResponses.tooLate;
import static io.gramme.client.StrongResponses.value;
import static io.gramme.client.StrongResponses.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The requests and results of the operations on strong keys. */
class StrongBucketTest {
    private static final StrongOptions DEFAULTS = StrongOptions.defaults();

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final AsyncStrongBucket<String, Long> bucket =
            cluster.client.strongBucket("b", Codec.utf8(), Codec.decimal()).async();
    private final AtomicInteger functionCalls = new AtomicInteger();

    private void respond(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
    }

    private CompletableFuture<Long> increment() {
        return bucket.update("k", () -> 0L, current -> {
            functionCalls.incrementAndGet();
            return current + 1;
        });
    }

    @Test
    void sendsEachOperationWithItsConditions() {
        respond(value(5, "1"), written(6), written(7), value(8, "-2"), written(9), absent());
        StrongOptions options = DEFAULTS.withTtl(Duration.ofSeconds(3)).withFence(4);

        StrongValue<Long> read = result(cluster, bucket.get("a/..")).orElseThrow();
        StrongValue<Long> swapped = result(cluster, bucket.compareAndSet("k", read, 2L, options));
        result(cluster, bucket.create("k", 3L));
        assertThat(result(cluster, bucket.add("k", -5, options))).isEqualTo(-2);
        result(cluster, bucket.delete("k", options.ifMatch(swapped.etag())));
        assertThat(result(cluster, bucket.settle("k"))).isEmpty();

        assertThat(read).isEqualTo(new StrongValue<>(1L, 5, "\"e5\""));
        assertThat(swapped).isEqualTo(new StrongValue<>(2L, 6, "\"e6\""));
        assertThat(cluster.requests())
                .containsExactly(
                        "GET /v1/strong/b/a%2F%2E%2E",
                        "PUT /v1/strong/b/k?ttl=3000ms",
                        "PUT /v1/strong/b/k",
                        "POST /v1/strong/b/k?add=-5&ttl=3000ms",
                        "DELETE /v1/strong/b/k",
                        "GET /v1/strong/b/k?settle=true");
        assertThat(cluster.request(1).headers())
                .containsEntry("If-Match", "\"e5\"")
                .containsEntry("Gramme-Fence", "4");
        assertThat(cluster.request(2).headers())
                .containsEntry("If-None-Match", "*")
                .doesNotContainKey("Gramme-Fence");
        assertThat(cluster.request(3).headers()).containsEntry("Gramme-Fence", "4");
        assertThat(cluster.request(4).headers())
                .containsEntry("If-Match", "\"e6\"")
                .containsEntry("Gramme-Fence", "4");
    }

    @Test
    void explainsThatAnOlderNodeHasNoStrongKeys() {
        respond(failed(404, "no-such-route", "none"), failed(409, "strong-disabled", "none"));
        assertThat(failure(cluster, bucket.get("k")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("strong keys or locks, which need release 0.4.0");
        assertThat(failure(cluster, bucket.put("k", 1L))).isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void rejectsOptionsThatContradictTheOperation() {
        assertThatThrownBy(() -> bucket.create("k", 1L, DEFAULTS.ifMatch("*"))).hasMessageContaining("remove ifMatch");
        assertThatThrownBy(() -> bucket.update("k", () -> 0L, unchanged -> unchanged, DEFAULTS.withRequestId("a")))
                .hasMessageContaining("no request id");
        assertThatThrownBy(() -> DEFAULTS.withFence(0)).hasMessageContaining("positive");
        assertThatThrownBy(() -> DEFAULTS.withTtl(Duration.ZERO)).hasMessageContaining("at least 1 ms");
        assertThatThrownBy(() -> DEFAULTS.ifMatch("")).hasMessageContaining("not an ETag");
        assertThatThrownBy(() -> DEFAULTS.ifMatch("\"a\"\r\nX: y")).hasMessageContaining("not an ETag");
    }

    @Test
    void anUpdateStartsAgainFromTheValueThatWon() {
        respond(absent(), preconditionFailed(), value(5, "10"), written(6));
        assertThat(result(cluster, increment())).isEqualTo(11);
        assertThat(cluster.request(1).headers()).containsEntry("If-None-Match", "*");
        assertThat(cluster.request(3).headers()).containsEntry("If-Match", "\"e5\"");
        assertThat(sentIdentities(cluster)).containsExactly("id-1 1", "id-2 5");
    }

    @Test
    void anUpdateEndsAfterAnUnknownOutcomeOrAStaleToken() {
        respond(value(5, "10"), ScriptedResult.reset(1), tooLate(9, "unknown"));
        assertThat(((GrammeException) failure(cluster, increment())).outcome()).isEqualTo(Outcome.UNKNOWN);
        respond(value(5, "10"), failed(412, "precondition-failed", "unknown"));
        assertThat(((GrammeException) failure(cluster, increment())).outcome()).isEqualTo(Outcome.UNKNOWN);
        respond(value(5, "10"), failed(412, "fenced", "none"));
        assertThat(failure(cluster, increment())).isInstanceOf(FencedException.class);
        assertThat(functionCalls).hasValue(3);
    }

    @Test
    void aPlainUpdateStartsAgainOnlyIfItsWriteHadNoEffect() {
        ScriptedResult read = ScriptedResult.response(1, 200, Map.of("gramme-context", "c"), ">");
        ScriptedResult conflict = failed(409, "conflict", "none");
        respond(read, conflict, read, ScriptedResult.reset(1), conflict, read, written(1));

        Throwable failure = failure(
                cluster,
                cluster.client
                        .bucket("log", Codec.utf8(), Codec.utf8())
                        .async()
                        .update(
                                "k",
                                () -> "",
                                text -> text + functionCalls.incrementAndGet(),
                                WriteOptions.defaults().rejectingSiblings()));

        assertThat(((ConflictException) failure).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(functionCalls).hasValue(2);
    }

    @Test
    void anUpdateGivesUpAfterItsLastTry() {
        for (int i = 0; i < UpdateLoop.MAX_TRIES; i++) {
            respond(value(5, "10"), preconditionFailed());
        }
        assertThat(failure(cluster, increment())).isInstanceOf(PreconditionFailedException.class);
        assertThat(functionCalls).hasValue(UpdateLoop.MAX_TRIES);
    }

    @Test
    void anUpdateEndsIfItsFunctionThrows() {
        respond(value(5, "10"));
        RuntimeException nested = new PreconditionFailedException(
                Failure.local("precondition-failed", "of another key", Outcome.NONE, false));
        assertThat(failure(cluster, bucket.update("k", () -> 0L, current -> {
                    throw nested;
                })))
                .isSameAs(nested);
    }

    @Test
    void closingTheClientEndsAnUpdateThatIsPausing() {
        respond(value(5, "10"), preconditionFailed());
        CompletableFuture<Long> update = increment();
        while (cluster.listenerEvents.size() < 2) {
            advance(cluster, 1);
        }
        assertThat(cluster.requests()).hasSize(2);
        cluster.client.close();
        assertThat(failure(cluster, update)).hasMessageContaining("the client is closed");
    }

    @Test
    void anUpdateKeepsExpiryMetadataAndUnknownFields() {
        record Seat(String guest) {}
        Map<String, String> headers = Map.of("etag", "\"e\"", "gramme-ttl", "9000ms", "gramme-meta-by", "ann");
        respond(ScriptedResult.response(1, 200, headers, "{\"guest\":\"a\",\"row\":7}"), written(6));
        result(
                cluster,
                cluster.client
                        .strongBucket("b", Codec.utf8(), Codec.json(Seat.class))
                        .async()
                        .update("k", () -> new Seat(""), seat -> new Seat("b")));
        assertThat(cluster.requests()).endsWith("PUT /v1/strong/b/k?ttl=9000ms");
        assertThat(cluster.request(1).headers()).containsEntry("gramme-meta-by", "ann");
        assertThat(new String(cluster.request(1).body(), StandardCharsets.UTF_8))
                .contains("\"guest\":\"b\"", "\"row\":7");
    }

    @Test
    void decodesANumberWithAByteOrderMarkAndALineEnd() {
        byte[] saved = "\uFEFF42\r\n".getBytes(StandardCharsets.UTF_8);
        assertThat(Codec.decimal().decode(saved, "text/plain")).isEqualTo(42);
    }
}
