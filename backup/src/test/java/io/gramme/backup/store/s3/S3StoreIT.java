package io.gramme.backup.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gramme.backup.Stores;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.backup.store.StoreRefusedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The S3 store's credentials, connections and failures, against a mock on loopback. */
@Timeout(value = 240, threadMode = ThreadMode.SEPARATE_THREAD)
class S3StoreIT {
    private static final Duration UNREACHED = Duration.ofMinutes(5);
    private static final URI UNUSED_ENDPOINT = URI.create("http://127.0.0.1:1");
    private static final byte[] LARGE = new byte[32 << 20];

    @TempDir
    static Path directory;

    private static SSLContext serverTls;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, String> environment =
            new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "from-environment", "AWS_SECRET_ACCESS_KEY", "dummy"));
    private HttpServer server;
    private URI endpoint = UNUSED_ENDPOINT;
    private Path credentials;

    @BeforeAll
    static void createCertificate() throws Exception {
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of(
                "-genkeypair -alias s3 -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1,dns:acme.s3.localhost -keystore keys -storepass secret"
                        .split(" ")));
        assertThat(new ProcessBuilder(keytool)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        KeyStore keys = KeyStore.getInstance(directory.resolve("keys").toFile(), "secret".toCharArray());
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, "secret".toCharArray());
        serverTls = SSLContext.getInstance("TLS");
        serverTls.init(managers.getKeyManagers(), null, null);
        String encoded =
                Base64.getMimeEncoder().encodeToString(keys.getCertificate("s3").getEncoded());
        Files.writeString(
                directory.resolve("ca.pem"),
                "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
    }

    private void serve(String scheme, HttpHandler handler) throws IOException {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
        server = scheme.equals("https") ? HttpsServer.create(address, 64) : HttpServer.create(address, 64);
        if (server instanceof HttpsServer https) {
            https.setHttpsConfigurator(new HttpsConfigurator(serverTls));
            environment.put("AWS_CA_BUNDLE", directory.resolve("ca.pem").toString());
        }
        server.createContext("/", handler);
        server.setExecutor(threads);
        server.start();
        endpoint = URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.close();
    }

    private S3Settings settings() {
        return new S3Settings(endpoint, "test", credentials, false, environment);
    }

    private ObjectStore open(Duration callTimeout) {
        return new S3Store("s3://acme/prod", settings(), callTimeout, message -> {}, callTimeout);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        if (server != null) {
            server.stop(0);
        }
    }

    private static List<ThrowingCallable> everyCall(ObjectStore store, byte[] bytes) {
        return List.of(
                () -> store.put("a", bytes),
                () -> store.get("a"),
                () -> store.get("a", 1, 1),
                () -> store.list("a"),
                store::directories,
                () -> store.delete("a"));
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchBucket, the bucket does not exist",
        "403, SignatureDoesNotMatch, the secret key is wrong",
        "403, InvalidAccessKeyId, the access key is unknown",
        "403, AccessDenied, access is denied",
        "301, PermanentRedirect, give --s3-region eu-north-1",
        "400, AuthorizationHeaderMalformed, give --s3-region eu-north-1",
        "403, RequestTimeTooSkewed, clock differs",
        "403, QuotaExceeded, the store is full",
        "403, VirtualHostDomainRequired, give --s3-virtual-host",
        "404, , not from an S3 service"
    })
    void namesTheCauseAndNeverReportsItAsAMissingObject(int status, String code, String cause) throws IOException {
        serve("http", exchange -> {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-north-1");
            respond(exchange, status, code == null ? "Not Found" : "<Error><Code>" + code + "</Code></Error>");
        });
        try (ObjectStore store = open(UNREACHED)) {
            for (ThrowingCallable call : everyCall(store, new byte[1])) {
                assertThatThrownBy(call)
                        .isExactlyInstanceOf(StoreRefusedException.class)
                        .hasMessageContainingAll("s3://acme/prod", cause);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"503, SlowDown", "429, TooManyRequests", "400, RequestTimeout"})
    void aFailureThatARetryMayCureIsNoRefusal(int status, String code) throws IOException {
        serve("http", exchange -> respond(exchange, status, "<Error><Code>" + code + "</Code></Error>"));
        try (ObjectStore store = open(UNREACHED)) {
            assertThatThrownBy(() -> store.delete("a"))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining(code);
        }
    }

    @Test
    void doesNotTakeAWebPageForAnEmptyLocation() throws IOException {
        serve("http", exchange -> respond(exchange, 200, "<html><body>Sign in</body></html>"));
        try (ObjectStore store = open(UNREACHED)) {
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("check --s3-endpoint");
        }
    }

    @Test
    void explainsAnUploadThatTheServiceBreaksOff() throws IOException {
        serve("http", exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                throw new IOException("closes the connection");
            }
            respond(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
        });
        try (ObjectStore store = open(UNREACHED)) {
            assertThatThrownBy(() -> store.put("a", LARGE)).hasMessageContaining("check the permission to write");
        }
    }

    @Test
    void namesAnEndpointThatIsDown() throws IOException {
        serve("http", exchange -> {});
        server.stop(0);
        try (ObjectStore store = open(UNREACHED)) {
            assertThatThrownBy(() -> store.get("a")).hasMessageContaining("cannot reach " + endpoint);
            assertThatThrownBy(() -> store.put("a", new byte[1])).hasMessageContaining("cannot reach " + endpoint);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void endsEveryCallToAServiceThatNeitherReadsNorResponds(String scheme) throws Exception {
        serve(scheme, exchange -> {});
        try (ObjectStore store = open(Duration.ofSeconds(3))) {
            List<Future<?>> calls = new ArrayList<>();
            for (ThrowingCallable call : everyCall(store, LARGE)) {
                calls.add(
                        threads.submit(() -> assertThatThrownBy(call).hasMessageContaining("did not respond in time")));
            }
            for (Future<?> call : calls) {
                call.get();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void endsADownloadThatOnlyTrickles(String scheme) throws IOException {
        serve(scheme, exchange -> {
            exchange.sendResponseHeaders(200, 10_000);
            try {
                for (int i = 0; i < 10_000; i++) {
                    exchange.getResponseBody().write(i);
                    exchange.getResponseBody().flush();
                    Thread.sleep(50);
                }
            } catch (InterruptedException e) {
                exchange.close();
            }
        });
        try (ObjectStore store = open(Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> store.get("a")).hasMessageContaining("did not respond in time");
        }
    }

    @Test
    void trustsAPrivateAuthorityOnlyIfItIsNamed() throws IOException {
        serve("https", exchange -> respond(exchange, 200, "x"));
        try (ObjectStore store = open(UNREACHED)) {
            assertThat(store.get("a")).containsExactly('x');
        }
        environment.remove("AWS_CA_BUNDLE");
        try (ObjectStore store = open(UNREACHED)) {
            assertThatThrownBy(() -> store.get("a")).hasMessageContaining("set AWS_CA_BUNDLE");
        }
    }

    @Test
    void connectsThroughTheProxyUnlessTheHostIsExempt() throws IOException {
        serve("https", exchange -> respond(exchange, 200, "x"));
        try (TunnelProxy proxy = new TunnelProxy(endpoint.getPort(), "me:p@ss+word")) {
            environment.put("https_proxy", "http://me:p%40ss+word@" + proxy.address());
            environment.put("NO_PROXY", "127.0.0.1");
            try (ObjectStore store = open(UNREACHED)) {
                store.get("a");
            }
            assertThat(proxy.targets).isEmpty();

            environment.remove("NO_PROXY");
            try (ObjectStore store = open(UNREACHED)) {
                store.put("a", new byte[1]);
                assertThat(store.get("a")).containsExactly('x');
            }
            assertThat(proxy.targets).contains(endpoint.getAuthority());
        }
    }

    @Test
    void namesAProxyThatRefusesButNotItsPassword() throws IOException {
        serve("https", exchange -> respond(exchange, 200, "x"));
        try (TunnelProxy proxy = new TunnelProxy(endpoint.getPort(), "me:other")) {
            environment.put("HTTPS_PROXY", "me:hunter2@" + proxy.address());
            try (ObjectStore store = open(UNREACHED)) {
                for (ThrowingCallable call : everyCall(store, new byte[1])) {
                    assertThatThrownBy(call)
                            .hasMessageContainingAll("HTTPS_PROXY " + proxy.address(), "407")
                            .hasMessageNotContaining("hunter2");
                }
            }
        }
    }

    /** The proxy spares the test a name lookup. */
    @Test
    void putsTheBucketIntoTheHostNameOnRequest() throws IOException {
        serve("https", exchange -> {
            String host = exchange.getRequestHeaders().getFirst("Host");
            respond(exchange, 200, host + exchange.getRequestURI().getPath());
        });
        try (TunnelProxy proxy = new TunnelProxy(endpoint.getPort(), null)) {
            environment.put("HTTPS_PROXY", proxy.address());
            String service = "s3.localhost:" + endpoint.getPort();
            S3Settings named = new S3Settings(URI.create("https://" + service), "test", null, false, true, environment);
            S3Settings numeric = new S3Settings(endpoint, "test", null, false, true, environment);

            try (ObjectStore store = Stores.open("s3://acme/prod", named)) {
                assertThat(store.get("a")).asString(UTF_8).isEqualTo("acme." + service + "/prod/a");
            }
            assertThatThrownBy(() -> Stores.open("s3://a.b_c", named)).hasMessageContaining("--s3-virtual-host needs");
            assertThatThrownBy(() -> Stores.open("s3://acme", numeric)).hasMessageContaining("--s3-virtual-host needs");
        }
    }

    @Test
    void reusesTheConnectionsOfParallelReads() throws Exception {
        Phaser allInFlight = new Phaser(32);
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        serve("https", exchange -> {
            connections.add(exchange.getRemoteAddress());
            allInFlight.arriveAndAwaitAdvance();
            // Without these headers, the JDK's client drops a connection that has been idle for five seconds.
            exchange.getResponseHeaders().add("Connection", "keep-alive");
            exchange.getResponseHeaders().add("Keep-Alive", "timeout=300, max=100");
            respond(exchange, 200, "x");
        });
        try (ObjectStore store = open(UNREACHED)) {
            for (int round = 0; round < 4; round++) {
                Callable<byte[]> read = () -> store.get("a");
                for (Future<byte[]> result : threads.invokeAll(Collections.nCopies(32, read))) {
                    result.get();
                }
            }
        }
        // Without reuse, each round opens 27.
        assertThat(connections).hasSizeLessThan(32 + 27);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "UTF-8|[other]~aws_access_key_id=no~[default]~aws_access_key_id = right~aws_secret_access_key = a/b=",
                "UTF-8|\uFEFF[backup] ; only~AWS_ACCESS_KEY_ID=right # ours~AWS_SECRET_ACCESS_KEY=b",
                "UTF-16|# keys~export AWS_ACCESS_KEY_ID=\"right\"~export AWS_SECRET_ACCESS_KEY='b'"
            })
    void prefersACredentialsFileAndFollowsItsRotation(String charset, String lines) throws IOException {
        List<String> authorizations = new CopyOnWriteArrayList<>();
        serve("http", exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            respond(exchange, 200, "x");
        });
        credentials = directory.resolve("credentials");
        Files.writeString(credentials, lines.replace("~", "\r\n"), Charset.forName(charset));
        try (ObjectStore store = open(UNREACHED)) {
            store.get("a");
            Files.writeString(credentials, "AWS_ACCESS_KEY_ID=rotated\nAWS_SECRET_ACCESS_KEY=c\n");
            store.get("a");
        }

        assertThat(authorizations.get(0)).contains("Credential=right/", "/test/s3/");
        assertThat(authorizations.get(1)).contains("Credential=rotated/");
    }

    @Test
    void refusesIncompleteCredentialsWithoutQuotingThem() throws IOException {
        environment.remove("AWS_SECRET_ACCESS_KEY");
        assertThatThrownBy(() -> Stores.open("s3://acme", settings())).hasMessageContaining("--s3-credentials FILE");

        credentials = Files.writeString(directory.resolve("incomplete"), "AWS_SECRET_ACCESS_KEY=hunter2\n");
        assertThatThrownBy(() -> Stores.open("s3://acme", settings()))
                .hasMessageContaining(credentials + " must have the lines")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void normalizesTheLocationAndRefusesAMalformedOne() throws IOException {
        try (ObjectStore store = Stores.open("S3://acme//Prod/", settings())) {
            assertThat(store.location()).isEqualTo("s3://acme/Prod");
        }
        for (String location : List.of("s3://", "s3:/acme", "s3://127.0.0.1:9000/acme", "s3://acme/../b")) {
            assertThatThrownBy(() -> Stores.open(location, settings())).hasMessageContaining("s3://BUCKET/PREFIX");
        }
        endpoint = URI.create("localhost:9000");
        assertThatThrownBy(() -> Stores.open("s3://acme", settings())).hasMessageContaining("must be a URL");
    }
}
