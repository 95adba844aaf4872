package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node that refuses every request as overloaded, on virtual time. */
class OverloadPausesTest {
    private final VirtualWire wire = new VirtualWire(sent ->
            ScriptedResult.response(1, 503, Map.of("retry-after", "1"), StrongResponses.problem("overloaded", "none")));
    private final GrammeClient.Builder builder = GrammeClient.builder().endpoint("http://127.0.0.1:7070");

    private AsyncBucket<String, String> bucket(int timeoutSeconds) {
        return builder.requestTimeout(Duration.ofSeconds(timeoutSeconds))
                .build(wire)
                .bucket("cart", Codec.utf8(), Codec.utf8())
                .async();
    }

    private long spanOfAttemptsMillis(CompletableFuture<?> call) {
        assertThat(wire.run(call)).isCompletedExceptionally();
        List<SentRequest> sent = wire.dataRequests();
        return sent.get(sent.size() - 1).atMillis() - sent.get(0).atMillis();
    }

    @Test
    void aReadSlowsDownAndContinuesUntilItsTimeout() {
        assertThat(spanOfAttemptsMillis(bucket(60).get("k"))).isBetween(58_000L, 60_000L);
        assertThat(wire.dataRequests()).hasSizeLessThan(68);
    }

    @Test
    void aChangeStopsAtTheEndOfTheRetryWindow() {
        assertThat(spanOfAttemptsMillis(bucket(60).put("k", "v", Context.none())))
                .isBetween(48_000L, 50_000L);
    }

    @Test
    void anExplicitAttemptLimitApplies() {
        builder.maxAttempts(8);
        assertThat(wire.run(bucket(60).get("k"))).isCompletedExceptionally();
        assertThat(wire.dataRequests()).hasSize(8);
    }

    @Test
    void onlyTheRetryBudgetPaysForPausesBelowRetryAfter() {
        AsyncBucket<String, String> bucket = bucket(1);
        List<CompletableFuture<?>> gets = IntStream.range(0, 200)
                .<CompletableFuture<?>>mapToObj(i -> bucket.get("k" + i))
                .toList();
        gets.forEach(get -> assertThat(wire.run(get)).isCompletedExceptionally());
        assertThat(wire.dataRequests()).as("200 calls and 256 tokens").hasSizeLessThanOrEqualTo(456);
    }
}
