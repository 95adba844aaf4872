package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Hedges and the avoidance of stalled nodes, against three scripted nodes on virtual time. */
class HedgingTest {
    private static final long NODE_CLOCK_MILLIS = 1_700_000_000_000L;
    private static final int WARM_CALLS = 60;

    private final Queue<Function<SentRequest, ScriptedResult>> next = new ArrayDeque<>();
    private Function<SentRequest, ScriptedResult> usual = sent -> success(sent, 2);
    private int deadPort;
    private final VirtualWire wire = new VirtualWire(this::respond);
    private final GrammeClient client = GrammeClient.builder()
            .endpoint("127.0.0.1:7070")
            .endpoint("127.0.0.1:7170")
            .endpoint("127.0.0.1:7270")
            .build(wire);
    private final AsyncBucket<String, String> bucket =
            client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
    private final Supplier<CompletableFuture<?>> put = () -> bucket.put("k", "v", Context.none());
    private final Supplier<CompletableFuture<?>> get = () -> bucket.get("k");

    private ScriptedResult respond(SentRequest sent) {
        if (sent.node().getPort() == deadPort) {
            return ScriptedResult.refused();
        }
        if (sent.request().target().startsWith("/v1/ring")) {
            return ScriptedResult.response(1, 503, Map.of(), "");
        }
        return (next.isEmpty() ? usual : next.remove()).apply(sent);
    }

    private static ScriptedResult success(SentRequest sent, long millis) {
        String time = Long.toString(NODE_CLOCK_MILLIS + sent.atMillis() + millis);
        boolean isRead = sent.request().method().equals("GET");
        return ScriptedResult.response(
                millis, isRead ? 200 : 204, Map.of("gramme-context", "c", "gramme-time", time), isRead ? "v" : "");
    }

    private static ScriptedResult problem(long millis, int status, String type) {
        String document = "{\"type\":\"" + type + "\",\"outcome\":\"none\",\"retryable\":true}";
        return ScriptedResult.response(millis, status, Map.of(), document);
    }

    private void warmUp(Supplier<CompletableFuture<?>> call) {
        for (int i = 0; i < WARM_CALLS; i++) {
            wire.run(call.get()).join();
        }
        wire.sent.clear();
    }

    private long millisOf(Supplier<CompletableFuture<?>> call) {
        long startNanos = wire.nanos();
        wire.run(call.get()).join();
        return (wire.nanos() - startNanos) / 1_000_000;
    }

    private void runConcurrently(Supplier<CompletableFuture<?>> call, int count) {
        wire.run(CompletableFuture.allOf(Stream.generate(call).limit(count).toArray(CompletableFuture[]::new)))
                .join();
    }

    @Test
    void hedgeOfAWriteBeginsWhenItsFirstAttemptCanNoLongerStart() {
        warmUp(put);
        next.add(sent -> ScriptedResult.silence());

        assertThat(millisOf(put)).isEqualTo(15 + 2);

        List<SentRequest> attempts = wire.dataRequests();
        assertThat(attempts).extracting(SentRequest::node).hasSize(2).doesNotHaveDuplicates();
        Map<String, String> first = attempts.get(0).request().headers();
        assertThat(first)
                .containsEntry(
                        "Gramme-Start-By",
                        Long.toString(NODE_CLOCK_MILLIS + attempts.get(1).atMillis()));
        assertThat(attempts.get(1).request().headers())
                .containsEntry("Idempotency-Key", first.get("Idempotency-Key"))
                .containsEntry("Gramme-Repeat", "true");
    }

    @Test
    void writeWaitsForItsHedgeAlthoughTheReplacedAttemptSucceeds() {
        warmUp(put);
        next.add(sent -> success(sent, 16));
        next.add(sent -> success(sent, 10));

        assertThat(millisOf(put)).isEqualTo(15 + 10);
    }

    @Test
    void readTakesTheFirstResponse() {
        warmUp(get);
        next.add(sent -> success(sent, 16));
        next.add(sent -> success(sent, 10));

        assertThat(millisOf(get)).isEqualTo(16);
    }

    @Test
    void hedgeThatStallsTooIsHedgedAfterTwiceTheDelay() {
        warmUp(put);
        next.add(sent -> ScriptedResult.silence());
        next.add(sent -> ScriptedResult.silence());

        assertThat(millisOf(put)).isEqualTo(15 + 30 + 2);
    }

    @Test
    void expiredAttemptIsRetriedAtOnceWithoutAStartTime() {
        warmUp(put);
        next.add(sent -> problem(1, 408, "attempt-expired"));

        assertThat(millisOf(put)).isEqualTo(1 + 2);
        assertThat(wire.dataRequests().get(1).request().headers()).doesNotContainKey("Gramme-Start-By");
    }

    @Test
    void retryAfterALostConnectionWaitsUntilTheFirstAttemptCanNoLongerStart() {
        usual = sent -> success(sent, 100);
        warmUp(put);
        next.add(sent -> ScriptedResult.reset(1));

        wire.run(put.get()).join();

        List<SentRequest> attempts = wire.dataRequests();
        assertThat(NODE_CLOCK_MILLIS + attempts.get(1).atMillis())
                .isEqualTo(Long.parseLong(attempts.get(0).request().headers().get("Gramme-Start-By")));
    }

    @Test
    void conditionalWriteIsNotHedged() {
        Supplier<CompletableFuture<?>> create = () -> bucket.create("k", "v");
        warmUp(create);
        next.add(sent -> success(sent, 500));

        assertThat(millisOf(create)).isEqualTo(500);
        assertThat(wire.dataRequests()).hasSize(1);
    }

    @Test
    void stalledNodeGetsNoFurtherRequest() {
        warmUp(put);
        usual = sent -> sent.node().getPort() == 7070 ? ScriptedResult.silence() : success(sent, 2);

        for (int i = 0; i < 20; i++) {
            runConcurrently(put, 8);
        }

        long firstMillis = wire.dataRequests().get(0).atMillis();
        assertThat(wire.dataRequests())
                .filteredOn(sent -> sent.node().getPort() == 7070)
                .isNotEmpty()
                .allMatch(sent -> sent.atMillis() == firstMillis);
    }

    @Test
    void pausedNodeGetsNoRequestWhileTheOthersAreLate() {
        warmUp(put);
        usual = sent -> sent.node().getPort() == 7070 ? ScriptedResult.silence() : success(sent, 2);
        warmUp(put);
        usual = sent -> sent.node().getPort() == 7070 ? ScriptedResult.silence() : success(sent, 300);
        Stream.generate(put).limit(8).forEach(unused -> {});
        CompletableFuture<Void> late = new CompletableFuture<>();
        wire.after(Duration.ofMillis(100), () -> late.complete(null));
        wire.run(late).join();

        runConcurrently(put, 30);

        assertThat(wire.dataRequests()).noneMatch(sent -> sent.node().getPort() == 7070);
    }

    @Test
    void queuedRequestsWaitForLateNodesAndIgnoreTheFreeSlotsOfADeadOne() {
        deadPort = 7070;
        warmUp(get);
        long resumeMillis = wire.nanos() / 1_000_000 + 1_200;
        usual = sent -> success(sent, Math.max(2, resumeMillis - wire.nanos() / 1_000_000));
        CompletableFuture<?>[] burst = Stream.generate(get).limit(600).toArray(CompletableFuture[]::new);

        assertThat(wire.run(CompletableFuture.allOf(burst))).isCompleted();
        assertThat(wire.dataRequests()).noneMatch(sent -> sent.node().getPort() == deadPort);
    }

    @Test
    void delayFollowsTheLatencyOfEachBucket() {
        warmUp(put);
        AsyncBucket<String, String> far =
                client.bucket("far", Codec.utf8(), Codec.utf8()).async();
        usual = sent -> success(sent, 80);

        for (int i = 0; i < 100; i++) {
            wire.run(far.put("k", "v", Context.none())).join();
        }

        assertThat(wire.dataRequests()).hasSize(100);
    }

    @Test
    void slowdownOfAllNodesCausesFewHedges() {
        warmUp(put);
        usual = sent -> success(sent, 200);

        for (int i = 0; i < 50; i++) {
            runConcurrently(put, 40);
        }

        assertThat(wire.dataRequests()).hasSizeLessThanOrEqualTo(2_000 + 100);
    }

    @Test
    void rejectionForOverloadSuspendsHedges() {
        warmUp(get);
        next.add(sent -> problem(1, 503, "overloaded"));
        wire.run(get.get()).join();
        next.add(sent -> success(sent, 500));

        assertThat(millisOf(get)).isEqualTo(500);
    }

    @Test
    void pauseOfTheClientCausesNoHedge() {
        warmUp(put);
        next.add(sent -> success(sent, 16));
        CompletableFuture<?> call = put.get();

        wire.jumpClock(Duration.ofMillis(300));
        wire.run(call).join();

        assertThat(wire.dataRequests()).hasSize(1);
    }

    @Test
    void forgetsTheLatenciesAtTheLimitOfKinds() {
        warmUp(get);
        for (int i = 0; i < Hedging.MAX_KINDS; i++) {
            wire.run(client.bucket("b" + i, Codec.utf8(), Codec.utf8()).async().get("k"))
                    .join();
        }
        next.add(sent -> success(sent, 500));

        assertThat(millisOf(get)).isEqualTo(500);
    }
}
