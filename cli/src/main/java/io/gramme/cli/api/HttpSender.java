package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeHttp.ReadTimeouts;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.tls.TlsFault;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Sends one request to one address, through the JDK or the SDK. {@link NodeHttp} chooses and guards the address. */
final class HttpSender {
    /** Extra time for creating the SDK client, which is slow on a busy machine. */
    private static final Duration CLIENT_STARTUP_MARGIN = Duration.ofSeconds(10);

    private static final int CONNECT_TIMEOUT_MILLIS = 2000;
    private static final byte[] EMPTY_BODY = new byte[0];

    private final Credentials credentials;
    private final EndpointOrder order;
    private final ReadTimeouts readTimeouts;
    private final @Nullable GrammeClient connections;
    private @Nullable SSLSocketFactory socketFactory;

    /** @param connections the client whose connections carry all requests but probes, if there is one */
    HttpSender(
            Credentials credentials,
            EndpointOrder order,
            ReadTimeouts readTimeouts,
            @Nullable GrammeClient connections) {
        this.credentials = credentials;
        this.order = order;
        this.readTimeouts = readTimeouts;
        this.connections = connections;
    }

    /** Returns a sender without a token, which does not load the certificates again. */
    HttpSender anonymous() {
        HttpSender anonymous = new HttpSender(credentials.withToken(null), order, readTimeouts, null);
        anonymous.socketFactory = socketFactory;
        return anonymous;
    }

    CliResponse send(URI baseUri, CliRequest request, Duration limit, boolean isProbe) throws IOException {
        if (connections != null && !isProbe) {
            return sendThrough(connections, baseUri, request, limit);
        }
        return request.isPatch()
                ? sendPatch(baseUri, request, limit)
                : readResponse(baseUri, open(baseUri, request, limit));
    }

    /** Sends the request, and returns the connection with its unread response. */
    HttpURLConnection open(URI baseUri, CliRequest request, Duration readTimeout) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(NodeHttp.origin(baseUri) + path(baseUri, request))
                .toURL()
                .openConnection();
        connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        long readTimeoutMillis = readTimeouts.of(baseUri, readTimeout).toMillis();
        connection.setReadTimeout(Math.toIntExact(Math.min(readTimeoutMillis, Integer.MAX_VALUE)));
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestMethod(request.method());
        // Override the defaults: HttpURLConnection would prefer image types and send a duplicate header.
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("User-Agent", "gramme/" + CliVersion.version());

        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(socketFactory());
        }
        headersToSend(baseUri, request, readTimeout).forEach(connection::setRequestProperty);
        byte[] body = request.body();
        if (body != null || !request.isSafe()) {
            body = body == null ? EMPTY_BODY : body;
            connection.setDoOutput(true);
            // Streaming a body, even an empty one, stops HttpURLConnection from silently retrying the request.
            connection.setFixedLengthStreamingMode(body.length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
        }
        return connection;
    }

    private Map<String, String> headersToSend(URI baseUri, CliRequest request, Duration limit) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (credentials.token() != null) {
            headers.put("Authorization", "Bearer " + credentials.token());
        }
        CliRequest prepared = order.startTimes().add(baseUri, order.guard().identify(baseUri, request), limit);
        (connections == null ? prepared.headersToSend() : prepared.headers())
                .forEach((name, value) -> headers.put(name, headerValue(name, value)));
        return headers;
    }

    /** Drops the line end that a value keeps when a script reads it from a file. */
    private static String headerValue(String name, String value) {
        if (value.strip().lines().count() > 1) {
            throw CommandFailure.usage("the value for " + name + " contains a line break; remove it");
        }
        return value.strip();
    }

    private SSLSocketFactory socketFactory() {
        SSLSocketFactory factory = socketFactory;
        if (factory == null) {
            try {
                factory = credentials.loadTls().context().getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "TLS is not available in this Java runtime: " + e.getMessage());
            }
            socketFactory = factory;
        }
        return factory;
    }

    private static CliResponse readResponse(URI baseUri, HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        InputStream in = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        byte[] body = in == null ? EMPTY_BODY : in.readAllBytes();
        return new CliResponse(baseUri, status, headers(connection), body);
    }

    private static Map<String, String> headers(HttpURLConnection connection) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) {
                headers.put(name, values.get(0));
            }
        });
        return headers;
    }

    /** Sends a PATCH through the SDK, because {@code HttpURLConnection} does not support that method. */
    private CliResponse sendPatch(URI baseUri, CliRequest patch, Duration limit) throws IOException {
        Sdk.disableLogging();
        try (GrammeClient client = Sdk.applyCredentials(
                        GrammeClient.builder().endpoint(NodeHttp.origin(baseUri)), credentials)
                .build()) {
            return sendThrough(client, baseUri, patch, limit.plus(CLIENT_STARTUP_MARGIN));
        }
    }

    private CliResponse sendThrough(GrammeClient client, URI baseUri, CliRequest request, Duration limit)
            throws IOException {
        byte[] body = Objects.requireNonNullElse(request.body(), EMPTY_BODY);
        RawRequest raw =
                new RawRequest(request.method(), path(baseUri, request), headersToSend(baseUri, request, limit), body);
        try {
            return CliResponse.of(
                    baseUri,
                    client.exchange(URI.create(NodeHttp.origin(baseUri)), raw, limit)
                            .join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof GrammeException cause) {
                TlsFault fault = TlsFault.of(cause).orElse(TlsFault.OTHER);
                if (fault != TlsFault.OTHER) {
                    throw TlsFailures.failure(baseUri, fault, "");
                }
                throw cause.outcome() == io.gramme.client.Outcome.NONE
                        ? new ConnectException(cause.getMessage())
                        : new IOException(cause.getMessage());
            }
            throw e;
        }
    }

    /** Appends the target node to the path, unless the path already names one, as a task's address does. */
    private static String path(URI baseUri, CliRequest request) {
        String nodeQuery = baseUri.getRawQuery();
        String path = request.path();
        int queryStart = path.indexOf('?');
        if (nodeQuery == null || (queryStart >= 0 && path.indexOf(NodeHttp.NODE_PARAMETER, queryStart) >= 0)) {
            return path;
        }
        return path + (queryStart < 0 ? '?' : '&') + nodeQuery;
    }
}
