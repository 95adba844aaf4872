package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The start times of attempts that are not hedged, against one scripted node on virtual time. */
class StartTimesTest {
    private static final long NODE_CLOCK_MILLIS = 1_700_000_000_000L;
    private static final String EXPIRED = "{\"type\":\"attempt-expired\",\"outcome\":\"none\",\"retryable\":true}";
    private static final String LARGE = "x".repeat(100_000);

    private final Queue<Function<SentRequest, ScriptedResult>> next = new ArrayDeque<>();
    private Function<SentRequest, ScriptedResult> usual = sent -> respond(sent, 2, 204, "");
    private boolean sendsClock = true;
    private final VirtualWire wire =
            new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                    ? respond(sent, 1, 503, "")
                    : (next.isEmpty() ? usual : next.remove()).apply(sent));
    private GrammeClient client = client(8);

    private GrammeClient client(int maxAttempts) {
        return GrammeClient.builder()
                .endpoint("127.0.0.1:7070")
                .requestTimeout(Duration.ofSeconds(10))
                .maxAttempts(maxAttempts)
                .build(wire);
    }

    private ScriptedResult respond(SentRequest sent, long millis, int status, String body) {
        Map<String, String> headers = new HashMap<>(Map.of("gramme-context", "c"));
        if (sendsClock) {
            headers.put("gramme-clock", Long.toString(NODE_CLOCK_MILLIS + sent.atMillis() + millis));
        }
        return ScriptedResult.response(millis, status, headers, body);
    }

    private Bucket<String, String> bucket() {
        return client.bucket("cart", Codec.utf8(), Codec.utf8());
    }

    private CompletableFuture<WriteResult> put(String value) {
        return wire.run(bucket().async().put("k", value, Context.none()));
    }

    private void learnClock() {
        put("v").join();
        wire.sent.clear();
    }

    private long millisOfPut(String value) {
        long startNanos = wire.nanos();
        put(value).join();
        return (wire.nanos() - startNanos) / 1_000_000;
    }

    /** Returns the time that each attempt had to start, or -1 if it had no start time. */
    private List<Long> allowedMillis() {
        return wire.dataRequests().stream()
                .map(sent -> {
                    String startBy = sent.request().headers().get("Gramme-Start-By");
                    return startBy == null ? -1 : Long.parseLong(startBy) - NODE_CLOCK_MILLIS - sent.atMillis();
                })
                .toList();
    }

    @Test
    void onlyTheNewestAttemptCountsAndItHasTwiceTheTime() {
        learnClock();
        usual = sent -> respond(sent, 1_500, 204, "");

        assertThat(millisOfPut("v")).isEqualTo(1_000 + 1_500);
        assertThat(allowedMillis()).containsExactly(1_000L, 2_000L);
    }

    @Test
    void anExpiredAttemptDoublesTheTimeEvenIfTheRetryBudgetIsEmpty() {
        learnClock();
        usual = sent -> allowedMillis().size() == 1 ? respond(sent, 1_100, 408, EXPIRED) : respond(sent, 2, 204, "");

        for (int call = 0; call < 2_000; call++) {
            wire.sent.clear();
            put("v").join();
            assertThat(allowedMillis()).as("call %d", call).containsExactly(1_000L, 2_000L);
        }
    }

    @Test
    void firstResponseCountsIfTheClusterSendsNoClock() {
        sendsClock = false;
        learnClock();
        usual = sent -> respond(sent, 1_500, 204, "");

        assertThat(millisOfPut("v")).isEqualTo(1_500);
        assertThat(allowedMillis()).containsExactly(-1L, -1L);
    }

    @Test
    void lastAttemptMayStartUntilTheDeadline() {
        client = client(1);
        learnClock();
        put("v").join();

        assertThat(allowedMillis()).containsExactly(10_000L);
    }

    @Test
    void slowUploadMayStartUntilTheDeadlineAndItsSuccessCounts() {
        learnClock();
        next.add(sent -> respond(sent, 9_500, 204, ""));
        usual = sent -> ScriptedResult.silence();

        assertThat(put(LARGE)).isCompleted();
        assertThat(allowedMillis()).startsWith(10_000L, 9_000L);
    }

    @Test
    void successOfALargeValueWaitsForAnAttemptThatCanStillStart() {
        learnClock();
        next.add(sent -> ScriptedResult.reset(3_000));

        assertThat(millisOfPut(LARGE)).isEqualTo(3_000);
        assertThat(wire.dataRequests()).hasSize(2);
    }

    @Test
    void writeOutlastsTheRefusalsOfANodeThatHasResumed() {
        client = client(1);
        learnClock();
        long recoveredMillis = wire.nanos() / 1_000_000 + 990;
        next.add(sent -> respond(sent, 1, 408, EXPIRED));
        usual = sent -> sent.atMillis() < recoveredMillis
                ? respond(sent, 1, 504, EXPIRED.replace("attempt-expired", "quorum-timeout"))
                : respond(sent, 1, 204, "");

        assertThat(put("v")).isCompleted();
        assertThat(allowedMillis())
                .hasSizeLessThan(20)
                .containsOnlyOnce(10_000L)
                .containsOnly(10_000L, -1L);
    }

    @Test
    void batchWithAnExpiredOperationIsRepeatedWithoutAStartTime() {
        learnClock();
        String written = "{\"status\":204,\"context\":\"c\"}";
        String expired = "{\"status\":408,\"problem\":" + EXPIRED + "}";
        next.add(sent -> respond(sent, 1, 200, "{\"results\":[" + written + "," + expired + "]}"));
        next.add(sent -> respond(sent, 1, 200, "{\"results\":[" + written + "," + written + "]}"));
        Batch batch = client.batch();
        batch.put(bucket(), "a", "v", Context.none());
        CompletableFuture<WriteResult> second = batch.put(bucket(), "b", "v", Context.none());

        wire.run(batch.send()).join();

        assertThat(second).isCompleted();
        assertThat(allowedMillis()).containsExactly(1_000L, -1L);
        assertThat(wire.dataRequests().get(1).request().headers()).containsEntry("Gramme-Repeat", "true");
    }
}
