package io.gramme.cli;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.client.tls.ClientTls;
import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** A JDK server on 127.0.0.1 that uses TLS and responds like a node. */
public final class TlsNode implements AutoCloseable {
    private final HttpsServer server;
    private final Map<String, String> replies = new TreeMap<>();

    /**
     * Starts the server.
     *
     * @param dir the directory for its files
     * @param ca the CA of the accepted clients, or {@code null} to accept any client
     */
    public TlsNode(Path dir, IssuedCertificate serverCertificate, Path ca)
            throws IOException, GeneralSecurityException {
        Path certificate = Files.writeString(dir.resolve("server.crt"), Pem.format(serverCertificate.certificate()));
        Path key = Files.writeString(dir.resolve("server.key"), Pem.format(serverCertificate.key()));
        ClientTls tls = ca == null ? ClientTls.USUAL : ClientTls.USUAL.trusting(ca);
        SSLContext context = tls.showing(certificate, key).context();
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters defaults = getSSLContext().getDefaultSSLParameters();
                defaults.setNeedClientAuth(ca != null);
                parameters.setSSLParameters(defaults);
            }
        });
        installHandler(server);
        server.start();
    }

    private void installHandler(HttpServer httpServer) {
        httpServer.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            byte[] body = replies.getOrDefault(path, "").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Gramme-Node", "n1");
            exchange.getResponseHeaders().set("Gramme-Request-Id", "q1");
            exchange.sendResponseHeaders(body.length == 0 ? 404 : 200, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
    }

    public TlsNode on(String path, String body) {
        replies.put(path, body);
        return this;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url() {
        return "https://127.0.0.1:" + port();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
