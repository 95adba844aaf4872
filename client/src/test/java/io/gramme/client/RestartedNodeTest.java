package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that reports that it is draining or not ready yet, for any length of time. Runs on virtual time. */
class RestartedNodeTest {
    private static final Map<String, String> WRITE_HEADERS =
            Map.of("gramme-context", "c1", "gramme-durable", "3; owners=2; hinted=1", "gramme-request-id", "q1");
    private static final int UNAVAILABLE_PORT = 7070;

    private static AsyncBucket<String, String> bucket(VirtualWire wire) {
        GrammeClient.Builder builder = GrammeClient.builder();
        for (int node = 0; node < 3; node++) {
            builder.endpoint("http://127.0.0.1:" + (UNAVAILABLE_PORT + 100 * node));
        }
        return builder.build(wire).bucket("cart", Codec.utf8(), Codec.utf8()).async();
    }

    private static ScriptedResult unavailable(String type) {
        return ScriptedResult.response(
                1,
                503,
                Map.of("retry-after", "1"),
                "{\"type\":\"https://gramme.io/problems/" + type + "\",\"outcome\":\"none\",\"retryable\":true}");
    }

    private static List<SentRequest> toUnavailableNode(VirtualWire wire) {
        return wire.dataRequests().stream()
                .filter(sent -> sent.node().getPort() == UNAVAILABLE_PORT)
                .toList();
    }

    private static void write(VirtualWire wire, AsyncBucket<String, String> bucket, int requests) {
        for (int i = 0; i < requests; i++) {
            CompletableFuture<WriteResult> put = wire.run(bucket.put("k" + i, "x", Context.none()));
            assertThat(put).as("write %s", i).isCompleted();
        }
    }

    /** The node responds at once, so it would attract more than its share of requests and exhaust the retry budget. */
    @ParameterizedTest
    @ValueSource(strings = {"draining", "starting"})
    void failsNoRequestHoweverLongANodeIsUnavailable(String status) {
        VirtualWire wire = new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(1, 503, Map.of(), "")
                : sent.node().getPort() == UNAVAILABLE_PORT
                        ? unavailable(status)
                        : ScriptedResult.response(2, 204, WRITE_HEADERS, ""));
        write(wire, bucket(wire), 10_000);
        assertThat(toUnavailableNode(wire)).hasSizeBetween(1, 20);
    }

    @Test
    void usesANodeAgainSoonAfterItRestarts() {
        boolean[] isDown = {true};
        VirtualWire wire = new VirtualWire(sent -> sent.request().target().startsWith("/v1/ring")
                ? ScriptedResult.response(1, 503, Map.of(), "")
                : isDown[0] && sent.node().getPort() == UNAVAILABLE_PORT
                        ? unavailable("starting")
                        : ScriptedResult.response(2, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(wire);
        write(wire, bucket, 5_000);
        isDown[0] = false;
        int requestsBefore = toUnavailableNode(wire).size();
        long restartMillis = wire.nanos() / 1_000_000;
        write(wire, bucket, 5_000);
        List<SentRequest> nodeRequests = toUnavailableNode(wire);
        assertThat(nodeRequests).hasSizeGreaterThan(requestsBefore + 1_000);
        assertThat(nodeRequests.get(requestsBefore).atMillis() - restartMillis).isLessThan(5_100);
    }

    /**
     * The node still responds to requests in flight and to ring requests. It then restarts, and the next request opens
     * a stream, on which the node first reports that it is serving.
     */
    @Test
    void aDrainedNodeIsUsedAgainOnceItServes() {
        AtomicReference<VirtualWire> wireRef = new AtomicReference<>();
        String[] status = {"serves"};
        VirtualWire wire = new VirtualWire(sent -> {
            if (sent.node().getPort() == UNAVAILABLE_PORT) {
                var listener = Objects.requireNonNull(wireRef.get().nodeListener);
                if (status[0].equals("drains")) {
                    listener.onDraining(sent.node());
                } else {
                    listener.onServing(sent.node());
                }
            }
            return sent.request().target().startsWith("/v1/ring")
                    ? ScriptedResult.response(1, 503, Map.of(), "")
                    : ScriptedResult.response(2, 204, WRITE_HEADERS, "");
        });
        wireRef.set(wire);
        AsyncBucket<String, String> bucket = bucket(wire);
        write(wire, bucket, 100);
        status[0] = "drains";
        int requestsBefore = toUnavailableNode(wire).size();
        write(wire, bucket, 5_000);
        assertThat(toUnavailableNode(wire)).hasSizeLessThan(requestsBefore + 5);
        status[0] = "serves";
        write(wire, bucket, 5_000);
        assertThat(toUnavailableNode(wire)).hasSizeGreaterThan(requestsBefore + 500);
    }

    /** In a rolling restart, the next node may stop before the client detects that the previous one is back. */
    @Test
    void findsARestartedNodeWhenAllOthersAreUnavailable() {
        int[] servingNode = {2};
        VirtualWire wire = new VirtualWire(sent -> sent.node().getPort() == UNAVAILABLE_PORT + 100 * servingNode[0]
                ? ScriptedResult.response(2, 204, WRITE_HEADERS, "")
                : unavailable("starting"));
        AsyncBucket<String, String> bucket = bucket(wire);
        for (int round = 0; round < 50; round++) {
            write(wire, bucket, 200);
            servingNode[0] = (servingNode[0] + 1) % 3;
        }
    }

    /** Nodes take a moment to agree that one of them is down. Until then, all of them may fail to reach a quorum. */
    @Test
    void aBriefLossOfQuorumFailsNoRequest() {
        long[] outageEndMillis = {0};
        String notEnoughReplicas =
                "{\"type\":\"https://gramme.io/problems/not-enough-replicas\",\"outcome\":\"none\",\"retryable\":true}";
        VirtualWire wire = new VirtualWire(sent -> sent.atMillis() < outageEndMillis[0]
                ? ScriptedResult.response(1, 503, Map.of(), notEnoughReplicas)
                : ScriptedResult.response(2, 204, WRITE_HEADERS, ""));
        AsyncBucket<String, String> bucket = bucket(wire);
        for (int outage = 0; outage < 20; outage++) {
            outageEndMillis[0] = wire.nanos() / 1_000_000 + 200;
            write(wire, bucket, 100);
        }
    }
}
