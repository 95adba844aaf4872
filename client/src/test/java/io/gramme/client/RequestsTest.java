package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.client.VirtualWire.Sent;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routing, retries, hedges, bounds and outcomes, against scripted nodes on virtual time. */
class RequestsTest {
    private static final Map<String, String> WRITTEN =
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

    private static VirtualWire wire(Function<Sent, Fate> script) {
        return new VirtualWire(one -> one.request().target().startsWith("/v1/ring")
                ? Fate.response(0, 503, Map.of(), problem("overloaded", "none"))
                : script.apply(one));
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
        VirtualWire wire = wire(one -> Fate.response(1, 204, WRITTEN, ""));
        WriteResult written = wire.run(bucket(client(wire, 1)).put("alice", "x", new Context("c0")))
                .join();
        assertThat(written).isEqualTo(new WriteResult(new Context("c1"), "", 3, 2, 1, "q1"));
        Sent sent = wire.data().get(0);
        assertThat(sent.request().headers())
                .containsEntry("Gramme-Context", "c0")
                .containsKey("Idempotency-Key");
        assertThat(sent.request().target()).isEqualTo("/v1/kv/cart/alice?timeout=2000");
    }

    @Test
    void retriesElsewhereWithTheSameIdempotencyKeyAfterALostResponse() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(one -> {
            calls.add(1);
            return calls.size() == 1 ? Fate.reset(5) : Fate.response(1, 204, WRITTEN, "");
        });
        wire.run(bucket(client(wire, 2)).put("alice", "x", Context.none())).join();
        assertThat(wire.data()).hasSize(2);
        assertThat(wire.data().stream().map(Sent::node).distinct()).hasSize(2);
        assertThat(wire.data().stream()
                        .map(one -> one.request().headers().get("Idempotency-Key"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void anUnknownEarlierAttemptMakesALaterRefusalUnknown() {
        VirtualWire wire = wire(one -> Fate.response(1, 412, Map.of(), problem("precondition-failed", "none")));
        List<Integer> calls = new ArrayList<>();
        VirtualWire lossy = wire(one -> {
            calls.add(1);
            return calls.size() == 1
                    ? Fate.reset(5)
                    : Fate.response(1, 412, Map.of(), problem("precondition-failed", "none"));
        });
        assertThat(failure(wire, bucket(client(wire, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        assertThat(failure(lossy, bucket(client(lossy, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void aSilentClusterEndsAtTheDeadlineWithAnUnknownOutcome() {
        VirtualWire wire = wire(one -> Fate.silence());
        long startNanos = wire.nanos();
        Throwable failure = failure(wire, bucket(client(wire, 3)).put("a", "x", Context.none()));
        assertThat(failure)
                .isInstanceOfSatisfying(
                        QuorumTimeoutException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
        assertThat(Duration.ofNanos(wire.nanos() - startNanos)).isLessThanOrEqualTo(Duration.ofMillis(2_000));
        assertThat(wire.data()).hasSize(2);
        assertThat(wire.data().get(1).timeout()).isLessThanOrEqualTo(Duration.ofMillis(1_000));
    }

    @Test
    void waitsAndRetriesAfterATokenExceedsItsRateLimit() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(one -> {
            calls.add(1);
            return calls.size() == 1
                    ? Fate.response(1, 429, Map.of("retry-after", "1"), problem("rate-limited", "none"))
                    : Fate.response(1, 204, WRITTEN, "");
        });
        wire.run(bucket(client(wire, 2)).put("alice", "x", Context.none())).join();
        assertThat(wire.data()).hasSize(2);
        assertThat(wire.data().get(1).atMillis() - wire.data().get(0).atMillis())
                .isBetween(1_000L, 1_900L);
    }

    @Test
    void aRateLimitBeyondTheDeadlineFailsAtOnceWithoutEffect() {
        VirtualWire wire =
                wire(one -> Fate.response(1, 429, Map.of("retry-after", "9"), problem("rate-limited", "none")));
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
        VirtualWire wire = wire(one -> Fate.response(5, 200, WRITTEN, "x"));
        AsyncBucket<String, String> bucket =
                bucket(builder(3).maxInFlightPerNode(4).build(wire));
        for (int round = 0; round < 20; round++) {
            List<CompletableFuture<?>> all = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                all.add(bucket.put("k" + i, "x", Context.none()));
                all.add(bucket.get("k" + i));
            }
            all.forEach(one -> wire.run(one).join());
            assertThat(wire.timers()).isZero();
        }
    }

    /** The late response arrives during the backoff before a retry. */
    @Test
    void aRequestCompletedByALateResponseLeavesNoTimer() {
        VirtualWire wire = wire(one -> one.request().target().endsWith("timeout=5000")
                ? Fate.response(1_500, 204, WRITTEN, "")
                : Fate.response(1, 429, Map.of("retry-after", "2"), problem("rate-limited", "none")));
        AsyncBucket<String, String> bucket =
                bucket(builder(2).requestTimeout(Duration.ofSeconds(5)).build(wire));
        assertThat(wire.run(bucket.put("k", "x", Context.none()))).isCompleted();
        assertThat(wire.data()).hasSize(2);
        assertThat(wire.timers()).isZero();
    }

    /** On overloaded machines, a request would never complete if each attempt were abandoned after a second. */
    @Test
    void aRequestGetsItsFullTimeoutWhenAllNodesAreSlow() {
        VirtualWire wire = wire(one -> Fate.response(1_500, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket = bucket(builder(3).build(wire));
        for (int i = 0; i < 1_000; i++) {
            assertThat(wire.run(bucket.put("k" + i, "x", Context.none())))
                    .as("write %s", i)
                    .isCompleted();
        }
        assertThat(wire.data()).as("who is slow is asked no more often").hasSizeBetween(1_100, 1_400);
    }

    /** Nodes reject a timeout of more than a minute. */
    @Test
    void capsTheTimeoutParameterAtTheNodesMaximum() {
        VirtualWire wire = wire(one -> Fate.response(1, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket =
                bucket(builder(3).requestTimeout(Duration.ofMinutes(5)).build(wire));
        assertThat(wire.run(bucket.put("k", "x", Context.none()))).isCompleted();
        assertThat(wire.data().get(0).request().target()).endsWith("?timeout=60000");
    }

    /** The first attempt may have been applied, or may still be, so the refusal of the second proves nothing. */
    @Test
    void aRefusalWhileAnEarlierAttemptIsInFlightIsUnknown() {
        VirtualWire wire = wire(one -> one.request().target().endsWith("timeout=2000")
                ? Fate.silence()
                : Fate.response(1, 412, Map.of(), problem("precondition-failed", "none")));
        assertThat(failure(wire, bucket(client(wire, 2)).create("a", "x")))
                .isInstanceOfSatisfying(
                        PreconditionFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void anUnresponsiveNodeGetsOnlyProbesAfterTheFirstRequests() {
        VirtualWire wire = new VirtualWire(
                one -> one.node().getPort() == port(0) ? Fate.silence() : Fate.response(5, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket = bucket(builder(3).build(wire));
        rounds(wire, bucket, 2_000);
        long known = wire.data().get(0).atMillis() + 1_000;
        assertThat(toFirst(wire.data(), known)).isEmpty();
        List<Long> probes = toFirst(wire.sent, known);
        assertThat(probes).hasSizeGreaterThan(1);
        for (int i = 1; i < probes.size(); i++) {
            assertThat(probes.get(i) - probes.get(i - 1)).as("%s", probes).isGreaterThanOrEqualTo(1_000);
        }
    }

    /** Requests sent to the node before it recovered are lost, and their timeouts may be much longer. */
    @ParameterizedTest
    @ValueSource(ints = {2, 60})
    void aRecoveredNodeReceivesRequestsAgain(int requestSeconds) {
        boolean[] still = {true};
        VirtualWire wire = new VirtualWire(one ->
                still[0] && one.node().getPort() == port(0) ? Fate.silence() : Fate.response(5, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket = bucket(
                builder(3).requestTimeout(Duration.ofSeconds(requestSeconds)).build(wire));
        rounds(wire, bucket, 400);
        still[0] = false;
        long back = wire.nanos() / 1_000_000;
        rounds(wire, bucket, 1_500);
        List<Long> requestTimes = toFirst(wire.data(), back);
        assertThat(requestTimes).isNotEmpty();
        // The client backs off from the node for at most five seconds, and its last probe may have waited for one
        // second.
        assertThat(requestTimes.get(0) - back).isLessThanOrEqualTo(6_100);
    }

    private static void rounds(VirtualWire wire, AsyncBucket<String, String> bucket, int rounds) {
        for (int round = 0; round < rounds; round++) {
            List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                puts.add(bucket.put("k" + i, "x", Context.none()));
            }
            puts.forEach(put -> wire.run(put).join());
        }
    }

    /** Returns the times of the requests to the first node, from the given time on. */
    private static List<Long> toFirst(List<Sent> sent, long fromMillis) {
        return sent.stream()
                .filter(one -> one.node().getPort() == port(0))
                .map(Sent::atMillis)
                .filter(at -> at >= fromMillis)
                .toList();
    }

    @Test
    void aFailingClusterIsLoadedByABoundedShareOfRetries() {
        VirtualWire wire = wire(one -> Fate.response(1, 503, Map.of(), problem("quorum-failed", "partial")));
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
        assertThat(wire.data()).hasSizeBetween(225, 232);
    }

    @Test
    void requestsBeyondTheBoundAreRefusedAtOnce() {
        VirtualWire wire = wire(one -> Fate.response(10, 204, WRITTEN, ""));
        GrammeClient client =
                builder(1).maxPending(8).maxInFlightPerNode(4).maxAttempts(10).build(wire);
        List<CompletableFuture<WriteResult>> all = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            all.add(bucket(client).put("a", "x", Context.none()));
        }
        // The first request fetches the ring, and it occupies a slot like any other.
        assertThat(wire.sent).hasSize(4);
        assertThat(all.stream().filter(CompletableFuture::isCompletedExceptionally))
                .hasSize(4_992);
        all.forEach(future -> failure(wire, future));
        assertThat(all.stream().filter(future -> !future.isCompletedExceptionally()))
                .hasSize(8);
        assertThat(failure(wire, all.get(4_999)))
                .isInstanceOfSatisfying(
                        OverloadedException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NONE));
        wire.run(bucket(client).put("a", "x", Context.none())).join();
    }

    @Test
    void retriesEveryRequestWhenANodeDiesUnderLoad() {
        VirtualWire wire =
                wire(one -> one.node().getPort() == port(0) ? Fate.reset(5) : Fate.response(5, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 120)
                .mapToObj(i -> bucket.put("k" + i, "v", Context.none()))
                .toList();
        puts.forEach(put -> assertThat(wire.run(put)).isCompletedWithValueMatching(written -> written.durable() == 3));
        assertThat(wire.data().stream().filter(one -> one.node().getPort() == port(0)))
                .hasSizeGreaterThan(10);
    }

    @Test
    void aNodeWithAFullDiskFailsNoWriteAndServesReads() {
        boolean[] full = {true};
        VirtualWire wire = wire(one -> full[0]
                        && one.node().getPort() == port(0)
                        && one.request().method().equals("PUT")
                ? Fate.response(1, 507, Map.of(), problem("disk-full", "none"))
                : Fate.response(5, 204, WRITTEN, ""));
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        for (int i = 0; i < 400; i++) {
            assertThat(wire.run(bucket.put("k" + i, "v", Context.none())))
                    .as("write %s", i)
                    .isCompleted();
        }
        long refused = wire.data().stream()
                .filter(one -> one.node().getPort() == port(0))
                .count();
        assertThat(refused).isBetween(1L, 5L);

        full[0] = false;
        long back = wire.nanos() / 1_000_000;
        rounds(wire, bucket, 500);
        assertThat(toFirst(wire.data(), back)).as("it is asked again").isNotEmpty();
    }

    @Test
    void aColdNodeGetsFewRequestsUntilItIsWarm() {
        int[] millisOfCold = {20};
        VirtualWire wire = wire(one -> {
            boolean cold = one.node().getPort() == port(0);
            return Fate.response(cold ? millisOfCold[0] : 1, 204, WRITTEN, "");
        });
        AsyncBucket<String, String> bucket = bucket(client(wire, 3));
        rounds(wire, bucket, 1_000);
        assertThat(shareOf(wire, 0)).isLessThan(0.05);
        millisOfCold[0] = 1;
        rounds(wire, bucket, 1_000);
        wire.sent.clear();
        rounds(wire, bucket, 1_000);
        assertThat(shareOf(wire, 0)).isBetween(0.2, 0.5);
    }

    private static double shareOf(VirtualWire wire, int node) {
        long its = wire.data().stream()
                .filter(one -> one.node().getPort() == port(node))
                .count();
        return (double) its / wire.data().size();
    }

    @Test
    void queuesRequestsBeyondThePerNodeLimit() {
        VirtualWire wire = wire(one -> Fate.response(10, 204, WRITTEN, ""));
        GrammeClient client = builder(1).maxInFlightPerNode(2).build(wire);
        wire.run(bucket(client).put("settles", "the ring", Context.none()));
        wire.sent.clear();
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 10)
                .mapToObj(i -> bucket(client).put("k" + i, "v", Context.none()))
                .toList();
        assertThat(wire.data()).hasSize(2);
        puts.forEach(put -> assertThat(wire.run(put)).isCompleted());
        assertThat(wire.data()).extracting(Sent::atMillis).isSorted();
        assertThat(wire.data().stream().collect(Collectors.groupingBy(Sent::atMillis, Collectors.counting())))
                .hasSize(5)
                .allSatisfy((millis, count) -> assertThat(count).isEqualTo(2));
    }

    @Test
    void aRequestThatTimesOutInTheQueueIsReportedAsUnsent() {
        VirtualWire wire = wire(one ->
                one.request().target().contains("settles") ? Fate.response(1, 204, WRITTEN, "") : Fate.silence());
        GrammeClient client = builder(1).maxInFlightPerNode(1).maxAttempts(1).build(wire);
        wire.run(bucket(client).put("settles", "the ring", Context.none()));
        wire.sent.clear();
        CompletableFuture<WriteResult> first = bucket(client).put("a", "v", Context.none());
        CompletableFuture<WriteResult> second = bucket(client).put("b", "v", Context.none());
        assertThat(failure(wire, first)).isInstanceOf(QuorumTimeoutException.class);
        assertThat(failure(wire, second))
                .isInstanceOfSatisfying(
                        OverloadedException.class,
                        refused -> assertThat(refused.outcome()).isEqualTo(Outcome.NONE));
        assertThat(wire.data()).hasSize(1);
    }

    @Test
    void aSlowReadIsHedgedAndTheFirstResponseWins() {
        List<Integer> calls = new ArrayList<>();
        VirtualWire wire = wire(one -> {
            calls.add(1);
            return Fate.response(calls.size() == 101 ? 900 : 3, 200, Map.of("gramme-context", "c"), "v");
        });
        AsyncBucket<String, String> bucket = bucket(client(wire, 2));
        for (int i = 0; i < 100; i++) {
            wire.run(bucket.get("a")).join();
        }
        long startNanos = wire.nanos();
        Optional<Versioned<String>> value = wire.run(bucket.get("a")).join();
        assertThat(value.orElseThrow().value()).isEqualTo("v");
        assertThat(Duration.ofNanos(wire.nanos() - startNanos)).isLessThan(Duration.ofMillis(20));
        List<Sent> data = wire.data();
        assertThat(data).hasSize(102);
        assertThat(data.get(100).node()).isNotEqualTo(data.get(101).node());
    }

    @Test
    void requestsGoToOwnersOnceTheRingIsKnownAndToOthersWhenOwnersFail() {
        String rows = IntStream.range(0, 16)
                .mapToObj(p -> "[" + p % 4 + "," + (p + 1) % 4 + "]")
                .collect(Collectors.joining(","));
        String members = IntStream.range(0, 4)
                .mapToObj(i -> "{\"index\":" + i + ",\"name\":\"n" + i + "\",\"data\":\"127.0.0.1:" + port(i) + "\"}")
                .collect(Collectors.joining(","));
        String ring = "{\"epoch\":\"3\",\"partitions\":16,\"members\":[" + members + "],\"rows\":[" + rows + "]}";
        boolean[] ownersFail = {false};
        VirtualWire wire = new VirtualWire(one -> {
            if (one.request().target().startsWith("/v1/ring")) {
                return Fate.response(1, 200, Map.of(), ring);
            }
            return ownersFail[0] && isOwner(one) ? Fate.refused() : Fate.response(1, 404, Map.of(), "");
        });
        GrammeClient client = client(wire, 1);
        wire.run(bucket(client).get("warm")).join();
        for (int i = 0; i < 200; i++) {
            wire.run(bucket(client).get("k" + i)).join();
        }
        assertThat(wire.data().subList(1, 201)).allMatch(RequestsTest::isOwner);
        assertThat(wire.data().stream().map(Sent::node).distinct()).hasSize(4);
        wire.sent.clear();
        for (int i = 0; i < 20; i++) {
            wire.run(bucket(client).create("k0", "v"));
            wire.run(bucket(client)
                    .put("k0", "v", Context.none(), WriteOptions.defaults().rejectingSiblings()));
        }
        int firstOwner = port(new Partitions(16).of(Key.of("cart", "k0")) % 4);
        assertThat(wire.data())
                .as("conditional writes")
                .hasSize(40)
                .allMatch(sent -> sent.node().getPort() == firstOwner);
        ownersFail[0] = true;
        assertThat(wire.run(bucket(client).get("k0")).join()).isEmpty();
        assertThat(isOwner(wire.data().get(wire.data().size() - 1))).isFalse();
    }

    private static boolean isOwner(Sent one) {
        String target = one.request().target();
        String name = target.substring("/v1/kv/cart/".length(), target.indexOf('?'));
        int partition = new Partitions(16).of(Key.of("cart", name));
        int port = one.node().getPort();
        return port == port(partition % 4) || port == port((partition + 1) % 4);
    }
}
