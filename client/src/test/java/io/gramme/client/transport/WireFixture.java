package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.tls.ClientTls;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/** Creates socket wires for integration tests, and waits for their outcomes. */
public final class WireFixture {
    /** The longest wait for something that must happen. Only a failing test reaches it. */
    public static final Duration WAIT_LIMIT = Duration.ofSeconds(30);

    /** A timeout that no test reaches, so it cannot be what ended a request or a connection. */
    static final Duration NEVER = Duration.ofHours(1);

    private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

    private WireFixture() {}

    static SocketWire wire(Duration idleTimeout, Duration upgradeRetry) {
        return wire(idleTimeout, upgradeRetry, MAX_SILENCE, InetAddress::getAllByName);
    }

    static SocketWire wire(HostResolver.Lookup lookup) {
        return wire(NEVER, NEVER, MAX_SILENCE, lookup);
    }

    private static SocketWire wire(
            Duration idleTimeout, Duration upgradeRetry, Duration maxSilence, HostResolver.Lookup lookup) {
        return new SocketWire(
                new NodeConnectionPools.Settings(
                        8, idleTimeout.toNanos(), upgradeRetry.toNanos(), maxSilence.toNanos()),
                ClientTls.USUAL,
                lookup);
    }

    /** Returns a wire that never mistakes a stalled node for a dead one. */
    static SocketWire wireWithoutTimeouts() {
        return wire(NEVER, NEVER, NEVER, InetAddress::getAllByName);
    }

    static CompletableFuture<RawAnswer> send(Wire wire, URI node, String target, Duration timeout) {
        return wire.send(node, RawRequest.of("GET", target, Map.of("Accept", "*/*")), timeout);
    }

    /** Times a request out on the wire's timer thread, after a delay that starts now rather than when it was sent. */
    static void timeOut(Wire wire, CompletableFuture<RawAnswer> request, Duration delay) {
        wire.after(delay, (Exchange) request);
    }

    static String bodyText(RawAnswer response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    /** Waits for a request to fail. */
    static WireException awaitFailure(CompletableFuture<RawAnswer> request) {
        return (WireException) assertThat(request)
                .failsWithin(WAIT_LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(WireException.class)
                .actual();
    }

    static void awaitUntil(String description, BooleanSupplier condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - startNanos).as(description).isLessThan(WAIT_LIMIT.toNanos());
            Thread.sleep(5);
        }
    }

    /** Blocks a callback or a test node until the test releases it. */
    public static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
