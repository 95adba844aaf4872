package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.ProtocolGuard.ConnectionTimeouts;
import io.gramme.node.api.http.admin.EventRoutes;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.tls.Credentials;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long connections are kept, with a server whose patience is short; the same by plain HTTP and by TLS. */
class ConnectionTimeoutsIT {
    private static final int LARGE = 24 << 20;
    private static final int IDLE_MILLIS = 800;
    private static final TestAuthority CA = new TestAuthority("ca");

    private final Vertx vertx = Vertx.vertx();
    private int idleMillis = IDLE_MILLIS;

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private int listen(Consumer<HttpServerRequest> answer, int connections, boolean encrypted) throws Exception {
        HttpTls tls = new HttpTls(TlsMode.ON);
        if (encrypted) {
            TestAuthority.Issued issued = CA.server("127.0.0.1");
            tls.show(new TlsFiles(
                    new Credentials(List.of(issued.certificate()), issued.keys().getPrivate()), List.of()));
        }
        Context loop = ((io.vertx.core.internal.VertxInternal) vertx).createEventLoopContext();
        HttpServers.HttpParts parts = new HttpServers.HttpParts() {
            @Override
            public Consumer<HttpServerRequest> data(int shard) {
                return answer;
            }

            @Override
            public Consumer<HttpServerRequest> admin() {
                return answer;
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
                return new SystemClock();
            }

            @Override
            public List<String> allowedOrigins() {
                return List.of();
            }

            @Override
            public HttpMetrics connections() {
                return HttpMetrics.NONE;
            }
        };
        return new HttpServers(vertx, List.of(loop), parts, 16, tls)
                .with(new ConnectionTimeouts(idleMillis, 5_000, 10_000))
                .listenData("127.0.0.1", 0)
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    private static Socket connect(int port, boolean encrypted) throws Exception {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10_000);
        socket.setSoTimeout(10_000);
        if (!encrypted) {
            return socket;
        }
        SSLSocket above =
                (SSLSocket) CA.trusting(null).getSocketFactory().createSocket(socket, "127.0.0.1", port, true);
        above.startHandshake();
        return above;
    }

    private static void ask(Socket socket) throws Exception {
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes());
    }

    /**
     * Reads slowly, for twice the patience; the server wrote all in one piece at the start. It sees bytes flow only when the
     * kernel has room for a megabyte or two again, and half the patience has to be ample for that on a busy machine.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDownloadGoesOnAsLongAsBytesFlow(boolean encrypted) throws Exception {
        idleMillis = 2_000;
        int port = listen(request -> request.response().end(Buffer.buffer(new byte[LARGE])), 10, encrypted);
        try (Socket socket = connect(port, encrypted)) {
            ask(socket);
            InputStream in = socket.getInputStream();
            long read = 0;
            long start = System.nanoTime();
            while (read < LARGE) {
                int got = in.readNBytes(new byte[LARGE / 40], 0, LARGE / 40);
                if (got == 0) {
                    break;
                }
                read += got;
                TimeUnit.MILLISECONDS.sleep(idleMillis / 20);
            }
            assertThat(read).isGreaterThanOrEqualTo(LARGE);
            assertThat(System.nanoTime() - start).isGreaterThan(idleMillis * 2_000_000L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConnectionOnWhichNothingMovesEnds(boolean encrypted) throws Exception {
        int port = listen(request -> request.response().end("x"), 10, encrypted);
        try (Socket socket = connect(port, encrypted)) {
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuietEventStreamSaysThatItIsStillThere(boolean encrypted) throws Exception {
        Clock clock = new SystemClock();
        EventRoutes events = new EventRoutes(new ClusterEvents(clock), IDLE_MILLIS / 8);
        int port =
                listen(request -> events.get(new HttpExchange(request, "1", HttpMetrics.NONE, clock)), 10, encrypted);
        try (Socket socket = connect(port, encrypted)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n".getBytes());
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            long start = System.nanoTime();
            while (System.nanoTime() - start < 3 * IDLE_MILLIS * 1_000_000L) {
                assertThat(lines.readLine()).isNotNull();
            }
        }
    }

    /** Its body is on the way when the answer comes: closed at once, the connection would be reset. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneConnectionTooManyIsToldSo(boolean encrypted) throws Exception {
        int port = listen(request -> request.response().end("x"), 1, encrypted);
        try (Socket first = connect(port, encrypted);
                Socket second = connect(port, encrypted)) {
            ask(first);
            assertThat(first.getInputStream().read()).isEqualTo('H');
            second.getOutputStream().write("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9000000\r\n\r\n".getBytes());
            for (int i = 0; i < 90; i++) {
                second.getOutputStream().write(new byte[100_000]);
            }
            String answer = new String(second.getInputStream().readAllBytes());
            assertThat(answer).startsWith("HTTP/1.1 503").contains("overloaded");
        }
    }
}
