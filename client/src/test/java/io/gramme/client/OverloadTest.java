package io.gramme.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that offers one node more requests than it can serve, on virtual time. */
@Tag("full")
class OverloadTest {
    private static final long SERVICE_MILLIS = 100;
    private static final Map<String, String> WRITTEN = Map.of("gramme-context", "c1", "gramme-durable", "3; owners=3");

    private final Deque<Long> admittedUntilMillis = new ArrayDeque<>();
    private final VirtualWire wire = new VirtualWire(this::serve);
    private final GrammeClient client =
            GrammeClient.builder().endpoint("http://127.0.0.1:7070").build(wire);
    private final AsyncBucket<String, String> bucket =
            client.bucket("cart", Codec.utf8(), Codec.utf8()).async();

    private ScriptedResult ring = ScriptedResult.response(0, 404, Map.of(), "");
    private int admissionLimit = Integer.MAX_VALUE;
    private String rejection = "overloaded";
    private int rejected;
    private int peakAdmitted;

    private ScriptedResult serve(SentRequest sent) {
        if (sent.request().target().startsWith("/v1/ring")) {
            return ring;
        }
        if (sent.request().method().equals("GET")) {
            return ScriptedResult.response(SERVICE_MILLIS, 200, Map.of("etag", "e" + sent.atMillis()), "v");
        }
        admittedUntilMillis.removeIf(millis -> millis <= sent.atMillis());
        if (admittedUntilMillis.size() >= admissionLimit) {
            rejected++;
            String problem = "{\"type\":\"https://gramme.io/problems/" + rejection + "\",\"outcome\":\"none\"}";
            return ScriptedResult.response(1, 503, Map.of(), problem);
        }
        admittedUntilMillis.add(sent.atMillis() + SERVICE_MILLIS);
        peakAdmitted = Math.max(peakAdmitted, admittedUntilMillis.size());
        return ScriptedResult.response(SERVICE_MILLIS, 204, WRITTEN, "");
    }

    private void advance(Duration duration) {
        CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
        wire.after(duration, () -> elapsed.complete(true));
        wire.run(elapsed);
    }

    /** Sends puts at a fixed rate, and returns how many succeeded. */
    private long offer(int perMilli, int millis) {
        List<CompletableFuture<WriteResult>> puts = new ArrayList<>();
        for (int milli = 0; milli < millis; milli++) {
            for (int i = 0; i < perMilli; i++) {
                puts.add(bucket.put("k", "v", Context.none()));
            }
            advance(Duration.ofMillis(1));
        }
        return puts.stream()
                .filter(put -> !wire.run(put).isCompletedExceptionally())
                .count();
    }

    @Test
    void keepsTheExcessInTheClientWhileANodeShedsLoad() {
        admissionLimit = 100;
        long succeeded = offer(3, 5_000);
        assertThat(succeeded).as("the node serves 1,000 a second").isGreaterThan(5_000);
        assertThat(rejected).isLessThan(500);
    }

    @Test
    void queuedRequestsAreSentWithEnoughTimeToSucceed() {
        admissionLimit = 100;
        offer(3, 4_000);
        assertThat(wire.dataRequests().stream()
                        .filter(sent -> sent.timeout().toMillis() <= SERVICE_MILLIS)
                        .count())
                .isLessThan(50);
    }

    @Test
    void raisesTheLimitAgainAsRequestsSucceed() {
        admissionLimit = 0;
        offer(1, 500);
        admissionLimit = Integer.MAX_VALUE;
        offer(3, 20);
        assertThat(peakAdmitted).isBetween(InFlightLimit.MIN_REQUESTS, 2 * InFlightLimit.MIN_REQUESTS);
        offer(1, 6_000);
        assertThat(peakAdmitted).isGreaterThan(60);
    }

    @Test
    void anOverloadLongAgoDoesNotFailABurst() {
        admissionLimit = 0;
        offer(1, 100);
        admissionLimit = Integer.MAX_VALUE;
        advance(Duration.ofMinutes(1));
        assertThat(offer(1_000, 1)).isEqualTo(1_000);
    }

    @Test
    void aWatchContinuesWhileRequestsAreQueued() {
        admissionLimit = 20;
        AtomicInteger changes = new AtomicInteger();
        wire.after(Duration.ofMillis(500), () -> {
            Watch watch = client.bucket("flags", Codec.utf8(), Codec.utf8())
                    .watch("k", siblings -> changes.incrementAndGet());
            wire.after(Duration.ofMillis(1_050), watch::close);
        });
        offer(1, 1_600);
        assertThat(changes).as("the key changes ten times a second").hasValue(10);
    }

    @Test
    void findsANewNodeWhileRequestsAreQueued() {
        admissionLimit = 20;
        ring = ringOf(1);
        wire.after(Duration.ofMillis(500), () -> {
            ring = ringOf(2);
            requireNonNull(wire.nodeListener).onRingChanged(URI.create("http://127.0.0.1:7070"), "2");
        });
        long endMillis = wire.nanos() / 1_000_000 + 1_500;
        offer(1, 1_500);
        assertThat(wire.dataRequests().stream()
                        .filter(sent -> sent.node().getPort() == 7071 && sent.atMillis() < endMillis)
                        .count())
                .isPositive();
    }

    private static ScriptedResult ringOf(int nodes) {
        List<String> members = IntStream.range(0, nodes)
                .mapToObj(i -> "{\"index\":%d,\"state\":\"alive\",\"data\":\"127.0.0.1:%d\"}".formatted(i, 7070 + i))
                .toList();
        return ScriptedCluster.ok("{\"epoch\":\"%d\",\"partitions\":16,\"rows\":%s,\"members\":%s}"
                .formatted(nodes, Collections.nCopies(16, List.of(0)), members));
    }

    @Test
    void aSlowAttemptRunsUntilTheDeadlineWhileItsRetryIsQueued() {
        ScriptedCluster cluster = new ScriptedCluster(
                builder -> builder.maxInFlightPerNode(1), ScriptedResult.response(1, 204, WRITTEN, ""));
        AsyncBucket<String, String> chat = cluster.bucket.async();
        cluster.wire.run(chat.put("fetches the ring", "v", Context.none()));
        cluster.responses.addAll(Collections.nCopies(4, ScriptedResult.response(1_900, 204, WRITTEN, "")));
        cluster.responses.addAll(Collections.nCopies(4, ScriptedResult.silence()));
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, 4)
                .mapToObj(i -> chat.put("k" + i, "v", Context.none()))
                .toList();
        puts.forEach(put -> assertThat(cluster.wire.run(put)).isCompleted());
    }

    @Test
    void otherFailuresDoNotLowerTheLimit() {
        admissionLimit = 0;
        rejection = "quorum-failed";
        offer(1, 500);
        admissionLimit = Integer.MAX_VALUE;
        offer(250, 1);
        assertThat(peakAdmitted).isEqualTo(250);
    }

    /** Sends puts at once to two nodes that have four slots each. */
    private static void assertBurstSucceeds(VirtualWire nodes, int count, Duration timeout) {
        AsyncBucket<String, String> cart = GrammeClient.builder()
                .endpoint("http://127.0.0.1:7070")
                .endpoint("http://127.0.0.1:7170")
                .maxInFlightPerNode(4)
                .requestTimeout(timeout)
                .build(nodes)
                .bucket("cart", Codec.utf8(), Codec.utf8())
                .async();
        List<CompletableFuture<WriteResult>> puts = IntStream.range(0, count)
                .mapToObj(i -> cart.put("k" + i, "v", Context.none()))
                .toList();
        puts.forEach(put -> assertThat(nodes.run(put)).isCompleted());
    }

    @Test
    void queuedRequestsWaitForALiveNodeAndIgnoreTheFreeSlotsOfADeadOne() {
        VirtualWire halfDead = new VirtualWire(sent -> sent.node().getPort() == 7070
                ? ScriptedResult.refused()
                : ScriptedResult.response(10, 204, WRITTEN, ""));
        assertBurstSucceeds(halfDead, 400, Duration.ofSeconds(2));
        assertThat(halfDead.dataRequests()).hasSizeLessThan(420);
    }

    @Test
    void queuedRequestsFindARestartedNodeWhileAnotherIsPaused() {
        AtomicBoolean hasRestarted = new AtomicBoolean();
        VirtualWire recovering = new VirtualWire(sent -> sent.node().getPort() == 7070
                ? ScriptedResult.silence()
                : hasRestarted.get() ? ScriptedResult.response(10, 204, WRITTEN, "") : ScriptedResult.refused());
        recovering.after(Duration.ofSeconds(3), () -> hasRestarted.set(true));
        assertBurstSucceeds(recovering, 20, Duration.ofSeconds(30));
    }

    @Test
    void aBurstOfRejectionsLowersTheLimitOnce() {
        InFlightLimit limit = new InFlightLimit(256);
        limit.onOverloaded(-20, -10);
        limit.onOverloaded(-15, -5);
        assertThat(limit.requests()).isEqualTo(192);
        limit.onOverloaded(-10, 0);
        assertThat(limit.requests()).isEqualTo(144);
    }

    @Test
    void neverExceedsTheConfiguredLimit() {
        InFlightLimit limit = new InFlightLimit(4);
        limit.onOverloaded(0, 1);
        assertThat(limit.requests()).isEqualTo(4);
        IntStream.range(0, 100).forEach(i -> limit.onCompleted(i));
        assertThat(limit.requests()).isEqualTo(4);
    }
}
