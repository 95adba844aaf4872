package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.TlsNode;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Outcome;
import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI and the SDK against nodes that use TLS, including the error messages of both. */
class TlsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CertificateAuthority authority = CertificateAuthority.create("Gramme shop", 3650, Instant.now());
    private IssuedCertificate node;
    private Path ca;

    @TempDir
    Path dir;

    @BeforeEach
    void createCertificates() throws IOException {
        node = authority.issue(CertificateKind.NODE, List.of("127.0.0.1"), 365);
        ca = Files.writeString(
                dir.resolve("ca.crt"), Pem.format(authority.root().certificate()));
    }

    private TlsNode start(IssuedCertificate certificate, boolean requiresClientCert)
            throws IOException, GeneralSecurityException {
        TlsNode server = new TlsNode(dir, certificate, requiresClientCert ? ca : null);
        String address = "127.0.0.1:" + server.port();
        String member = "{\"index\":0,\"name\":\"n1\",\"state\":\"alive\",\"data\":\"%1$s\",\"admin\":\"%1$s\"}"
                .formatted(address);
        server.on("/v1/ring", "{\"partitions\":1,\"members\":[" + member + "],\"rows\":[[0]]}");
        server.on("/v1/kv/b/k", "value");
        server.on("/version", "{\"version\":\"1\"}");
        server.on("/v1/admin/members/n1", "{\"name\":\"n1\"}");
        server.on("/v1/admin/cluster", "{\"node\":\"n1\",\"members\":[" + member + "]}");
        server.on("/v1/admin/config", "{\"settings\":[]}");
        return server;
    }

    private static Result run(String... args) {
        return InProcessCli.run(new ArrayList<>(List.of(args)));
    }

    @Test
    void theCliTrustsTheConfiguredCaAndReachesTheAdminPortOverTls() throws Exception {
        try (TlsNode server = start(node, false)) {
            assertThat(run("get", "b/k", "-e", server.url(), "--ca", ca.toString())
                            .out())
                    .startsWith("value");
            // If a CA is specified, https is implied.
            String hostAndPort = "127.0.0.1:" + server.port();
            assertThat(run("get", "b/k", "-e", hostAndPort, "--ca", ca.toString())
                            .out())
                    .startsWith("value");
            Result config = run("node", "config", "-e", server.url(), "--ca", ca.toString());
            assertThat(config.code()).as(config.err()).isZero();
        }
    }

    @Test
    void theCliReportsTheCauseAndTheRemedy() throws Exception {
        try (TlsNode server = start(node, false)) {
            Result untrusted = run("get", "b/k", "-e", server.url());
            assertThat(untrusted.code()).isEqualTo(ExitCodes.UNAVAILABLE);
            assertThat(untrusted.err())
                    .contains("an untrusted certificate authority")
                    .contains("--ca FILE");
            // A PATCH goes through the SDK, whose exception carries the TLS failure as its cause.
            NodeHttp.CliRequest patch = NodeHttp.CliRequest.json("PATCH", "/v1/buckets/b", "{}");
            assertThatThrownBy(() -> new NodeHttp(TIMEOUT).send(URI.create(server.url()), patch))
                    .isInstanceOfSatisfying(
                            CommandFailure.class,
                            failure -> assertThat(failure.nextStep()).contains("--ca FILE"))
                    .hasMessageContaining("an untrusted certificate authority");
            Result wrongHost = run("get", "b/k", "-e", "https://localhost:" + server.port(), "--ca", ca.toString());
            assertThat(wrongHost.err()).contains("does not match this host name");
        }
        CertificateAuthority pastAuthority =
                new CertificateAuthority(authority.root(), Instant.now().minus(30, ChronoUnit.DAYS));
        try (TlsNode server = start(pastAuthority.issue(CertificateKind.NODE, List.of("127.0.0.1"), 10), false)) {
            assertThat(run("get", "b/k", "-e", server.url(), "--ca", ca.toString())
                            .err())
                    .contains("expired");
        }
        try (ServerSocket plainServer = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> rejection = CompletableFuture.runAsync(() -> rejectOnce(plainServer));
            assertThat(run("get", "b/k", "-e", "https://127.0.0.1:" + plainServer.getLocalPort())
                            .err())
                    .contains("does not use TLS");
            rejection.join();
        }
        assertThat(run("get", "b/k", "-e", "https://" + ClosedPort.ADDRESS, "--ca", "/nonexistent/ca.crt")
                        .err())
                .contains("/nonexistent/ca.crt does not exist");
    }

    /** Behaves like a node without TLS that receives bytes it cannot parse. */
    private static void rejectOnce(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.getInputStream().read();
            socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void presentsAClientCertificateWhenRequired() throws Exception {
        IssuedCertificate alice = authority.issue(CertificateKind.CLIENT, List.of("alice"), 365);
        Path certAndKey =
                Files.writeString(dir.resolve("alice.pem"), Pem.format(alice.certificate()) + Pem.format(alice.key()));
        try (TlsNode server = start(node, true)) {
            assertThat(run("get", "b/k", "-e", server.url(), "--ca", ca.toString(), "--cert", certAndKey.toString())
                            .out())
                    .startsWith("value");
            try (GrammeClient client =
                    trustingBuilder(server).certificate(certAndKey, certAndKey).build()) {
                assertThat(read(client)).isEqualTo("value");
            }
        }
    }

    private GrammeClient.Builder trustingBuilder(TlsNode server) {
        return builder(server.url()).trust(ca);
    }

    /** The first handshake of a process loads many classes, and the machine may be busy. */
    private static GrammeClient.Builder builder(String url) {
        return GrammeClient.builder().endpoint(url).requestTimeout(TIMEOUT).attemptTimeout(TIMEOUT);
    }

    private static String read(GrammeClient client) {
        Bucket<String, String> bucket = client.bucket("b", Codec.utf8(), Codec.utf8());
        return bucket.get("k").orElseThrow().value();
    }

    @Test
    void theSdkReadsOverTlsAndRejectsUnverifiedServers() throws Exception {
        try (TlsNode server = start(node, false)) {
            try (GrammeClient client = trustingBuilder(server).build()) {
                assertThat(client.ring().members()).hasSize(1);
                assertThat(read(client)).isEqualTo("value");
            }
            try (GrammeClient untrusting = builder(server.url()).build()) {
                assertThatThrownBy(() -> read(untrusting))
                        .isInstanceOfSatisfying(
                                GrammeException.class,
                                failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NONE))
                        .hasMessageContaining("an untrusted certificate authority");
            }
            String wrongHostUrl = "https://localhost:" + server.port();
            try (GrammeClient client = builder(wrongHostUrl).trust(ca).build()) {
                assertThatThrownBy(() -> read(client)).hasMessageContaining("does not match this host name");
            }
        }
        assertThatThrownBy(() -> GrammeClient.builder().trust(dir.resolve("none.crt")))
                .hasMessageContaining("does not exist");
    }
}
