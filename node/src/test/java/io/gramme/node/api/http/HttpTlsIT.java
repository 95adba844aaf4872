package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.api.http.ProtocolGuard.ConnectionTimeouts;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.base.tls.Credentials;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** TLS and plain HTTP on one port, as seen by clients of each kind. */
class HttpTlsIT {
    private static final TestAuthority CA = new TestAuthority("ca");
    private static final int WAIT_MILLIS = (int) ClusterExtension.WAIT.toMillis();

    /** Longer than any wait of a test, so that this timeout cannot be the reason why a connection closes. */
    private static final int NEVER_MILLIS = 10 * WAIT_MILLIS;

    private static final int LARGE_BYTES = 6 << 20;

    private ConnectionTimeouts timeouts =
            new ConnectionTimeouts(NEVER_MILLIS, NEVER_MILLIS, NEVER_MILLIS, NEVER_MILLIS);
    private final Vertx vertx = Vertx.vertx();
    private final Clock clock = new SystemClock();
    private int port;

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static TlsFiles files(Issued issued, List<java.security.cert.X509Certificate> clientCa) {
        return new TlsFiles(
                new Credentials(List.of(issued.certificate()), issued.keys().getPrivate()), clientCa);
    }

    private HttpTls listen(TlsMode mode) throws Exception {
        HttpTls tls = new HttpTls(mode);
        tls.install(files(CA.server("127.0.0.1"), List.of()));
        listen(tls);
        return tls;
    }

    /** Responds with the length of the request body, or with a body of the length given in the query. */
    private void listen(HttpTls tls) throws Exception {
        Consumer<HttpServerRequest> handler = request -> {
            HttpExchange exchange = new HttpExchange(request, "1", HttpMetrics.NONE, clock);
            if (exchange.query() != null) {
                exchange.send(200, new byte[Integer.parseInt(exchange.query())]);
            } else {
                EventLoop loop = new EventLoop(Vertx.currentContext(), failure -> {});
                new RequestGate(
                                new RequestGate.Ports(
                                        new PauseDetector(clock, (delayMillis, task) -> () -> {}),
                                        loop,
                                        MemoryBudget.unlimited(clock),
                                        bucket -> BucketSettings.NONE),
                                new HttpSettings("c", 60_000, LARGE_BYTES, "v", List.of()))
                        .admit(exchange, RequestGate.Kind.DATA, admitted -> {});
                exchange.readBody(
                        LARGE_BYTES,
                        body -> exchange.send(
                                200,
                                (request.scheme() + " " + body.length + " " + request.isSSL())
                                        .getBytes(StandardCharsets.UTF_8)));
            }
        };
        Context loop = ((io.vertx.core.internal.VertxInternal) vertx).createEventLoopContext();
        port = new HttpServers(vertx, List.of(loop), new Parts(handler, clock), 16, tls)
                .with(timeouts)
                .listenData("127.0.0.1", 0)
                .toCompletableFuture()
                .get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private record Parts(Consumer<HttpServerRequest> handler, Clock clock) implements HttpServers.HttpParts {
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
            return 100;
        }

        @Override
        public List<String> allowedOrigins() {
            return List.of();
        }

        @Override
        public HttpMetrics connectionMetrics() {
            return HttpMetrics.NONE;
        }
    }

    private HttpResponse<byte[]> send(@Nullable SSLContext tls, String query, byte[] body) throws Exception {
        HttpClient.Builder client = HttpClient.newBuilder();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create((tls == null ? "http" : "https") + "://127.0.0.1:" + port + "/" + query))
                .PUT(HttpRequest.BodyPublishers.ofByteArray(body))
                .expectContinue(body.length > 0)
                .build();
        return (tls == null ? client : client.sslContext(tls))
                .build()
                .send(request, HttpResponse.BodyHandlers.ofByteArray());
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private SSLSocket connect(SSLContext context) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(WAIT_MILLIS);
        return socket;
    }

    @Test
    void servesEmptyAndLargeBodiesOverTls() throws Exception {
        listen(TlsMode.ON);
        SSLContext clientContext = CA.clientContext(null);
        assertThat(text(send(clientContext, "", new byte[0]))).isEqualTo("https 0 true");
        assertThat(text(send(clientContext, "", new byte[LARGE_BYTES]))).isEqualTo("https " + LARGE_BYTES + " true");
        assertThat(send(clientContext, "?" + LARGE_BYTES, new byte[0]).body()).hasSize(LARGE_BYTES);
        HttpsURLConnection urlConnection = (HttpsURLConnection)
                URI.create("https://127.0.0.1:" + port + "/").toURL().openConnection();
        urlConnection.setSSLSocketFactory(clientContext.getSocketFactory());
        assertThat(urlConnection.getInputStream().readAllBytes()).asString().startsWith("https 0");
    }

    @Test
    void negotiatesTls12Tls13AndHttp11() throws Exception {
        listen(TlsMode.ON);
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            try (SSLSocket socket = connect(CA.clientContext(null))) {
                socket.setEnabledProtocols(new String[] {version});
                var parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
                socket.setSSLParameters(parameters);
                socket.startHandshake();
                assertThat(socket.getSession().getProtocol()).isEqualTo(version);
                assertThat(socket.getApplicationProtocol()).isEqualTo("http/1.1");
            }
        }
    }

    @Test
    void directsAPlainClientToHttps() throws Exception {
        listen(TlsMode.ON);
        HttpResponse<byte[]> refused = send(null, "", new byte[0]);
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(text(refused)).contains("https-required").contains("use https://");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(WAIT_MILLIS);
            socket.getOutputStream()
                    .write(("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: " + LARGE_BYTES + "\r\n\r\n").getBytes());
            socket.getOutputStream().write(new byte[LARGE_BYTES]);
            assertThat(new String(socket.getInputStream().readAllBytes()))
                    .startsWith("HTTP/1.1 400")
                    .contains("https-required");
        }
    }

    @Test
    void optionalModeAcceptsBothProtocols() throws Exception {
        listen(TlsMode.OPTIONAL);
        assertThat(text(send(null, "", new byte[5]))).isEqualTo("http 5 false");
        assertThat(text(send(CA.clientContext(null), "", new byte[5]))).isEqualTo("https 5 true");
    }

    @Test
    void closesATlsConnectionIfThereIsNoCertificate() throws Exception {
        listen(new HttpTls(TlsMode.ON));
        assertThat(text(send(null, "", new byte[0]))).isEqualTo("http 0 false");
        try (SSLSocket socket = connect(CA.clientContext(null))) {

            assertThatThrownBy(socket::startHandshake)
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class)
                    .hasMessageContaining("terminated the handshake");
        }
    }

    @Test
    void aNewCertificateAppliesOnlyToNewConnections() throws Exception {
        HttpTls tls = listen(TlsMode.ON);
        TestAuthority nextCa = new TestAuthority("next");
        try (SSLSocket socket = connect(CA.clientContext(null))) {
            get(socket);
            tls.install(files(nextCa.server("127.0.0.1"), List.of()));
            get(socket);
        }
        assertThat(send(nextCa.clientContext(null), "", new byte[0]).statusCode())
                .isEqualTo(200);
        assertThatThrownBy(() -> send(CA.clientContext(null), "", new byte[0])).isInstanceOf(SSLException.class);
    }

    /** Checks the cost of a request over TLS: no second handshake, and no separate record or packet for the head. */
    @Test
    void sendsOneTlsRecordPerResponse() throws Exception {
        listen(TlsMode.ON);
        try (RecordingSocket transport = new RecordingSocket(port);
                SSLSocket socket = (SSLSocket)
                        CA.clientContext(null).getSocketFactory().createSocket(transport, "127.0.0.1", port, true)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            int handshakeRecords = transport.recordTypes().size();
            for (int i = 0; i < 3; i++) {
                get(socket);
            }
            assertThat(transport
                            .recordTypes()
                            .subList(handshakeRecords, transport.recordTypes().size()))
                    .as("application data is 23, a handshake 22")
                    .containsExactly(23, 23, 23);
        }
    }

    /** Returns a connection whose handshake is complete. */
    private SSLSocket connectAndHandshake(SSLContext context) throws IOException {
        SSLSocket socket = connect(context);
        socket.startHandshake();
        return socket;
    }

    private static void get(Socket socket) throws IOException {
        socket.getOutputStream().write("GET /?3 HTTP/1.1\r\nHost: a\r\n\r\n".getBytes());
        InputStream in = socket.getInputStream();
        StringBuilder response = new StringBuilder();
        while (!response.toString().endsWith("\r\n\r\n\0\0\0")) {
            int next = in.read();
            assertThat(next).as("after %s", response).isNotNegative();
            response.append((char) next);
        }
        assertThat(response).startsWith("HTTP/1.1 200");
    }

    /** A client that keeps sending after a rejection reads the response, followed by a clean TLS close. */
    @Test
    void sendsCloseNotifyAfterARejection() throws Exception {
        listen(TlsMode.ON);
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            try (RecordingSocket transport = new RecordingSocket(port);
                    SSLSocket socket = (SSLSocket) CA.clientContext(null)
                            .getSocketFactory()
                            .createSocket(transport, "127.0.0.1", port, true)) {
                socket.setEnabledProtocols(new String[] {version});
                socket.getOutputStream()
                        .write(("PUT / HTTP/1.1\r\nHost: a\r\nHost: b\r\nContent-Length: 400000\r\n\r\n").getBytes());
                socket.getOutputStream().write(new byte[100_000]);
                assertThat(new String(socket.getInputStream().readAllBytes()))
                        .as(version)
                        .startsWith("HTTP/1.1 400");
                if (version.equals("TLSv1.2")) {
                    assertThat(transport.lastRecordType())
                            .as("close_notify is an alert")
                            .isEqualTo(21);
                }
            }
        }
    }

    /** A connection that records the encrypted bytes that it receives. */
    private static final class RecordingSocket extends Socket {
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();

        RecordingSocket(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            setSoTimeout(WAIT_MILLIS);
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    int count = super.read(into, offset, length);
                    received.write(into, offset, Math.max(0, count));
                    return count;
                }
            };
        }

        int lastRecordType() {
            List<Integer> all = recordTypes();
            return all.get(all.size() - 1);
        }

        /** The types of the records (RFC 5246 §6.2.1), which are not encrypted before TLS 1.3. */
        List<Integer> recordTypes() {
            ByteBuffer bytes = ByteBuffer.wrap(received.toByteArray());
            List<Integer> types = new ArrayList<>();
            while (bytes.remaining() >= 5) {
                types.add((int) bytes.get());
                bytes.getShort();
                bytes.position(bytes.getShort() + bytes.position());
            }
            return types;
        }
    }

    @Test
    void timesOutAnIncompleteHandshake() throws Exception {
        timeouts = new ConnectionTimeouts(NEVER_MILLIS, NEVER_MILLIS, 1_500, NEVER_MILLIS);
        listen(TlsMode.ON);
        for (byte[] prefix : List.of(new byte[0], new byte[] {22, 3, 1})) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(WAIT_MILLIS);
                socket.getOutputStream().write(prefix);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
        }
        SSLContext clientContext = CA.clientContext(null);
        long startNanos = System.nanoTime();
        try (SSLSocket socket =
                ServerTimeout.runWithin(timeouts.handshakeMillis(), () -> connectAndHandshake(clientContext))) {
            // The server completes its side of the handshake after the client, so allow it half of the timeout.
            ServerTimeout.skipIfExceeded(timeouts.handshakeMillis() / 2, System.nanoTime() - startNanos);
            // The timeout must not apply once the handshake is complete.
            TimeUnit.MILLISECONDS.sleep(timeouts.handshakeMillis() + 500);
            get(socket);
        }
    }

    @Test
    void acceptsOnlyClientCertificatesOfItsAuthorities() throws Exception {
        HttpTls tls = new HttpTls(TlsMode.ON);
        Issued server = CA.server("127.0.0.1");
        TestAuthority clientsCa = new TestAuthority("clients");
        tls.install(files(server, io.gramme.common.pem.Pem.certificates(clientsCa.certificate())));
        listen(tls);
        HttpResponse<byte[]> refused = send(CA.clientContext(null), "", new byte[0]);
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(text(refused)).contains("requires a client certificate");
        assertThat(refused.headers().firstValue("WWW-Authenticate")).isPresent();
        SSLContext authenticated = CA.clientContext(clientsCa.client("app", 3));
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            // From the second connection on, the client resumes its session and presents no certificate.
            for (int i = 0; i < 3; i++) {
                try (SSLSocket socket = connect(authenticated)) {
                    socket.setEnabledProtocols(new String[] {version});
                    get(socket);
                }
            }
        }
        try (SSLSocket socket = connect(CA.clientContext(null))) {
            // Browsers send CORS preflight requests without a client certificate.
            socket.getOutputStream().write("OPTIONS * HTTP/1.1\r\nHost: a\r\n\r\n".getBytes());
            assertThat(new String(socket.getInputStream().readNBytes(12))).isEqualTo("HTTP/1.1 204");
        }
        assertThatThrownBy(() -> send(CA.clientContext(clientsCa.client("app", -1)), "", new byte[0]))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> send(CA.clientContext(new TestAuthority("others").client("app", 3)), "", new byte[0]))
                .isInstanceOf(IOException.class);
    }

    @Test
    void rejectsAPlainUrlConnection() throws Exception {
        listen(TlsMode.ON);
        HttpURLConnection plain = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/").toURL().openConnection();
        assertThat(plain.getResponseCode()).isEqualTo(400);
        plain.disconnect();
    }
}
