package io.gramme.node.app;

import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.GrammeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * {@code health [-c gramme.yaml]}: checks whether the local node with this configuration is ready. It is meant for the
 * health checks of containers and supervisors, which have neither the node's ports nor its certificate.
 */
final class HealthCommand {
    private static final int TIMEOUT_MILLIS = 4000;
    private static final int READY = 0;
    private static final int NOT_READY = 1;

    private HealthCommand() {}

    /** Prints the node's response. Returns exit code 0 if it is ready, and 1 if it is not or does not respond. */
    static int run(GrammeConfig config, PrintStream out) {
        URI uri = URI.create((config.tls().isOn() ? "https://" : "http://")
                + localAddress(config.listen().admin()) + "/health/ready");
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            if (connection instanceof HttpsURLConnection https) {
                // Accept any certificate, even an expired one: the node is local and no secret is sent.
                https.setSSLSocketFactory(trustAllContext().getSocketFactory());
                https.setHostnameVerifier((host, session) -> true);
            }
            int status = connection.getResponseCode();
            try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                out.println(body == null ? status : new String(body.readAllBytes(), StandardCharsets.UTF_8).strip());
            }
            return status == HttpURLConnection.HTTP_OK ? READY : NOT_READY;
        } catch (IOException | GeneralSecurityException e) {
            out.println("no response from " + uri + ": " + e.getMessage());
            return NOT_READY;
        }
    }

    private static Address localAddress(Address listener) {
        if (!listener.isWildcard()) {
            return listener;
        }
        return new Address(listener.host().indexOf(':') < 0 ? "127.0.0.1" : "::1", listener.port());
    }

    private static SSLContext trustAllContext() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new AnyCertificate()}, null);
        return context;
    }

    private static final class AnyCertificate implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
