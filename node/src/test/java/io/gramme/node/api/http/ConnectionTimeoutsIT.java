package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.ProtocolGuard.ConnectionTimeouts;
import io.gramme.node.api.http.admin.EventRoutes;
import io.gramme.node.api.http.exchange.HttpCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.base.tls.Credentials;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.netty.channel.ChannelOption;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the server closes connections, over plain HTTP and over TLS. */
class ConnectionTimeoutsIT {
    private static final int WAIT_MILLIS = (int) ClusterExtension.WAIT.toMillis();

    /** Longer than any wait of a test, so that this timeout cannot be the reason why a connection closes. */
    private static final int NEVER_MILLIS = 10 * WAIT_MILLIS;

    private static final int LARGE_BYTES = 24 << 20;
    private static final int IDLE_MILLIS = 800;
    private static final TestAuthority CA = new TestAuthority("ca");

    private final Vertx vertx = Vertx.vertx();
    private final AtomicLong clockMillis = new AtomicLong();
    /** Advances only when a test advances it. The idle timeout does not use it. */
    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            return TimeUnit.MILLISECONDS.toNanos(clockMillis.get());
        }

        @Override
        public long wallMillis() {
            return clockMillis.get();
        }
    };

    private int idleMillis = IDLE_MILLIS;

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private int listen(Consumer<HttpServerRequest> handler, int connections, boolean encrypted) throws Exception {
        return port(servers(handler, connections, encrypted).listenData("127.0.0.1", 0));
    }

    private static int port(CompletionStage<Integer> listening) throws Exception {
        return listening.toCompletableFuture().get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private HttpServers servers(Consumer<HttpServerRequest> handler, int connections, boolean encrypted)
            throws Exception {
        HttpTls tls = new HttpTls(TlsMode.ON);
        if (encrypted) {
            TestAuthority.Issued issued = CA.server("127.0.0.1");
            tls.install(new TlsFiles(
                    new Credentials(List.of(issued.certificate()), issued.keys().getPrivate()), List.of()));
        }
        Context loop = ((io.vertx.core.internal.VertxInternal) vertx).createEventLoopContext();
        HttpServers.HttpParts parts = new HttpServers.HttpParts() {
            @Override
            public MemoryBudget memory() {
                return MemoryBudget.unlimited(clock);
            }

            @Override
            public Consumer<HttpServerRequest> dataHandler(int shard) {
                return handler;
            }

            @Override
            public Consumer<HttpServerRequest> adminHandler() {
                return handler;
            }

            @Override
            public Supplier<String> requestIds(String listener) {
                return () -> "0000000000000000";
            }

            @Override
            public int connectionsPerLoop() {
                return connections;
            }

            @Override
            public Clock clock() {
                return clock;
            }

            @Override
            public List<String> allowedOrigins() {
                return List.of();
            }

            @Override
            public HttpMetrics connectionMetrics() {
                return HttpMetrics.NONE;
            }
        };
        return new HttpServers(vertx, List.of(loop), parts, connections, tls)
                .with(new ConnectionTimeouts(idleMillis, NEVER_MILLIS, NEVER_MILLIS, NEVER_MILLIS));
    }

    private static Socket connect(int port, boolean encrypted) throws Exception {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), WAIT_MILLIS);
        socket.setSoTimeout(WAIT_MILLIS);
        if (!encrypted) {
            return socket;
        }
        SSLSocket tlsSocket =
                (SSLSocket) CA.clientContext(null).getSocketFactory().createSocket(socket, "127.0.0.1", port, true);
        tlsSocket.startHandshake();
        return tlsSocket;
    }

    private static void sendRequest(Socket socket) throws Exception {
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes());
    }

    /**
     * The server writes the response at once, and the client takes twice the idle timeout to read it. The server
     * detects progress only when the kernel has space for another megabyte or two, and must detect it every half
     * timeout.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowDownloadIsNotIdle(boolean encrypted) throws Exception {
        idleMillis = 2_000;
        int port = listen(request -> request.response().end(Buffer.buffer(new byte[LARGE_BYTES])), 10, encrypted);
        byte[] chunk = new byte[LARGE_BYTES / 40];
        List<Long> readNanos = new ArrayList<>(List.of(System.nanoTime()));
        try (Socket socket = connect(port, encrypted)) {
            sendRequest(socket);
            for (int i = 0; i < 40; i++) {
                assertThat(socket.getInputStream().readNBytes(chunk, 0, chunk.length))
                        .isEqualTo(chunk.length);
                readNanos.add(System.nanoTime());
                TimeUnit.MILLISECONDS.sleep(idleMillis / 20);
            }
        } catch (IOException | AssertionError failure) {
            readNanos.add(System.nanoTime());
            for (int i = 1; i < readNanos.size(); i++) {
                ServerTimeout.skipIfExceeded(idleMillis / 2, readNanos.get(i) - readNanos.get(Math.max(0, i - 4)));
            }
            throw failure;
        }
    }

    /** The sockets' buffers are smaller than a part, so each part has to wait for the client. */
    @Test
    void aShutdownWaitsForTheLastPartOfAResponse() throws Exception {
        idleMillis = NEVER_MILLIS;
        byte[] body = new byte[8 * ResponseBody.PART_BYTES];
        HttpServers servers = servers(request -> sendInParts(request, body), 10, false);
        int port = port(servers.listenData("127.0.0.1", 0));
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), WAIT_MILLIS);
            socket.setSoTimeout(WAIT_MILLIS);
            sendRequest(socket);
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            long startNanos = System.nanoTime();
            servers.shutdown(Duration.ofMillis(NEVER_MILLIS));
            String response = new String(socket.getInputStream().readAllBytes());
            ServerTimeout.skipIfExceeded(ProtocolGuard.LAST_PART_MILLIS, System.nanoTime() - startNanos);
            assertThat(response.length() - response.indexOf('\0')).isEqualTo(body.length);
        }
    }

    private void sendInParts(HttpServerRequest request, byte[] body) {
        ((ConnectionBase) request.connection()).channel().config().setOption(ChannelOption.SO_SNDBUF, 4 << 10);
        RequestGate.Ports ports = new RequestGate.Ports(
                new PauseDetector(clock, (delayMillis, task) -> () -> {}),
                new EventLoop(Vertx.currentContext(), failure -> {}),
                MemoryBudget.unlimited(clock),
                bucket -> BucketSettings.NONE);
        new HttpCall(request, ports).respond(200, ResponseBody.of(body), () -> BucketShare.ofCaller("test"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closesAnIdleConnection(boolean encrypted) throws Exception {
        int port = listen(request -> request.response().end("x"), 10, encrypted);
        long startNanos = System.nanoTime();
        try (Socket socket = ServerTimeout.runWithin(IDLE_MILLIS, () -> connect(port, encrypted))) {
            // A client may finish its side of a handshake that the server has given up on, and then gets a reset.
            ServerTimeout.skipIfExceeded(IDLE_MILLIS, System.nanoTime() - startNanos);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    /**
     * Counts the heartbeats of three idle timeouts. One event loop runs both timers, so a stall cannot reorder them.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heartbeatsKeepAQuietEventStreamOpen(boolean encrypted) throws Exception {
        EventRoutes events = new EventRoutes(new ClusterEvents(clock), IDLE_MILLIS / 8);
        int port =
                listen(request -> events.get(new HttpExchange(request, "1", HttpMetrics.NONE, clock)), 10, encrypted);
        try (Socket socket = ServerTimeout.runWithin(IDLE_MILLIS, () -> openEventStream(port, encrypted))) {
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            assertThat(lines.lines().filter(": still here"::equals).limit(3 * 8).count())
                    .isEqualTo(3 * 8);
        }
    }

    private static Socket openEventStream(int port, boolean encrypted) throws Exception {
        Socket socket = connect(port, encrypted);
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n".getBytes());
        assertThat(socket.getInputStream().read()).isEqualTo('H');
        return socket;
    }

    /** The body is still in flight when the server responds, so closing immediately would reset the connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void respondsToAConnectionBeyondTheLimit(boolean encrypted) throws Exception {
        idleMillis = NEVER_MILLIS;
        int port = listen(request -> request.response().end("x"), 1, encrypted);
        try (Socket first = connect(port, encrypted)) {
            sendRequest(first);
            assertThat(first.getInputStream().read()).isEqualTo('H');
            assertThat(upload(port, encrypted)).startsWith("HTTP/1.1 503").contains("overloaded");
        }
    }

    @Test
    void servesProbesWhileEveryAdminConnectionIsBusy() throws Exception {
        idleMillis = NEVER_MILLIS;
        int port = port(servers(ConnectionTimeoutsIT::endOnlyProbes, 1, false).listenAdmin("127.0.0.1", 0));
        try (Socket busy = connect(port, false)) {
            sendRequest(busy);
            assertThat(busy.getInputStream().read()).isEqualTo('H');
            clockMillis.addAndGet(NEVER_MILLIS);
            for (String path : List.of("/health/live", "/health/ready", "/metrics")) {
                assertThat(RawHttp.get(port, path).status())
                        .as(path)
                        .isEqualTo(path.startsWith("/health/") ? 200 : 503);
            }
        }
    }

    private static void endOnlyProbes(HttpServerRequest request) {
        if (request.path().startsWith("/health/")) {
            request.response().end("x");
        } else {
            request.response().setChunked(true).write("x");
        }
    }

    @Test
    void evictsALongIdleDataConnectionForANewOne() throws Exception {
        idleMillis = NEVER_MILLIS;
        int port = listen(request -> request.response().end("x"), 2, false);
        try (Socket older = connect(port, false);
                RawHttp newer = new RawHttp(port)) {
            assertThat(newer.request("GET", "/", Map.of(), new byte[0]).status())
                    .isEqualTo(200);
            clockMillis.addAndGet(NEVER_MILLIS);
            assertThat(newer.request("GET", "/", Map.of(), new byte[0]).status())
                    .isEqualTo(200);

            assertThat(RawHttp.get(port, "/").status()).isEqualTo(200);
            assertThat(older.getInputStream().read()).isEqualTo(-1);
            assertThat(newer.request("GET", "/", Map.of(), new byte[0]).status())
                    .isEqualTo(200);
        }
    }

    private static String upload(int port, boolean encrypted) throws Exception {
        try (Socket socket = connect(port, encrypted)) {
            socket.getOutputStream().write("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9000000\r\n\r\n".getBytes());
            for (int i = 0; i < 90; i++) {
                socket.getOutputStream().write(new byte[100_000]);
            }
            return new String(socket.getInputStream().readAllBytes());
        }
    }
}
