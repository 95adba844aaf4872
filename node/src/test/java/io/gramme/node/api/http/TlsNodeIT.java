package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.common.stream.Frame;
import io.gramme.node.app.Await;
import io.gramme.node.app.LiveCluster;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clients need certificates. */
class TlsNodeIT {
    private static final TestAuthority CA = new TestAuthority("ca");

    @TempDir
    private static Path directory;

    private static LiveCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        write(CA.server("127.0.0.1"));
        Files.writeString(directory.resolve("ca.pem"), CA.certificate());
        cluster = LiveCluster.start(
                1,
                Map.of(
                        "tls.cert", directory.resolve("node.pem").toString(),
                        "tls.key", directory.resolve("node.key").toString(),
                        "tls.clientCa", directory.resolve("ca.pem").toString()));
    }

    private static void write(Issued issued) throws IOException {
        Files.writeString(directory.resolve("node.pem"), issued.chain());
        Files.writeString(directory.resolve("node.key"), issued.key());
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static HttpResponse<String> get(@Nullable Issued client, int port, String target) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + target))
                .build();
        return HttpClient.newBuilder()
                .sslContext(CA.clientContext(client))
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aClientWithACertificateHasFullAccess() throws Exception {
        Issued client = CA.client("app", 3);
        assertThat(get(client, cluster.dataPort(0), "/v1/kv/cart/none").statusCode())
                .isEqualTo(404);
        assertThat(get(client, cluster.adminPort(0), "/v1/admin/cluster").statusCode())
                .isEqualTo(200);
        assertThat(get(client, cluster.adminPort(0), "/metrics").body())
                .contains("gramme_tls_certificate_remaining_seconds 2");
    }

    /** A browser presents its client certificate on behalf of every page. */
    @Test
    void aBrowserMayUseAnyNameButAForeignPageIsRejected() throws Exception {
        String browser = "GET /v1/ring HTTP/1.1\r\nHost: gramme.internal\r\nAccept-Language: en\r\n";
        assertThat(statusLine(browser)).contains(" 200 ");
        assertThat(statusLine(browser + "Origin: https://page.example\r\n")).contains(" 403 ");
    }

    private static String statusLine(String head) throws Exception {
        try (Socket socket = CA.clientContext(CA.client("app", 3))
                .getSocketFactory()
                .createSocket("127.0.0.1", cluster.dataPort(0))) {
            socket.setSoTimeout((int) ClusterExtension.WAIT.toMillis());
            socket.getOutputStream().write((head + "\r\n").getBytes(US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
        }
    }

    @Test
    void aClientStreamIsEncryptedToo() throws Exception {
        try (Socket socket = CA.clientContext(CA.client("app", 3))
                        .getSocketFactory()
                        .createSocket("127.0.0.1", cluster.dataPort(0));
                RawStream stream = new RawStream(socket, "", RawStream.encode(new Frame.Ping(4)))) {
            stream.await(new Frame.Pong(4)::equals);
            String large = "x".repeat(300_000);
            assertThat(stream.call("PUT", "/v1/kv/cart/streamed", large).status())
                    .isEqualTo(204);
            assertThat(RawStream.text(stream.call("GET", "/v1/kv/cart/streamed", "")))
                    .isEqualTo(large);
        }
        try (Socket anonymous =
                CA.clientContext(null).getSocketFactory().createSocket("127.0.0.1", cluster.dataPort(0))) {
            assertThatThrownBy(() -> new RawStream(anonymous, "", new byte[0])).hasMessageContaining("401");
        }
    }

    @Test
    void rejectsAClientWithoutACertificate() throws Exception {
        HttpResponse<String> refused = get(null, cluster.dataPort(0), "/v1/kv/probe/k0");
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.body()).contains("unauthorized").contains("\"code\":\"client-certificate-required\"");
        assertThat(refused.body()).as("the word that released CLIs search for").contains("tls.clientCa");
        assertThat(get(null, cluster.adminPort(0), "/v1/admin/cluster").statusCode())
                .isEqualTo(401);
        assertThat(get(null, cluster.adminPort(0), "/metrics").statusCode()).isEqualTo(401);
    }

    @Test
    void probeRoutesNeedNoCertificate() throws Exception {
        for (String path :
                new String[] {"/health/ready", "/health/live", "/health/cluster", "/version", "/openapi.yaml"}) {
            assertThat(get(null, cluster.adminPort(0), path).statusCode())
                    .as(path)
                    .isEqualTo(200);
        }
    }

    /** The node checks the files every five seconds. */
    @Test
    void healthReportsAnExpiringCertificateUntilItIsRenewed() throws Exception {
        write(CA.server(5, "127.0.0.1"));
        awaitHealth(health -> health.contains("expires soon"));
        write(CA.server("127.0.0.1"));
        awaitHealth(health -> health.contains("\"healthy\""));
    }

    private static void awaitHealth(Predicate<String> condition) throws Exception {
        Await.until(
                "the cluster's health",
                ClusterExtension.WAIT,
                () -> get(null, cluster.adminPort(0), "/health/cluster").body(),
                condition);
    }
}
