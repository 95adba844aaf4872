package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.NEVER;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Frame;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Long polls beyond the limit of a connection or pool are sent as ordinary requests, so they need no more threads. */
class ManyLongPollsIT {
    private static final RawRequest POLL = RawRequest.of("GET", "/poll", Map.of("Prefer", "wait=20"));

    private final AtomicInteger waiting = new AtomicInteger();

    private Frame.Response respondUnlessWaiting(Frame.Request request) {
        if (request.fields().get("prefer") != null) {
            waiting.incrementAndGet();
            return null;
        }
        return TestNode.response(request, 200, "");
    }

    private void sendPolls(Wire wire, TestNode node, int count) throws InterruptedException {
        // This response arrives after the stream's limits.
        assertThat(WireFixture.send(wire, node.address(), "/first", NEVER)).succeedsWithin(WAIT_LIMIT);
        List<CompletableFuture<RawAnswer>> polls = Stream.generate(() -> wire.send(node.address(), POLL, NEVER))
                .limit(count)
                .toList();
        WireFixture.awaitUntil("every poll has reached the node", () -> waiting.get() + countResponses(polls) == count);
        assertThat(WireFixture.send(wire, node.address(), "/last", NEVER)).succeedsWithin(WAIT_LIMIT);
    }

    /** Throws the failure of any poll that has failed. */
    private static int countResponses(List<CompletableFuture<RawAnswer>> polls) {
        return polls.stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList()
                .size();
    }

    @Test
    void staysOnTheStreamAndLeavesHalfOfItToOtherRequests() throws Exception {
        try (TestNode node = new TestNode(TestNode.UpgradeMode.STREAMS, this::respondUnlessWaiting);
                SocketWire wire = WireFixture.wireWithoutTimeouts()) {
            node.limits = new Frame.Limits(20, 1 << 20);
            sendPolls(wire, node, 500);
            assertThat(waiting).hasValue(10);
            assertThat(node.connections).hasValue(1);
        }
    }

    @Test
    void doesNotQueueBehindOtherLongPollsOverHttp() throws Exception {
        try (TestNode node = new TestNode(TestNode.UpgradeMode.HTTP, this::respondUnlessWaiting);
                SocketWire wire = WireFixture.wireWithoutTimeouts()) {
            sendPolls(wire, node, NodeConnectionPool.MAX_LONG_POLLS + 20);
            assertThat(waiting).hasValue(NodeConnectionPool.MAX_LONG_POLLS);
        }
    }
}
