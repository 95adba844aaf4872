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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.transport.TestNode.UpgradeMode;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests to nodes with and without client streams, and over connections that break. */
@Timeout(120)
class SocketWireIT {
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final SocketWire wire = wire(NEVER, NEVER);
    private final List<TestNode> nodes = new ArrayList<>();

    private TestNode node(UpgradeMode upgradeMode) throws IOException {
        return node(upgradeMode, 0);
    }

    /** Starts a node that echoes requests, but never responds to {@code /silent}. */
    private TestNode node(UpgradeMode upgradeMode, int port) throws IOException {
        TestNode node = new TestNode(
                upgradeMode,
                request -> request.target().startsWith("/silent")
                        ? null
                        : TestNode.response(
                                request,
                                200,
                                request.method()
                                        + request.target()
                                        + new String(request.body(), StandardCharsets.UTF_8)),
                javax.net.ServerSocketFactory.getDefault(),
                "127.0.0.1",
                port);
        nodes.add(node);
        return node;
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
        for (TestNode node : nodes) {
            node.close();
        }
    }

    private String get(TestNode node, String target) {
        return bodyText(send(wire, node.address(), target, WAIT_LIMIT).join());
    }

    @ParameterizedTest
    @EnumSource
    void pathsAndBodiesArriveAsTheyWereSent(UpgradeMode upgradeMode) throws IOException {
        TestNode node = node(upgradeMode);
        for (String target : List.of("/v1/kv/b/.", "/v1/kv/b/..", "/v1/kv/b/%2F%2e?x=%00&y=a+b", "/v1/kv/b/a//b/")) {
            assertThat(get(node, target)).isEqualTo("GET" + target);
        }
        String large = "x".repeat(300_000);
        RawRequest put = new RawRequest("PUT", "/a", Map.of(), large.getBytes(StandardCharsets.UTF_8));
        assertThat(bodyText(wire.send(node.address(), put, WAIT_LIMIT).join())).isEqualTo("PUT/a" + large);
        assertThat(get(node, "/after")).isEqualTo("GET/after");
        assertThat(node.httpRequests.get() == 0).isEqualTo(upgradeMode == UpgradeMode.STREAMS);
    }

    @Test
    void requestsOfAllThreadsShareAConnection() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        List<Thread> threads = new ArrayList<>();
        List<String> mismatches = new CopyOnWriteArrayList<>();
        for (int t = 0; t < 16; t++) {
            String name = "/" + t + "-";
            threads.add(new Thread(() -> {
                for (int i = 0; i < 200; i++) {
                    String response = get(node, name + i);
                    if (!response.equals("GET" + name + i)) {
                        mismatches.add(response);
                    }
                }
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(mismatches).isEmpty();
        assertThat(node.connections).hasValue(1);
    }

    @Test
    void failsRequestsInFlightWhenAStreamBreaksAndReconnects() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> inFlight = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            inFlight.add(send(wire, node.address(), "/silent", WAIT_LIMIT));
        }
        node.streams.get(0).sendHalf(new Frame.RingChanged("a truncated frame"));
        for (CompletableFuture<RawAnswer> future : inFlight) {
            WireException failure = awaitFailure(future);
            assertThat(failure.sent()).isTrue();
            assertThat(failure.timeout()).isFalse();
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** The sender may hold a lock that the callbacks need. */
    @Test
    void neverRunsFailureCallbacksOnTheSendingThread() throws Exception {
        Thread sendingThread = Thread.currentThread();
        boolean[] sending = {false};
        List<String> failures = new CopyOnWriteArrayList<>();
        for (int round = 0; round < 20; round++) {
            TestNode node = node(UpgradeMode.STREAMS);
            get(node, "/");
            List<CompletableFuture<RawAnswer>> futures = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    node.close();
                }
                sending[0] = true;
                CompletableFuture<RawAnswer> future = send(wire, node.address(), "/silent", WAIT_LIMIT);
                sending[0] = false;
                futures.add(future);
                future.whenComplete((response, failure) -> {
                    if (Thread.currentThread() == sendingThread && sending[0]) {
                        failures.add(String.valueOf(failure));
                    }
                });
            }
            futures.forEach(WireFixture::awaitFailure);
        }
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void timesOutAtTheDeadline(UpgradeMode upgradeMode) throws Exception {
        TestNode node = node(upgradeMode);
        get(node, "/");
        Duration timeout = Duration.ofMillis(100);
        long startNanos = System.nanoTime();
        CompletableFuture<RawAnswer> request = send(wire, node.address(), "/silent", timeout);
        // Timers that are due together run in any order, so the check waits for one more tick of the timer thread.
        CompletableFuture<Boolean> doneAtDeadline = new CompletableFuture<>();
        wire.after(timeout, () -> wire.after(Duration.ZERO, () -> doneAtDeadline.complete(request.isDone())));
        assertThat(awaitFailure(request).timeout()).isTrue();
        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(timeout.toNanos());
        assertThat(doneAtDeadline).succeedsWithin(WAIT_LIMIT).isEqualTo(true);
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void reportsATimedOutRequestAsSentAndContinues(UpgradeMode upgradeMode) throws Exception {
        TestNode node = node(upgradeMode);
        CompletableFuture<RawAnswer> request = send(wire, node.address(), "/silent", NEVER);
        awaitUntil("the node receives the request", () -> node.targets.contains("/silent"));
        timeOut(wire, request, Duration.ZERO);
        assertThat(awaitFailure(request)).matches(WireException::timeout).matches(WireException::sent);
        if (upgradeMode == UpgradeMode.STREAMS) {
            awaitUntil("the node receives a cancellation", () -> !node.cancels.isEmpty());
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    @Test
    void switchesToStreamsAfterANodeIsUpgraded() throws Exception {
        TestNode node = node(UpgradeMode.HTTP);
        try (SocketWire retryingWire = wire(NEVER, Duration.ofMillis(50))) {
            assertThat(bodyText(send(retryingWire, node.address(), "/old", WAIT_LIMIT)
                            .join()))
                    .isEqualTo("GET/old");
            assertThat(node.httpRequests).hasValue(1);
            node.upgradeMode = UpgradeMode.STREAMS;
            awaitUntil("a request uses a stream", () -> {
                int httpRequests = node.httpRequests.get();
                send(retryingWire, node.address(), "/again", WAIT_LIMIT).join();
                return node.httpRequests.get() == httpRequests;
            });
            int httpRequestsBefore = node.httpRequests.get();
            send(retryingWire, node.address(), "/new", WAIT_LIMIT).join();
            assertThat(node.httpRequests).hasValue(httpRequestsBefore);
        }
    }

    /** A node that was down may have restarted with a newer version. */
    @Test
    void retriesTheUpgradeWithoutDelayAfterAnOutage() throws Exception {
        TestNode oldNode = node(UpgradeMode.HTTP);
        get(oldNode, "/old");
        oldNode.close();
        // A closing listener may still accept a connection and reset it. Only a refused connection counts as an outage.
        awaitUntil(
                "a connection is refused",
                () -> send(wire, oldNode.address(), "/", WAIT_LIMIT)
                        .handle((response, failure) -> failure instanceof WireException refused && !refused.sent())
                        .join());
        TestNode upgraded = node(UpgradeMode.STREAMS, oldNode.port());
        awaitUntil("a stream is opened", () -> {
            get(upgraded, "/again");
            return !upgraded.streams.isEmpty();
        });
    }

    /** The operating system still accepts connections for a paused process. */
    @Test
    void reportsARequestToAPausedNodeAsUnsent() throws Exception {
        try (ServerSocket pausedServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            WireException failure = awaitFailure(
                    send(wire, URI.create("http://127.0.0.1:" + pausedServer.getLocalPort()), "/", WAIT_LIMIT));
            assertThat(failure.sent()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void closingEndsAllRequestsAndThreads(UpgradeMode upgradeMode) throws Exception {
        TestNode node = node(upgradeMode);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> futures = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            futures.add(send(wire, node.address(), i % 2 == 0 ? "/silent" : "/quick", NEVER));
        }
        Thread closer = new Thread(wire::close);
        closer.start();
        for (int i = 0; i < 500; i++) {
            futures.add(send(wire, node.address(), "/late", NEVER));
        }
        for (CompletableFuture<RawAnswer> future : futures) {
            assertThat(future.handle((response, failure) -> "ended")).succeedsWithin(WAIT_LIMIT);
        }
        closer.join();
        awaitUntil("its threads end", () -> countThreads("gramme-io") + countThreads("gramme-timer") == 0);
    }

    /** Counts the live threads that were started during this test. */
    private long countThreads(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(prefix) && !earlierThreads.contains(thread))
                .count();
    }

    @Test
    void closesIdleConnections() throws Exception {
        try (SocketWire shortIdleWire = wire(Duration.ofMillis(50), NEVER)) {
            for (int i = 0; i < 30; i++) {
                send(shortIdleWire, node(UpgradeMode.STREAMS).address(), "/", WAIT_LIMIT)
                        .join();
            }
            assertThat(countThreads("gramme-io"))
                    .as("threads: one per connection and a few more")
                    .isLessThan(40);
            for (TestNode node : nodes) {
                awaitUntil("the stream is closed", node.streams::isEmpty);
            }
            assertThat(bodyText(send(shortIdleWire, nodes.get(0).address(), "/again", WAIT_LIMIT)
                            .join()))
                    .isEqualTo("GET/again");
        }
    }

    @Test
    void queuesRequestsBeyondTheNodesLimit() throws Exception {
        TestNode[] nodeRef = {null};
        TestNode node = new TestNode(
                UpgradeMode.STREAMS,
                request -> request.target().equals("/silent")
                        ? null
                        : TestNode.response(request, 200, nodeRef[0].cancels.size() + " cancelled"));
        nodeRef[0] = node;
        nodes.add(node);
        node.limits = new Frame.Limits(2, 1_000);
        get(node, "/");
        CompletableFuture<RawAnswer> first = send(wire, node.address(), "/silent", NEVER);
        send(wire, node.address(), "/silent", NEVER);
        CompletableFuture<RawAnswer> queued = send(wire, node.address(), "/next", WAIT_LIMIT);
        timeOut(wire, first, Duration.ZERO);
        assertThat(bodyText(queued.join())).isEqualTo("1 cancelled");
        // A request that exceeds the node's frame size is sent over HTTP.
        RawRequest put = new RawRequest("PUT", "/a", Map.of(), new byte[2_000]);
        assertThat(wire.send(node.address(), put, WAIT_LIMIT).join().status()).isEqualTo(200);
        assertThat(node.httpRequests).hasValue(1);
    }

    @Test
    void deliversTheNodesNotifications() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        List<String> events = new CopyOnWriteArrayList<>();
        wire.hear(new NodeNews() {
            @Override
            public void onRingChanged(URI from, String epoch) {
                events.add(from + " " + epoch);
            }

            @Override
            public void onDraining(URI from) {
                events.add(from + " stops");
            }

            @Override
            public void onServing(URI from) {
                events.add(from + " serves");
            }
        });
        wire.prepare(node.address(), Map.of());
        awaitUntil("the stream opens before any request", () -> node.streams.size() == 1);
        node.streams.get(0).send(new Frame.RingChanged("7"));
        node.streams.get(0).send(new Frame.Draining());
        awaitUntil("all notifications arrive", () -> events.size() == 3);
        assertThat(events)
                .containsExactly(node.address() + " serves", node.address() + " 7", node.address() + " stops");
    }

    /** The node may have reached its connection limit. */
    @Test
    void backsOffWhenANodeRefusesASecondStream() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        get(node, "/");
        node.upgradeMode = UpgradeMode.HTTP;
        for (int i = 0; i < 150; i++) {
            send(wire, node.address(), "/silent", WAIT_LIMIT);
        }
        awaitUntil("a second stream is requested", () -> node.connections.get() >= 2);
        for (int i = 0; i < 300; i++) {
            get(node, "/next");
        }
        assertThat(node.connections).hasValue(2);
    }

    /** The failure has already reported the request as unsent. */
    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void neverSendsARequestThatTimedOutBeforeConnecting(UpgradeMode upgradeMode) throws Exception {
        TestNode node = node(upgradeMode);
        CountDownLatch resolved = new CountDownLatch(1);
        HostResolver.Lookup blockedLookup = host -> {
            await(resolved);
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
        try (SocketWire blockedWire = wire(blockedLookup)) {
            URI address = URI.create("http://node.test:" + node.port());
            assertThat(awaitFailure(send(blockedWire, address, "/abandoned", Duration.ofMillis(50)))
                            .sent())
                    .isFalse();
            resolved.countDown();
            send(blockedWire, address, "/next", WAIT_LIMIT).join();
        }
        assertThat(node.targets).containsExactly("/next");
    }

    @Test
    void sendsARequestEvenIfWokenCallersNeverRun() throws IOException {
        TestNode node = node(UpgradeMode.STREAMS);
        get(node, "/");
        wire.onCallerWoken();
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** A node applies the stream's credentials to a request that has none. */
    @Test
    void neverSendsAnAnonymousRequestOnAnAuthenticatedStream() throws Exception {
        List<String> credentials = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(UpgradeMode.STREAMS, request -> {
            credentials.add(request.id() + " " + request.fields().get("Authorization"));
            return TestNode.response(request, 200, "");
        });
        nodes.add(node);
        for (Map<String, String> headers : List.of(
                Map.of("Authorization", "Bearer a"), Map.of("Authorization", "Bearer b"), Map.<String, String>of())) {
            wire.send(node.address(), RawRequest.of("GET", "/", headers), WAIT_LIMIT)
                    .join();
        }
        assertThat(credentials).containsExactly("1 null", "2 Bearer b", "0 null");
        assertThat(node.httpRequests).as("the anonymous request used HTTP").hasValue(1);
    }

    /** For example, a response with too many headers. */
    @Test
    void fetchesAResponseThatFitsNoFrameOverHttp() throws Exception {
        TestNode node = new TestNode(
                UpgradeMode.STREAMS, request -> TestNode.response(request, request.id() == 0 ? 200 : 406, "whole"));
        nodes.add(node);
        assertThat(get(node, "/")).isEqualTo("whole");
        assertThat(node.httpRequests).hasValue(1);
    }

    @Test
    void usesOnlyHttpForAnAdminPort() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        RawRequest get = RawRequest.of("GET", "/v1/status", Map.of());
        assertThat(bodyText(wire.exchange(node.address(), get, WAIT_LIMIT).join()))
                .isEqualTo("GET/v1/status");
        assertThat(node.streams).isEmpty();
    }

    @Test
    void reportsARequestAsUnsentWhenTheConnectionIsRefused() throws Exception {
        TestNode node = node(UpgradeMode.STREAMS);
        node.close();
        WireException refused = awaitFailure(send(wire, node.address(), "/", WAIT_LIMIT));
        assertThat(refused.sent()).isFalse();
        assertThatThrownBy(() -> wire.send(node.address(), RawRequest.of("GET", "/a b", Map.of()), WAIT_LIMIT)
                        .join())
                .hasMessageContaining(node.address().toString());
    }
}
