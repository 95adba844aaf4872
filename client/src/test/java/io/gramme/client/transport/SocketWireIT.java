package io.gramme.client.transport;

import static io.gramme.client.transport.Wires.NEVER;
import static io.gramme.client.transport.Wires.WAIT_LIMIT;
import static io.gramme.client.transport.Wires.await;
import static io.gramme.client.transport.Wires.failure;
import static io.gramme.client.transport.Wires.send;
import static io.gramme.client.transport.Wires.text;
import static io.gramme.client.transport.Wires.timeOut;
import static io.gramme.client.transport.Wires.until;
import static io.gramme.client.transport.Wires.wire;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.transport.TestNode.Offers;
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

    private TestNode node(Offers offers) throws IOException {
        return node(offers, 0);
    }

    /** Starts a node that echoes requests, but never responds to {@code /silent}. */
    private TestNode node(Offers offers, int port) throws IOException {
        TestNode node = new TestNode(
                offers,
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
        return text(send(wire, node.address(), target, WAIT_LIMIT).join());
    }

    @ParameterizedTest
    @EnumSource
    void pathsAndBodiesArriveAsTheyWereSent(Offers offers) throws IOException {
        TestNode node = node(offers);
        for (String target : List.of("/v1/kv/b/.", "/v1/kv/b/..", "/v1/kv/b/%2F%2e?x=%00&y=a+b", "/v1/kv/b/a//b/")) {
            assertThat(get(node, target)).isEqualTo("GET" + target);
        }
        String large = "x".repeat(300_000);
        RawRequest put = new RawRequest("PUT", "/a", Map.of(), large.getBytes(StandardCharsets.UTF_8));
        assertThat(text(wire.send(node.address(), put, WAIT_LIMIT).join())).isEqualTo("PUT/a" + large);
        assertThat(get(node, "/after")).isEqualTo("GET/after");
        assertThat(node.plain.get() == 0).isEqualTo(offers == Offers.STREAMS);
    }

    @Test
    void requestsOfAllThreadsShareAConnection() throws Exception {
        TestNode node = node(Offers.STREAMS);
        List<Thread> threads = new ArrayList<>();
        List<String> wrong = new CopyOnWriteArrayList<>();
        for (int t = 0; t < 16; t++) {
            String name = "/" + t + "-";
            threads.add(new Thread(() -> {
                for (int i = 0; i < 200; i++) {
                    String response = get(node, name + i);
                    if (!response.equals("GET" + name + i)) {
                        wrong.add(response);
                    }
                }
            }));
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(wrong).isEmpty();
        assertThat(node.connections).hasValue(1);
    }

    @Test
    void failsRequestsInFlightWhenAStreamBreaksAndReconnects() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> lost = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            lost.add(send(wire, node.address(), "/silent", WAIT_LIMIT));
        }
        node.streams.get(0).sendHalf(new Frame.RingChanged("a truncated frame"));
        for (CompletableFuture<RawAnswer> one : lost) {
            WireException failure = failure(one);
            assertThat(failure.sent()).isTrue();
            assertThat(failure.timeout()).isFalse();
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** The sender may hold a lock that the callbacks need. */
    @Test
    void neverRunsFailureCallbacksOnTheSendingThread() throws Exception {
        Thread here = Thread.currentThread();
        boolean[] sending = {false};
        List<String> failures = new CopyOnWriteArrayList<>();
        for (int round = 0; round < 20; round++) {
            TestNode node = node(Offers.STREAMS);
            get(node, "/");
            List<CompletableFuture<RawAnswer>> all = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    node.close();
                }
                sending[0] = true;
                CompletableFuture<RawAnswer> one = send(wire, node.address(), "/silent", WAIT_LIMIT);
                sending[0] = false;
                all.add(one);
                one.whenComplete((response, failure) -> {
                    if (Thread.currentThread() == here && sending[0]) {
                        failures.add(String.valueOf(failure));
                    }
                });
            }
            all.forEach(Wires::failure);
        }
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void timesOutAtTheDeadline(Offers offers) throws Exception {
        TestNode node = node(offers);
        get(node, "/");
        Duration timeout = Duration.ofMillis(100);
        long start = System.nanoTime();
        CompletableFuture<RawAnswer> request = send(wire, node.address(), "/silent", timeout);
        // Timers that are due together run in any order, so the check waits for one more turn of the timer thread.
        CompletableFuture<Boolean> doneAtDeadline = new CompletableFuture<>();
        wire.after(timeout, () -> wire.after(Duration.ZERO, () -> doneAtDeadline.complete(request.isDone())));
        assertThat(failure(request).timeout()).isTrue();
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(timeout.toNanos());
        assertThat(doneAtDeadline).succeedsWithin(WAIT_LIMIT).isEqualTo(true);
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void reportsATimedOutRequestAsSentAndContinues(Offers offers) throws Exception {
        TestNode node = node(offers);
        CompletableFuture<RawAnswer> request = send(wire, node.address(), "/silent", NEVER);
        until("the node receives the request", () -> node.targets.contains("/silent"));
        timeOut(wire, request, Duration.ZERO);
        assertThat(failure(request)).matches(WireException::timeout).matches(WireException::sent);
        if (offers == Offers.STREAMS) {
            until("the node receives a cancellation", () -> !node.cancels.isEmpty());
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    @Test
    void switchesToStreamsAfterANodeIsUpgraded() throws Exception {
        TestNode node = node(Offers.HTTP);
        try (SocketWire retrying = wire(NEVER, Duration.ofMillis(50))) {
            assertThat(text(send(retrying, node.address(), "/old", WAIT_LIMIT).join()))
                    .isEqualTo("GET/old");
            assertThat(node.plain).hasValue(1);
            node.offers = Offers.STREAMS;
            until("a request uses a stream", () -> {
                int plain = node.plain.get();
                send(retrying, node.address(), "/again", WAIT_LIMIT).join();
                return node.plain.get() == plain;
            });
            int before = node.plain.get();
            send(retrying, node.address(), "/new", WAIT_LIMIT).join();
            assertThat(node.plain).hasValue(before);
        }
    }

    /** A node that was down may have restarted with a newer version. */
    @Test
    void retriesTheUpgradeWithoutDelayAfterAnOutage() throws Exception {
        TestNode old = node(Offers.HTTP);
        get(old, "/old");
        old.close();
        // A closing listener may still accept a connection and reset it. Only a refused connection counts as an outage.
        until(
                "a connection is refused",
                () -> send(wire, old.address(), "/", WAIT_LIMIT)
                        .handle((response, failure) -> failure instanceof WireException refused && !refused.sent())
                        .join());
        TestNode upgraded = node(Offers.STREAMS, old.port());
        until("a stream is opened", () -> {
            get(upgraded, "/again");
            return !upgraded.streams.isEmpty();
        });
    }

    /** The operating system still accepts connections for a paused process. */
    @Test
    void reportsARequestToAPausedNodeAsUnsent() throws Exception {
        try (ServerSocket still = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            WireException failure =
                    failure(send(wire, URI.create("http://127.0.0.1:" + still.getLocalPort()), "/", WAIT_LIMIT));
            assertThat(failure.sent()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void closingEndsAllRequestsAndThreads(Offers offers) throws Exception {
        TestNode node = node(offers);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            all.add(send(wire, node.address(), i % 2 == 0 ? "/silent" : "/quick", NEVER));
        }
        Thread closes = new Thread(wire::close);
        closes.start();
        for (int i = 0; i < 500; i++) {
            all.add(send(wire, node.address(), "/late", NEVER));
        }
        for (CompletableFuture<RawAnswer> one : all) {
            assertThat(one.handle((response, failure) -> "ended")).succeedsWithin(WAIT_LIMIT);
        }
        closes.join();
        until("its threads end", () -> threads("gramme-io") + threads("gramme-timer") == 0);
    }

    /** Counts the live threads that were started during this test. */
    private long threads(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(name) && !earlierThreads.contains(thread))
                .count();
    }

    @Test
    void closesIdleConnections() throws Exception {
        try (SocketWire shortIdle = wire(Duration.ofMillis(50), NEVER)) {
            for (int i = 0; i < 30; i++) {
                send(shortIdle, node(Offers.STREAMS).address(), "/", WAIT_LIMIT).join();
            }
            assertThat(threads("gramme-io"))
                    .as("one for each connection and a few more")
                    .isLessThan(40);
            for (TestNode node : nodes) {
                until("it is closed", node.streams::isEmpty);
            }
            assertThat(text(send(shortIdle, nodes.get(0).address(), "/again", WAIT_LIMIT)
                            .join()))
                    .isEqualTo("GET/again");
        }
    }

    @Test
    void queuesRequestsBeyondTheNodesLimit() throws Exception {
        TestNode[] self = {null};
        TestNode node = new TestNode(
                Offers.STREAMS,
                request -> request.target().equals("/silent")
                        ? null
                        : TestNode.response(request, 200, self[0].cancels.size() + " cancelled"));
        self[0] = node;
        nodes.add(node);
        node.limits = new Frame.Limits(2, 1_000);
        get(node, "/");
        CompletableFuture<RawAnswer> first = send(wire, node.address(), "/silent", NEVER);
        send(wire, node.address(), "/silent", NEVER);
        CompletableFuture<RawAnswer> queued = send(wire, node.address(), "/next", WAIT_LIMIT);
        timeOut(wire, first, Duration.ZERO);
        assertThat(text(queued.join())).isEqualTo("1 cancelled");
        // A request that exceeds the node's frame size is sent over HTTP.
        RawRequest put = new RawRequest("PUT", "/a", Map.of(), new byte[2_000]);
        assertThat(wire.send(node.address(), put, WAIT_LIMIT).join().status()).isEqualTo(200);
        assertThat(node.plain).hasValue(1);
    }

    @Test
    void deliversTheNodesNotifications() throws Exception {
        TestNode node = node(Offers.STREAMS);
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
        until("it is connected before anything is asked", () -> node.streams.size() == 1);
        node.streams.get(0).send(new Frame.RingChanged("7"));
        node.streams.get(0).send(new Frame.Draining());
        until("all is heard", () -> events.size() == 3);
        assertThat(events)
                .containsExactly(node.address() + " serves", node.address() + " 7", node.address() + " stops");
    }

    /** The node may have reached its connection limit. */
    @Test
    void backsOffWhenANodeRefusesASecondStream() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        node.offers = Offers.HTTP;
        for (int i = 0; i < 150; i++) {
            send(wire, node.address(), "/silent", WAIT_LIMIT);
        }
        until("it is asked", () -> node.connections.get() >= 2);
        for (int i = 0; i < 300; i++) {
            get(node, "/next");
        }
        assertThat(node.connections).hasValue(2);
    }

    /** The failure has already reported the request as unsent. */
    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void neverSendsARequestThatTimedOutBeforeConnecting(Offers offers) throws Exception {
        TestNode node = node(offers);
        CountDownLatch resolved = new CountDownLatch(1);
        HostNames.Lookup blocked = host -> {
            await(resolved);
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
        try (SocketWire waiting = wire(blocked)) {
            URI address = URI.create("http://node.test:" + node.port());
            assertThat(failure(send(waiting, address, "/abandoned", Duration.ofMillis(50)))
                            .sent())
                    .isFalse();
            resolved.countDown();
            send(waiting, address, "/next", WAIT_LIMIT).join();
        }
        assertThat(node.targets).containsExactly("/next");
    }

    @Test
    void sendsARequestEvenIfWokenCallersNeverRun() throws IOException {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        wire.onCallerWoken();
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** A node applies the stream's credentials to a request that has none. */
    @Test
    void neverSendsAnAnonymousRequestOnAnAuthenticatedStream() throws Exception {
        List<String> names = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(Offers.STREAMS, request -> {
            names.add(request.id() + " " + request.fields().get("Authorization"));
            return TestNode.response(request, 200, "");
        });
        nodes.add(node);
        for (Map<String, String> headers : List.of(
                Map.of("Authorization", "Bearer a"), Map.of("Authorization", "Bearer b"), Map.<String, String>of())) {
            wire.send(node.address(), RawRequest.of("GET", "/", headers), WAIT_LIMIT)
                    .join();
        }
        assertThat(names).containsExactly("1 null", "2 Bearer b", "0 null");
        assertThat(node.plain).as("the last one came by HTTP").hasValue(1);
    }

    /** For example, a response with too many headers. */
    @Test
    void fetchesAResponseThatFitsNoFrameOverHttp() throws Exception {
        TestNode node = new TestNode(
                Offers.STREAMS, request -> TestNode.response(request, request.id() == 0 ? 200 : 406, "whole"));
        nodes.add(node);
        assertThat(get(node, "/")).isEqualTo("whole");
        assertThat(node.plain).hasValue(1);
    }

    @Test
    void usesOnlyHttpForAnAdminPort() throws Exception {
        TestNode node = node(Offers.STREAMS);
        RawRequest get = RawRequest.of("GET", "/v1/status", Map.of());
        assertThat(text(wire.exchange(node.address(), get, WAIT_LIMIT).join())).isEqualTo("GET/v1/status");
        assertThat(node.streams).isEmpty();
    }

    @Test
    void reportsARequestAsUnsentWhenTheConnectionIsRefused() throws Exception {
        TestNode node = node(Offers.STREAMS);
        node.close();
        WireException refused = failure(send(wire, node.address(), "/", WAIT_LIMIT));
        assertThat(refused.sent()).isFalse();
        assertThatThrownBy(() -> wire.send(node.address(), RawRequest.of("GET", "/a b", Map.of()), WAIT_LIMIT)
                        .join())
                .hasMessageContaining(node.address().toString());
    }
}
