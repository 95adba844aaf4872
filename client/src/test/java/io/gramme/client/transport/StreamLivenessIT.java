package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.NEVER;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.await;
import static io.gramme.client.transport.WireFixture.awaitFailure;
import static io.gramme.client.transport.WireFixture.awaitUntil;
import static io.gramme.client.transport.WireFixture.bodyText;
import static io.gramme.client.transport.WireFixture.send;
import static io.gramme.client.transport.WireFixture.timeOut;
import static io.gramme.client.transport.WireFixture.wire;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode.UpgradeMode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * How the client distinguishes a dead stream from a slow one. The liveness check has a fixed interval of 500 ms and
 * closes a stream after two unanswered pings, so each test lasts a few intervals.
 */
@Timeout(120)
class StreamLivenessIT {
    private final SocketWire wire = wire(NEVER, NEVER);
    private TestNode node;
    private TestNode.Stream stream;

    @BeforeEach
    void connect() throws IOException {
        node = new TestNode(
                UpgradeMode.STREAMS,
                request ->
                        request.target().equals("/silent") ? null : TestNode.response(request, 200, request.target()));
        assertServed();
        stream = node.streams.get(0);
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
        node.close();
    }

    private void assertServed() {
        assertThat(bodyText(send(wire, node.address(), "/next", WAIT_LIMIT).join()))
                .isEqualTo("/next");
    }

    /** A firewall that drops a connection notifies neither side. */
    @Test
    void replacesADeadConnectionBeforeRequestsTimeOut() {
        stream.isDead = true;
        assertThat(awaitFailure(send(wire, node.address(), "/lost", NEVER)))
                .hasMessageContaining("did not respond to pings on the connection")
                .matches(WireException::sent)
                .matches(failure -> !failure.timeout());
        assertServed();
        assertThat(node.connections).hasValue(2);
    }

    @Test
    void reconnectsWithoutFailingTheRequestsInFlight() throws IOException {
        CompletableFuture<RawAnswer> inFlight = send(wire, node.address(), "/silent", NEVER);
        assertServed();
        wire.reconnect(node.address());
        assertServed();
        stream.send(new Frame.Response(2, 200, new Fields(), new byte[0]));
        assertThat(inFlight.join().status()).isEqualTo(200);
        assertThat(node.connections).hasValue(2);
    }

    /** An increment has a {@code Prefer} header, like a long poll, but expects a prompt response. */
    @Test
    void replacesADeadConnectionThatCarriesOnlyAnIncrement() {
        stream.isDead = true;
        RawRequest increment = RawRequest.of("PATCH", "/lost", Map.of("Prefer", "return=representation"));
        assertThat(awaitFailure(wire.send(node.address(), increment, WAIT_LIMIT)))
                .hasMessageContaining("did not respond to pings on the connection");
    }

    @Test
    void retriesOverAnotherConnectionAfterATimeoutOnADeadOne() {
        stream.isDead = true;
        CompletableFuture<RawAnswer> late = send(wire, node.address(), "/late", NEVER);
        CompletableFuture<RawAnswer> retry = late.handle(
                        (response, failure) -> send(wire, node.address(), "/next", WAIT_LIMIT))
                .thenCompose(next -> next);
        // Longer than the one second of silence after which a timeout retires the stream.
        timeOut(wire, late, Duration.ofMillis(1_100));
        assertThat(retry.join().status()).isEqualTo(200);
    }

    @Test
    void keepsTheConnectionToASlowNodeThatRespondsToPings() throws Exception {
        CompletableFuture<RawAnswer> slow = send(wire, node.address(), "/silent", NEVER);
        awaitUntil(
                "the node has received more pings than a dead one would", () -> node.pings.get() > 2 || slow.isDone());
        timeOut(wire, slow, Duration.ZERO);
        assertThat(awaitFailure(slow).timeout()).isTrue();
        assertServed();
        assertThat(node.connections).hasValue(1);
    }

    /** A saturated executor with a caller-runs policy runs callbacks on the thread that reads the stream. */
    @Test
    void keepsTheConnectionWhileACallbackBlocksItsReader() throws Exception {
        CountDownLatch fourChecksPassed = new CountDownLatch(1);
        CompletableFuture<Void> blocking =
                send(wire, node.address(), "/silent", NEVER).thenAccept(response -> await(fourChecksPassed));
        CompletableFuture<RawAnswer> next = send(wire, node.address(), "/silent", WAIT_LIMIT);
        for (int id = 2; id <= 3; id++) {
            stream.send(new Frame.Response(id, 200, new Fields(), new byte[0]));
        }
        wire.after(Duration.ofMillis(2_300), fourChecksPassed::countDown);
        assertThat(next.join().status()).isEqualTo(200);
        assertThat(blocking).isCompleted();
        assertServed();
        assertThat(node.connections).hasValue(1);
    }

    /** A ping cannot overtake a large upload, so only the request's timeout reveals a dead connection. */
    @Test
    void replacesAConnectionWithALargeRequestOnlyWhenThatTimesOut() throws Exception {
        stream.isDead = true;
        CompletableFuture<RawAnswer> large =
                wire.send(node.address(), new RawRequest("PUT", "/large", Map.of(), new byte[100_000]), NEVER);
        // Longer than the three checks after which pings would have closed the stream.
        timeOut(wire, large, Duration.ofMillis(1_700));
        assertThat(awaitFailure(large).timeout()).isTrue();
        assertServed();
        assertThat(node.connections).hasValue(2);
        awaitUntil("the old connection is closed", () -> !node.streams.contains(stream));
    }
}
