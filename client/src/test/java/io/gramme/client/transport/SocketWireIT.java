package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.tls.ClientTls;
import io.gramme.client.transport.TestNode.Offers;
import io.gramme.common.stream.Fields;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests to nodes that offer streams, to those that do not, and to those that break off. */
@Timeout(30)
class SocketWireIT {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final SocketWire wire = wire(Duration.ofSeconds(60));
    private final List<TestNode> nodes = new ArrayList<>();

    static SocketWire wire(Duration pause) {
        return new SocketWire(
                new Links.Settings(8, pause.toNanos(), pause.toNanos()), ClientTls.USUAL, InetAddress::getAllByName);
    }

    static SocketWire wire(HostNames.Lookup lookup) {
        long pause = Duration.ofSeconds(60).toNanos();
        return new SocketWire(new Links.Settings(8, pause, pause), ClientTls.USUAL, lookup);
    }

    private TestNode node(Offers offers) throws IOException {
        return node(offers, 0);
    }

    /** Says what it was asked; is silent to some paths. */
    private TestNode node(Offers offers, int port) throws IOException {
        TestNode node = new TestNode(
                offers,
                request -> request.target().startsWith("/silent")
                        ? null
                        : TestNode.answer(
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

    private static String text(RawAnswer answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    static CompletableFuture<RawAnswer> get(Wire wire, URI node, String target, Duration patience) {
        return wire.send(node, RawRequest.of("GET", target, Map.of("Accept", "*/*")), patience);
    }

    private String get(TestNode node, String target) {
        return text(get(wire, node.address(), target, PATIENCE).join());
    }

    private static void until(String what, BooleanSupplier holds) throws InterruptedException {
        for (int i = 0; i < 1_000 && !holds.getAsBoolean(); i++) {
            Thread.sleep(5);
        }
        assertThat(holds.getAsBoolean()).as(what).isTrue();
    }

    static WireException failure(CompletableFuture<RawAnswer> answer) {
        try {
            throw new AssertionError("answered: " + answer.join());
        } catch (CompletionException failed) {
            return (WireException) failed.getCause();
        }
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
        assertThat(text(wire.send(node.address(), put, PATIENCE).join())).isEqualTo("PUT/a" + large);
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
                    String answer = get(node, name + i);
                    if (!answer.equals("GET" + name + i)) {
                        wrong.add(answer);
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
    void whatIsUnderWayOnAStreamThatBreaksFailsAndTheNextRequestGoesOn() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> lost = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            lost.add(get(wire, node.address(), "/silent", PATIENCE));
        }
        node.streams.get(0).sendHalf(new Frame.RingChanged("a ring that nobody hears of"));
        for (CompletableFuture<RawAnswer> one : lost) {
            WireException failure = failure(one);
            assertThat(failure.sent()).isTrue();
            assertThat(failure.timeout()).isFalse();
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** Who asks may hold a lock that those who wait want as well when they are told. */
    @Test
    void whoFindsAConnectionBrokenTellsNobodyItself() throws Exception {
        Thread here = Thread.currentThread();
        boolean[] asks = {false};
        List<String> told = new CopyOnWriteArrayList<>();
        for (int round = 0; round < 20; round++) {
            TestNode node = node(Offers.STREAMS);
            get(node, "/");
            List<CompletableFuture<RawAnswer>> all = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    node.close();
                }
                asks[0] = true;
                CompletableFuture<RawAnswer> one = get(wire, node.address(), "/silent", PATIENCE);
                asks[0] = false;
                all.add(one);
                one.whenComplete((answer, failure) -> {
                    if (Thread.currentThread() == here && asks[0]) {
                        told.add(String.valueOf(failure));
                    }
                });
            }
            all.forEach(SocketWireIT::failure);
        }
        assertThat(told).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void aNodeThatStopsAnsweringCostsARequestItsTimeAndNoMore(Offers offers) throws Exception {
        TestNode node = node(offers);
        get(node, "/");
        long begun = System.nanoTime();
        WireException failure = failure(get(wire, node.address(), "/silent", Duration.ofMillis(100)));
        assertThat(failure.timeout()).isTrue();
        assertThat(failure.sent()).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isBetween(Duration.ofMillis(100), Duration.ofSeconds(5));
        if (offers == Offers.STREAMS) {
            until("the node is told that nobody waits", () -> !node.cancels.isEmpty());
        }
        assertThat(get(node, "/next")).isEqualTo("GET/next");
    }

    /** As when a firewall has forgotten it: no end ever comes. */
    @Test
    void aConnectionOfWhichNothingComesIsReplacedBeforeRequestsAreLate() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        node.streams.get(0).isDead = true;
        assertThat(failure(get(wire, node.address(), "/lost", PATIENCE)))
                .hasMessageContaining("did not respond to pings on the connection")
                .matches(WireException::sent)
                .matches(failure -> !failure.timeout());
        assertThat(get(node, "/next")).isEqualTo("GET/next");
        assertThat(node.connections).hasValue(2);
    }

    @Test
    void whoAnswersPingsMayTakeItsTime() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        assertThat(failure(get(wire, node.address(), "/silent", Duration.ofMillis(2_200)))
                        .timeout())
                .isTrue();
        assertThat(get(node, "/next")).isEqualTo("GET/next");
        assertThat(node.connections).hasValue(1);
    }

    /** As where an application's executor is full, and has it done by whoever gives it something. */
    @Test
    void whoTakesItsTimeWithAnAnswerCostsNobodyTheConnection() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        CompletableFuture<Void> slow = get(wire, node.address(), "/silent", PATIENCE)
                .thenAccept(answer -> LockSupport.parkNanos(2_300_000_000L));
        CompletableFuture<RawAnswer> next = get(wire, node.address(), "/silent", PATIENCE);
        for (int id = 2; id <= 3; id++) {
            node.streams.get(0).send(new Frame.Response(id, 200, new Fields(), new byte[0]));
        }
        assertThat(next.join().status()).isEqualTo(200);
        assertThat(slow).isCompleted();
        assertThat(get(node, "/after")).isEqualTo("GET/after");
        assertThat(node.connections).hasValue(1);
    }

    /** A large one may be on its way for long, and no sign of life overtakes it. */
    @Test
    void aConnectionThatTakesALargeRequestIsReplacedWhenThatIsLate() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        node.streams.get(0).isDead = true;
        RawRequest large = new RawRequest("PUT", "/large", Map.of(), new byte[100_000]);
        assertThat(failure(wire.send(node.address(), large, Duration.ofMillis(1_900)))
                        .timeout())
                .isTrue();
        until("the next request has another one", () -> {
            get(node, "/next");
            return node.connections.get() == 2;
        });
        until("the old one is closed", () -> node.streams.size() == 1);
    }

    @Test
    void aNodeThatIsUpgradedIsSpokenToByStreamsSoon() throws Exception {
        TestNode node = node(Offers.HTTP);
        try (SocketWire patient = wire(Duration.ofMillis(50))) {
            assertThat(text(get(patient, node.address(), "/old", PATIENCE).join()))
                    .isEqualTo("GET/old");
            assertThat(node.plain).hasValue(1);
            node.offers = Offers.STREAMS;
            until("it is asked for a stream again", () -> {
                get(patient, node.address(), "/again", PATIENCE).join();
                return !node.streams.isEmpty();
            });
            int before = node.plain.get();
            get(patient, node.address(), "/new", PATIENCE).join();
            assertThat(node.plain).hasValue(before);
        }
    }

    /** An upgrade stops the node; whoever notices that need not wait until it would be asked again. */
    @Test
    void aNodeThatWasAwayIsAskedForAStreamAtOnce() throws Exception {
        TestNode old = node(Offers.HTTP);
        get(old, "/old");
        old.close();
        until(
                "it is away",
                () -> get(wire, old.address(), "/", PATIENCE)
                        .handle((answer, failure) -> failure != null)
                        .join());
        TestNode upgraded = node(Offers.STREAMS, old.port());
        until("it is asked for a stream", () -> {
            get(upgraded, "/again");
            return !upgraded.streams.isEmpty();
        });
    }

    /** It takes the connection, as the system does for a process that is stopped. */
    @Test
    void aNodeThatStandsStillHasGotNothing() throws Exception {
        try (ServerSocket still = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            WireException failure =
                    failure(get(wire, URI.create("http://127.0.0.1:" + still.getLocalPort()), "/", PATIENCE));
            assertThat(failure.sent()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void whoeverWaitsIsToldWhenItIsClosed(Offers offers) throws Exception {
        TestNode node = node(offers);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            all.add(get(wire, node.address(), i % 2 == 0 ? "/silent" : "/quick", PATIENCE));
        }
        Thread closes = new Thread(wire::close);
        closes.start();
        for (int i = 0; i < 500; i++) {
            all.add(get(wire, node.address(), "/late", PATIENCE));
        }
        for (CompletableFuture<RawAnswer> one : all) {
            assertThat(one.handle((answer, failure) -> "ended")).succeedsWithin(Duration.ofSeconds(2));
        }
        closes.join();
        until("its threads end", () -> threads("gramme-io") + threads("gramme-timer") == 0);
    }

    private static long threads(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(name))
                .count();
    }

    @Test
    void connectionsThatNobodyNeedsAreClosedAndTheirThreadsEnd() throws Exception {
        until("the threads of other tests end", () -> threads("gramme-io") == 0);
        try (SocketWire hasty = wire(Duration.ofMillis(50))) {
            for (int i = 0; i < 30; i++) {
                get(hasty, node(Offers.STREAMS).address(), "/", PATIENCE).join();
            }
            assertThat(threads("gramme-io"))
                    .as("one for each connection and a few more")
                    .isLessThan(40);
            for (TestNode node : nodes) {
                until("it is closed", node.streams::isEmpty);
            }
            assertThat(text(get(hasty, nodes.get(0).address(), "/again", PATIENCE)
                            .join()))
                    .isEqualTo("GET/again");
        }
    }

    @Test
    void moreThanANodeTakesAtOnceWaitsForItsTurn() throws Exception {
        TestNode[] self = {null};
        TestNode node = new TestNode(
                Offers.STREAMS,
                request -> request.target().equals("/silent")
                        ? null
                        : TestNode.answer(request, 200, self[0].cancels.size() + " given up"));
        self[0] = node;
        nodes.add(node);
        node.limits = new Frame.Limits(2, 1_000);
        get(node, "/");
        List<CompletableFuture<RawAnswer>> held = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            held.add(get(wire, node.address(), "/silent", Duration.ofMillis(300)));
        }
        assertThat(get(node, "/next")).isNotEqualTo("0 given up");
        held.forEach(one -> assertThat(failure(one).timeout()).isTrue());
        // Longer than the frames it takes: HTTP tells what is wrong, or does it.
        RawRequest put = new RawRequest("PUT", "/a", Map.of(), new byte[2_000]);
        assertThat(wire.send(node.address(), put, PATIENCE).join().status()).isEqualTo(200);
        assertThat(node.plain).hasValue(1);
    }

    @Test
    void whatANodeTellsUnaskedIsHeard() throws Exception {
        TestNode node = node(Offers.STREAMS);
        List<String> heard = new CopyOnWriteArrayList<>();
        wire.hear(new NodeNews() {
            @Override
            public void onRingChanged(URI from, String epoch) {
                heard.add(from + " " + epoch);
            }

            @Override
            public void onDraining(URI from) {
                heard.add(from + " stops");
            }

            @Override
            public void onServing(URI from) {
                heard.add(from + " serves");
            }
        });
        wire.prepare(node.address(), Map.of());
        until("it is connected before anything is asked", () -> node.streams.size() == 1);
        node.streams.get(0).send(new Frame.RingChanged("7"));
        node.streams.get(0).send(new Frame.Draining());
        until("all is heard", () -> heard.size() == 3);
        assertThat(heard).containsExactly(node.address() + " serves", node.address() + " 7", node.address() + " stops");
    }

    /** A node at the bound of its connections must not be asked for one more all the time. */
    @Test
    void aNodeThatRefusesASecondStreamIsLeftAloneForAWhile() throws Exception {
        TestNode node = node(Offers.STREAMS);
        get(node, "/");
        node.offers = Offers.HTTP;
        for (int i = 0; i < 150; i++) {
            get(wire, node.address(), "/silent", PATIENCE);
        }
        until("it is asked", () -> node.connections.get() >= 2);
        for (int i = 0; i < 300; i++) {
            get(node, "/next");
        }
        assertThat(node.connections).hasValue(2);
    }

    /** Who asked was told that the node has not got it. */
    @ParameterizedTest
    @EnumSource(names = {"STREAMS", "HTTP"})
    void whatIsGivenUpBeforeThereIsAConnectionIsNotSentLater(Offers offers) throws Exception {
        List<String> came = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(offers, request -> {
            came.add(request.target());
            return TestNode.answer(request, 200, "");
        });
        nodes.add(node);
        HostNames.Lookup slow = host -> {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
        try (SocketWire waits = wire(slow)) {
            URI address = URI.create("http://node.test:" + node.port());
            assertThat(failure(get(waits, address, "/given-up", Duration.ofMillis(50)))
                            .sent())
                    .isFalse();
            get(waits, address, "/next", PATIENCE).join();
        }
        assertThat(came).containsExactly("/next");
    }

    /** A node takes what names nobody for the stream's own. */
    @Test
    void aRequestInNobodysNameIsNotSentInSomebodys() throws Exception {
        List<String> names = new CopyOnWriteArrayList<>();
        TestNode node = new TestNode(Offers.STREAMS, request -> {
            names.add(request.id() + " " + request.fields().get("Authorization"));
            return TestNode.answer(request, 200, "");
        });
        nodes.add(node);
        for (Map<String, String> headers : List.of(
                Map.of("Authorization", "Bearer a"), Map.of("Authorization", "Bearer b"), Map.<String, String>of())) {
            wire.send(node.address(), RawRequest.of("GET", "/", headers), PATIENCE)
                    .join();
        }
        assertThat(names).containsExactly("1 null", "2 Bearer b", "0 null");
        assertThat(node.plain).as("the last one came by HTTP").hasValue(1);
    }

    /** As many header fields as no frame has room for. */
    @Test
    void whatNoFrameCanCarryIsFetchedByHttp() throws Exception {
        TestNode node = new TestNode(
                Offers.STREAMS, request -> TestNode.answer(request, request.id() == 0 ? 200 : 406, "whole"));
        nodes.add(node);
        assertThat(get(node, "/")).isEqualTo("whole");
        assertThat(node.plain).hasValue(1);
    }

    @Test
    void anAdminPortIsSpokenToByHttpAlone() throws Exception {
        TestNode node = node(Offers.STREAMS);
        RawRequest get = RawRequest.of("GET", "/v1/status", Map.of());
        assertThat(text(wire.exchange(node.address(), get, PATIENCE).join())).isEqualTo("GET/v1/status");
        assertThat(node.streams).isEmpty();
    }

    @Test
    void aNodeThatTakesNoConnectionHasGotNothing() throws Exception {
        TestNode node = node(Offers.STREAMS);
        node.close();
        WireException refused = failure(get(wire, node.address(), "/", PATIENCE));
        assertThat(refused.sent()).isFalse();
        assertThatThrownBy(() -> wire.send(node.address(), RawRequest.of("GET", "/a b", Map.of()), PATIENCE)
                        .join())
                .hasMessageContaining(node.address().toString());
    }
}
