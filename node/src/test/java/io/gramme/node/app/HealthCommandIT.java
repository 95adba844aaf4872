package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The results of the health command, with a JDK HTTP server in place of the node. */
class HealthCommandIT {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private int runAgainst(HttpServer server, int status, String... flags) {
        server.createContext("/health/ready", exchange -> {
            byte[] body = "{\"status\":\"as it is\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            return HealthCommand.run(
                    config("0.0.0.0:" + server.getAddress().getPort(), flags), new PrintStream(out, true));
        } finally {
            server.stop(0);
        }
    }

    private static GrammeConfig config(String adminAddress, String... flags) {
        List<String> args = new ArrayList<>(List.of("--insecure", "--listen.admin", adminAddress));
        args.addAll(List.of(flags));
        return ((Loaded) Main.load(args)).config();
    }

    private static SSLContext serverContext(Issued issued) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("node", issued.keys().getPrivate(), new char[0], new Certificate[] {issued.certificate()});
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keyManagers.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keyManagers.getKeyManagers(), null, null);
        return context;
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aNodeThatServesIsHealthy() throws IOException {
        assertThat(runAgainst(HttpServer.create(anyPort(), 0), 200)).isZero();
        assertThat(output()).contains("as it is");
    }

    @Test
    void aWaitingNodeIsUnhealthyAndReportsTheReason() throws IOException {
        assertThat(runAgainst(HttpServer.create(anyPort(), 0), 503)).isEqualTo(1);
        assertThat(output()).contains("as it is");
    }

    @Test
    void doesNotValidateTheCertificate() throws Exception {
        Issued issued = new TestAuthority("unknown").server(-1, "elsewhere.example.org");
        Path cert = Files.writeString(directory.resolve("node.crt"), issued.chain());
        Path key = Files.writeString(directory.resolve("node.key"), issued.key());
        HttpsServer server = HttpsServer.create(anyPort(), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(serverContext(issued)));

        assertThat(runAgainst(server, 200, "--tls.cert", cert.toString(), "--tls.key", key.toString()))
                .isZero();
    }

    @Test
    void failsWithoutAResponse() throws IOException {
        HttpServer stoppedServer = HttpServer.create(anyPort(), 0);
        int port = stoppedServer.getAddress().getPort();
        stoppedServer.stop(0);

        assertThat(HealthCommand.run(config("127.0.0.1:" + port), new PrintStream(out, true)))
                .isEqualTo(1);
        assertThat(output()).startsWith("no response from http://127.0.0.1:" + port);
    }
}
