package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routing, retries, hedges, bounds and outcomes, against scripted nodes on virtual time. */
@Tag("full")
class RequestDispatcherTest {
    private static final Map<String, String> WRITE_HEADERS =
            Map.of("gramme-context", "c1", "gramme-durable", "3; owners=2; hinted=1", "gramme-request-id", "q1");

    private static GrammeClient client(VirtualWire wire, int nodes) {
        return builder(nodes).build(wire);
    }

    private static GrammeClient.Builder builder(int nodes) {
        GrammeClient.Builder builder = GrammeClient.builder();
        for (int i = 0; i < nodes; i++) {
            builder.endpoint("http://127.0.0.1:" + port(i));
        }
        return builder;
    }

    private static int port(int node) {
        return 7070 + 100 * node;
    }

    private static VirtualWire wire(Function<SentRequest, ScriptedResult> script) {
        return new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(0, 503, Map.of(), problem("overloaded", "none"))
                : script.apply(sent));
    }

    private static AsyncBucket<String, String> bucket(GrammeClient client) {
        return client.bucket("cart", Codec.utf8(), Codec.utf8()).async();
    }

    private static Throwable failure(VirtualWire wire, CompletableFuture<?> future) {
        return wire.run(future)
                .handle((value, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                .join();
    }

    private static String problem(String type, String outcome) {
        return "{\"type\":\"https://gramme.io/problems/" + type + "\",\"detail\":\"d\",\"required\":2,\"received\":1,"
                + "\"outcome\":\"" + outcome + "\",\"retryable\":true,\"requestId\":\"q9\"}";
    }

    @Test
    void aWriteReturnsItsContextAndReplicaCounts() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 204, WRITE_HEADERS, ""));
        WriteResult written = wire.run(bucket(client(wire, 1)).put("alice", "x", new Context("c0")))
                .join();
        assertThat(written).isEqualTo(new WriteResult(new Context("c1"), "", 3, 2, 1, "q1"));
        SentRequest request = wire.dataRequests().get(0);
        assertThat(request.request().headers())
                .containsEntry("Gramme-Context", "c0")
                .containsKey("Idempotency-Key");
        assertThat(request.request().target()).isEqualTo("/v1/kv/cart/alice?timeout=2000");
    }

    @Test
    void retriesElsewhereWithTheSameIdempotencyKeyAfterALostResponse() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(sent -> {
            calls.add(1);
            return calls.size() == 1 ? ScriptedResult.reset(5) : ScriptedResult.response(1, 204, WRITE_HEADERS, "");
        });
        wire.run(bucket(client(wire, 2)).put("alice", "x", Context.none())).join();
        assertThat(wire.dataRequests()).hasSize(2);
        assertThat(wire.dataRequests().stream().map(SentRequest::node).distinct())
                .hasSize(2);
        assertThat(wire.dataRequests().stream()
                        .map(attempt -> attempt.request().headers().get("Idempotency-Key"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void anUnknownEarlierAttemptMakesALaterRefusalUnknown() {
        VirtualWire wire =
                wire(sent -> ScriptedResult.response(1, 412, Map.of(), problem("precondition-failed", "none")));
        List<Integer> calls = new ArrayList<>();
        VirtualWire lossyWire = wire(attempt -> {
            calls.add(1);
            return calls.size() == 1
                    ? ScriptedResult.reset(5)
                    : ScriptedResult.response(1, 412, Map.of(), problem("precondition-failed", "none"));
        });
        assertThat(failure(wire, bucket(client(wire, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        assertThat(failure(lossyWire, bucket(client(lossyWire, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void aSilentClusterEndsAtTheDeadlineWithAnUnknownOutcome() {
        VirtualWire wire = wire(sent -> ScriptedResult.silence());
        long startNanos = wire.nanos();
        Throwable failure = failure(wire, bucket(client(wire, 3)).put("a", "x", Context.none()));
        assertThat(failure)
                .isInstanceOfSatisfying(
                        QuorumTimeoutException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        assertThat(Duration.ofNanos(wire.nanos() - startNanos)).isLessThanOrEqualTo(Duration.ofMillis(2_000));
        assertThat(wire.dataRequests()).hasSize(2);
        assertThat(wire.dataRequests().get(1).timeout()).isLessThanOrEqualTo(Duration.ofMillis(1_000));
    }

    @Test
    void waitsAndRetriesAfterATokenExceedsItsRateLimit() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(sent -> {
            calls.add(1);
            return calls.size() == 1
                    ? ScriptedResult.response(1, 429, Map.of("retry-after", "1"), problem("rate-limited", "none"))
                    : ScriptedResult.response(1, 204, WRITE_HEADERS, "");
        });
        wire.run(bucket(client(wire, 2)).put("alice", "x", Context.none())).join();
        assertThat(wire.dataRequests()).hasSize(2);
        assertThat(wire.dataRequests().get(1).atMillis()
                        - wire.dataRequests().get(0).atMillis())
                .isBetween(1_000L, 1_900L);
    }

    @Test
    void aRateLimitBeyondTheDeadlineFailsAtOnceWithoutEffect() {
        VirtualWire wire = wire(
                sent -> ScriptedResult.response(1, 429, Map.of("retry-after", "9"), problem("rate-limited", "none")));
        long startNanos = wire.nanos();
        assertThat(failure(wire, bucket(client(wire, 2)).put("a", "x", Context.none())))
                .isInstanceOfSatisfying(OverloadedException.class, e -> {
                    assertThat(e.outcome()).isEqualTo(Outcome.NONE);
                    assertThat(e.failure().retryAfter()).isEqualTo(Duration.ofSeconds(9));
                });
        assertThat(Duration.ofNanos(wire.nanos() - startNanos)).isLessThan(Duration.ofMillis(100));
    }

    /** A timer that outlives its request retains the request's value until the request's timeout. */
    @Test
    void aRequestThatHasEndedLeavesNoTimer() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(5, 200, WRITE_HEADERS, "x"));
        AsyncBucket<String, String> bucket =
                bucket(builder(3).maxInFlightPerNode(4).build(wire));
        for (int round = 0; round < 20; round++) {
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                futures.add(bucket.put("k" + i, "x", Context.none()));
                futures.add(bucket.get("k" + i));
            }
            futures.forEach(future -> wire.run(future).join());
            assertThat(wire.pendingTimers()).isZero();
        }
    }

    /** The late response arrives during the backoff before a retry. */
    @Test
    void aRequestCompletedByALateResponseLeavesNoTimer() {
        VirtualWire wire = wire(sent -> sent.request().target().endsWith("timeout=5000")
                ? ScriptedResult.response(1_500, 204, WRITE_HEADERS, "")
                : ScriptedResult.response(1, 429, Map.of("retry-after", "2"), problem("rate-limited", "none")));
        AsyncBucket<String, String> bucket =
                bucket(builder(2).requestTimeout(Duration.ofSeconds(5)).build(wire));
        assertThat(wire.run(bucket.put("k", "x", Context.none()))).isCompleted();
        assertThat(wire.dataRequests()).hasSize(2);
        assertThat(wire.pendingTimers()).isZero();
    }

    /** On overloaded machines, a request would never complete if each attempt were abandoned after a second. */
    @Test
    void aRequestGetsItsFullTimeoutWhenAllNodesAreSlow() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1_500, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(builder(3).build(wire));
        for (int i = 0; i < 1_000; i++) {
            assertThat(wire.run(bucket.put("k" + i, "x", Context.none())))
                    .as("write %s", i)
                    .isCompleted();
        }
        assertThat(wire.dataRequests())
                .as("slow nodes receive few extra attempts")
                .hasSizeBetween(1_100, 1_400);
    }

    /** Nodes reject a timeout of more than a minute. */
    @Test
    void capsTheTimeoutParameterAtTheNodesMaximum() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket =
                bucket(builder(3).requestTimeout(Duration.ofMinutes(5)).build(wire));
        assertThat(wire.run(bucket.put("k", "x", Context.none()))).isCompleted();
        assertThat(wire.dataRequests().get(0).request().target()).endsWith("?timeout=60000");
    }

    /** The first attempt may have been applied, or may still be, so the refusal of the second proves nothing. */
    @Test
    void aRefusalWhileAnEarlierAttemptIsInFlightIsUnknown() {
        VirtualWire wire = wire(sent -> sent.request().target().endsWith("timeout=2000")
                ? ScriptedResult.silence()
                : ScriptedResult.response(1, 412, Map.of(), problem("precondition-failed", "none")));
        assertThat(failure(wire, bucket(client(wire, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void anUnresponsiveNodeGetsOnlyProbesAfterTheFirstRequests() {
        VirtualWire wire = new VirtualWire(sent -> sent.node().getPort() == port(0)
                ? ScriptedResult.silence()
                : ScriptedResult.response(5, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(builder(3).build(wire));
        runPutRounds(wire, bucket, 2_000);
        long detectedMillis = wire.dataRequests().get(0).atMillis() + 1_000;
        assertThat(firstNodeRequestMillis(wire.dataRequests(), detectedMillis)).isEmpty();
        List<Long> probeMillis = firstNodeRequestMillis(wire.sent, detectedMillis);
        assertThat(probeMillis).hasSizeGreaterThan(1);
        for (int i = 1; i < probeMillis.size(); i++) {
            assertThat(probeMillis.get(i) - probeMillis.get(i - 1))
                    .as("%s", probeMillis)
                    .isGreaterThanOrEqualTo(1_000);
        }
    }

    /** Requests sent to the node before it recovered are lost, and their timeouts may be much longer. */
    @ParameterizedTest
    @ValueSource(ints = {2, 60})
    void aRecoveredNodeReceivesRequestsAgain(int requestTimeoutSeconds) {
        boolean[] isUnresponsive = {true};
        VirtualWire wire =
                new VirtualWire(sent -> isUnresponsive[0] && sent.node().getPort() == port(0)
                        ? ScriptedResult.silence()
                        : ScriptedResult.response(5, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(builder(3)
                .requestTimeout(Duration.ofSeconds(requestTimeoutSeconds))
                .build(wire));
        runPutRounds(wire, bucket, 400);
        isUnresponsive[0] = false;
        long recoveredMillis = wire.nanos() / 1_000_000;
        runPutRounds(wire, bucket, 1_500);
        List<Long> requestTimes = firstNodeRequestMillis(wire.dataRequests(), recoveredMillis);
        assertThat(requestTimes).isNotEmpty();
        // The client backs off from the node for at most five seconds, and its last probe may have waited for one
        // second.
        assertThat(requestTimes.get(0) - recoveredMillis).isLessThanOrEqualTo(6_100);
    }

    private static void runPutRounds(VirtualWire wire, AsyncBucket<String, String> bucket, int rounds) {
        for (int round = 0; round < rounds; round++) {
            List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                puts.add(bucket.put("k" + i, "x", Context.none()));
            }
            puts.forEach(put -> wire.run(put).join());
        }
    }

    /** Returns the times of the requests to the first node, from the given time on. */
    private static List<Long> firstNodeRequestMillis(List<SentRequest> sent, long fromMillis) {
        return sent.stream()
                .filter(request -> request.node().getPort() == port(0))
                .map(SentRequest::atMillis)
                .filter(atMillis -> atMillis >= fromMillis)
                .toList();
    }

    @Test
    void limitsRetriesToTheBudgetWhenTheClusterFails() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(1, 503, Map.of(), problem("quorum-failed", "partial")));
        AsyncBucket<String, String> bucket =
                bucket(builder(3).maxInFlightPerNode(10).build(wire));
        for (int i = 0; i < 200; i++) {
            Throwable failure = failure(wire, bucket.put("a", "x", Context.none()));
            assertThat(failure)
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.failure().received()).isEqualTo(1));
        }
        // 200 first attempts, ten initial retry tokens, and one more token for every ten requests.
        assertThat(wire.dataRequests()).hasSizeBetween(225, 232);
    }

    @Test
    void requestsBeyondTheBoundAreRefusedAtOnce() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(10, 204, WRITE_HEADERS, ""));
        GrammeClient client =
                builder(1).maxPending(8).maxInFlightPerNode(4).maxAttempts(10).build(wire);
        List<CompletableFuture<WriteResult>> futures = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            futures.add(bucket(client).put("a", "x", Context.none()));
        }
        // The first request fetches the ring, and it occupies a slot like any other.
        assertThat(wire.sent).hasSize(4);
        assertThat(futures.stream().filter(CompletableFuture::isCompletedExceptionally))
                .hasSize(4_992);
        futures.forEach(future -> failure(wire, future));
        assertThat(futures.stream().filter(future -> !future.isCompletedExceptionally()))
                .hasSize(8);
        assertThat(failure(wire, futures.get(4_999)))
                .isInstanceOfSatisfying(
                        OverloadedException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        wire.run(bucket(client).put("a", "x", Context.none())).join();
    }

    @Test
    void retriesEveryRequestWhenANodeDiesUnderLoad() {
        VirtualWire wire = wire(sent -> sent.node().getPort() == port(0)
                ? ScriptedResult.reset(5)
                : ScriptedResult.response(5, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 120)
                .mapToObj(i -> bucket.put("k" + i, "v", Context.none()))
                .toList();
        puts.forEach(put -> assertThat(wire.run(put)).isCompletedWithValueMatching(written -> written.durable() == 3));
        assertThat(wire.dataRequests().stream().filter(attempt -> attempt.node().getPort() == port(0)))
                .hasSizeGreaterThan(10);
    }

    @Test
    void aNodeWithAFullDiskFailsNoWriteAndServesReads() {
        boolean[] isDiskFull = {true};
        VirtualWire wire = wire(sent -> isDiskFull[0]
                        && sent.node().getPort() == port(0)
                        && sent.request().method().equals("PUT")
                ? ScriptedResult.response(1, 507, Map.of(), problem("disk-full", "none"))
                : ScriptedResult.response(5, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        for (int i = 0; i < 400; i++) {
            assertThat(wire.run(bucket.put("k" + i, "v", Context.none())))
                    .as("write %s", i)
                    .isCompleted();
        }
        long refusals = wire.dataRequests().stream()
                .filter(attempt -> attempt.node().getPort() == port(0))
                .count();
        assertThat(refusals).isBetween(1L, 5L);

        isDiskFull[0] = false;
        long recoveredMillis = wire.nanos() / 1_000_000;
        runPutRounds(wire, bucket, 500);
        assertThat(firstNodeRequestMillis(wire.dataRequests(), recoveredMillis))
                .as("the node receives requests again")
                .isNotEmpty();
    }

    @Test
    void aColdNodeGetsFewRequestsUntilItIsWarm() {
        int[] coldLatencyMillis = {20};
        VirtualWire wire = wire(sent -> {
            boolean cold = sent.node().getPort() == port(0);
            return ScriptedResult.response(cold ? coldLatencyMillis[0] : 1, 204, WRITE_HEADERS, "");
        });
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        runPutRounds(wire, bucket, 1_000);
        assertThat(requestShare(wire, 0)).isLessThan(0.05);
        coldLatencyMillis[0] = 1;
        runPutRounds(wire, bucket, 1_000);
        wire.sent.clear();
        runPutRounds(wire, bucket, 1_000);
        assertThat(requestShare(wire, 0)).isBetween(0.2, 0.5);
    }

    private static double requestShare(VirtualWire wire, int node) {
        long nodeRequests = wire.dataRequests().stream()
                .filter(sent -> sent.node().getPort() == port(node))
                .count();
        return (double) nodeRequests / wire.dataRequests().size();
    }

    @Test
    void queuesRequestsBeyondThePerNodeLimit() {
        VirtualWire wire = wire(sent -> ScriptedResult.response(10, 204, WRITE_HEADERS, ""));
        GrammeClient client = builder(1).maxInFlightPerNode(2).build(wire);
        wire.run(bucket(client).put("settles", "the ring", Context.none()));
        wire.sent.clear();
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 10)
                .mapToObj(i -> bucket(client).put("k" + i, "v", Context.none()))
                .toList();
        assertThat(wire.dataRequests()).hasSize(2);
        puts.forEach(put -> assertThat(wire.run(put)).isCompleted());
        assertThat(wire.dataRequests()).extracting(SentRequest::atMillis).isSorted();
        assertThat(wire.dataRequests().stream()
                        .collect(Collectors.groupingBy(SentRequest::atMillis, Collectors.counting())))
                .hasSize(5)
                .allSatisfy((millis, count) -> assertThat(count).isEqualTo(2));
    }

    @Test
    void aRequestThatTimesOutInTheQueueIsReportedAsUnsent() {
        VirtualWire wire = wire(sent -> sent.request().target().contains("settles")
                ? ScriptedResult.response(1, 204, WRITE_HEADERS, "")
                : ScriptedResult.silence());
        GrammeClient client = builder(1).maxInFlightPerNode(1).maxAttempts(1).build(wire);
        wire.run(bucket(client).put("settles", "the ring", Context.none()));
        wire.sent.clear();
        CompletableFuture<WriteResult> first = bucket(client).put("a", "v", Context.none());
        CompletableFuture<WriteResult> second = bucket(client).put("b", "v", Context.none());
        assertThat(failure(wire, first)).isInstanceOf(QuorumTimeoutException.class);
        assertThat(failure(wire, second))
                .isInstanceOfSatisfying(
                        OverloadedException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        assertThat(wire.dataRequests()).hasSize(1);
    }

    @Test
    void aSlowReadIsHedgedAndTheFirstResponseWins() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(sent -> {
            calls.add(1);
            return ScriptedResult.response(calls.size() == 101 ? 900 : 3, 200, Map.of("gramme-context", "c"), "v");
        });
        AsyncBucket<String, String> bucket = bucket(client(wire, 2));
        for (int i = 0; i < 100; i++) {
            wire.run(bucket.get("a")).join();
        }
        long startNanos = wire.nanos();
        Optional<Versioned<String>> value = wire.run(bucket.get("a")).join();
        assertThat(value.orElseThrow().value()).isEqualTo("v");
        assertThat(Duration.ofNanos(wire.nanos() - startNanos)).isLessThan(Duration.ofMillis(20));
        List<SentRequest> dataRequests = wire.dataRequests();
        assertThat(dataRequests).hasSize(102);
        assertThat(dataRequests.get(100).node())
                .isNotEqualTo(dataRequests.get(101).node());
    }

    @Test
    void requestsGoToOwnersOnceTheRingIsKnownAndToOthersWhenOwnersFail() {
        String rows = IntStream.range(0, 16)
                .mapToObj(p -> "[" + p % 4 + "," + (p + 1) % 4 + "]")
                .collect(Collectors.joining(","));
        String members = IntStream.range(0, 4)
                .mapToObj(i -> "{\"index\":" + i + ",\"state\":\"alive\",\"data\":\"127.0.0.1:" + port(i) + "\"}")
                .collect(Collectors.joining(","));
        String ring = "{\"epoch\":\"3\",\"partitions\":16,\"members\":[" + members + "],\"rows\":[" + rows + "]}";
        boolean[] ownersFail = {false};
        VirtualWire wire = new VirtualWire(attempt -> {
            if (attempt.request().target().startsWith("/v1/ring")) {
                return ScriptedResult.response(0, 200, Map.of(), ring);
            }
            return ownersFail[0] && isOwner(attempt)
                    ? ScriptedResult.refused()
                    : ScriptedResult.response(1, 404, Map.of(), "");
        });
        GrammeClient client = client(wire, 1);
        wire.run(bucket(client).get("warm")).join();
        for (int i = 0; i < 200; i++) {
            wire.run(bucket(client).get("k" + i)).join();
        }
        assertThat(wire.dataRequests().subList(1, 201)).allMatch(RequestDispatcherTest::isOwner);
        assertThat(wire.dataRequests().stream().map(SentRequest::node).distinct())
                .hasSize(4);
        wire.sent.clear();
        for (int i = 0; i < 20; i++) {
            wire.run(bucket(client).create("k0", "v"));
            wire.run(bucket(client)
                    .put("k0", "v", Context.none(), WriteOptions.defaults().rejectingSiblings()));
        }
        int firstOwner = port(new Partitions(16).of(Key.of("cart", "k0")) % 4);
        assertThat(wire.dataRequests())
                .as("conditional writes")
                .hasSize(40)
                .allMatch(sent -> sent.node().getPort() == firstOwner);
        ownersFail[0] = true;
        assertThat(wire.run(bucket(client).get("k0")).join()).isEmpty();
        assertThat(isOwner(wire.dataRequests().get(wire.dataRequests().size() - 1)))
                .isFalse();
    }

    private static boolean isOwner(SentRequest sent) {
        String target = sent.request().target();
        String name = target.substring("/v1/kv/cart/".length(), target.indexOf('?'));
        int partition = new Partitions(16).of(Key.of("cart", name));
        int port = sent.node().getPort();
        return port == port(partition % 4) || port == port((partition + 1) % 4);
    }
}
