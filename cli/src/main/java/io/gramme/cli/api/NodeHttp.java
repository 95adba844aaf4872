package io.gramme.cli.api;

import io.gramme.cli.command.CliVersion;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.tls.TlsFault;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serial;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A minimal HTTP client with raw paths and headers. It tries the next address only if it could not connect to the
 * previous one, so a request is never executed twice.
 *
 * <p>In a process that sends one request, {@code HttpURLConnection} needs a third of the CPU time of the JDK's newer
 * client or the SDK (docs/adr/0018). Commands that send many requests use the SDK.
 */
public final class NodeHttp {
    /** Added to the node's deadline, so that its more informative timeout response arrives first. */
    private static final Duration MARGIN = Duration.ofSeconds(3);

    /** Extra time for creating the SDK client, which is slow on a busy machine. */
    private static final Duration MAKING = Duration.ofSeconds(10);

    private static final int CONNECT_MILLIS = 2000;
    private static final byte[] NOTHING = new byte[0];

    /** The query parameter that names the target node of an admin request. */
    static final String NODE = "node=";

    private final Duration timeout;
    private final Credentials credentials;
    private @Nullable SSLSocketFactory sockets;

    /** @param timeout the deadline given to nodes; this client waits slightly longer */
    public NodeHttp(Duration timeout) {
        this(timeout, Credentials.NONE);
    }

    /**
     * Creates a client.
     *
     * @param timeout the deadline given to nodes; this client waits slightly longer
     * @param credentials the credentials to present to nodes
     */
    public NodeHttp(Duration timeout, Credentials credentials) {
        this.timeout = timeout;
        this.credentials = credentials;
    }

    /**
     * An HTTP request.
     *
     * @param path the escaped path, including the query
     * @param body {@code null} if the request has none
     */
    public record CliRequest(String method, String path, Map<String, String> headers, byte @Nullable [] body) {
        public static CliRequest get(String path) {
            return new CliRequest("GET", path, Map.of(), null);
        }

        /** Creates a request with a JSON body. */
        public static CliRequest json(String method, String path, Object document) {
            byte[] body = document.toString().getBytes(StandardCharsets.UTF_8);
            return new CliRequest(method, path, Map.of("Content-Type", "application/json"), body);
        }
    }

    /** Thrown if no address accepted a connection, which means that the request was not sent. */
    static final class NoNodeReachable extends CommandFailure {
        @Serial
        private static final long serialVersionUID = 1;

        NoNodeReachable(String addresses) {
            super(
                    ExitCodes.UNAVAILABLE,
                    "no node responded at " + addresses,
                    "start a local cluster with gramme local up, or pass another address with -e URL");
        }
    }

    /**
     * Sends a request to one node.
     *
     * @param base the node's address or, with {@code ?node=}, the address of a node that forwards to it
     */
    public CliResponse send(URI base, CliRequest ask) {
        return send(List.of(base), ask);
    }

    /**
     * Sends a request to the first node that accepts a connection.
     *
     * @throws CommandFailure {@code UNAVAILABLE} if none does, or {@code TIMEOUT} if that node does not respond
     */
    public CliResponse send(List<URI> bases, CliRequest ask) {
        StringBuilder refused = new StringBuilder();
        CommandFailure noTls = null;
        for (URI base : bases) {
            try {
                return ask.method().equals("PATCH") ? patched(base, ask) : sent(base, ask);
            } catch (ConnectException | NoRouteToHostException | UnknownHostException unreachable) {
                refused.append(refused.isEmpty() ? "" : ", ").append(trimmed(base));
            } catch (SocketTimeoutException late) {
                if (String.valueOf(late.getMessage()).toLowerCase(Locale.ROOT).startsWith("connect")) {
                    refused.append(refused.isEmpty() ? "" : ", ").append(trimmed(base));
                } else {
                    throw new CommandFailure(
                            ExitCodes.TIMEOUT,
                            trimmed(base) + " did not respond within " + CliContext.text(timeout.plus(MARGIN)));
                }
            } catch (SSLException fault) {
                if (!TlsFailures.isBeforeTheRequest(fault)) {
                    throw broken(base, ask, fault);
                }
                noTls = noTls == null ? TlsFailures.failure(base, fault) : noTls;
            } catch (IOException broken) {
                throw broken(base, ask, broken);
            }
        }
        throw noTls == null ? new NoNodeReachable(refused.toString()) : noTls;
    }

    private static CommandFailure broken(URI base, CliRequest ask, IOException broken) {
        return new CommandFailure(
                ask.method().equals("GET") ? ExitCodes.UNAVAILABLE : ExitCodes.TIMEOUT,
                trimmed(base) + " dropped the connection: " + broken.getMessage());
    }

    private CliResponse sent(URI base, CliRequest ask) throws IOException {
        return answer(base, opened(base, ask));
    }

    private HttpURLConnection opened(URI base, CliRequest ask) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(trimmed(base) + path(base, ask)).toURL().openConnection();
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(Math.toIntExact(Math.min(timeout.plus(MARGIN).toMillis(), Integer.MAX_VALUE)));
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setRequestMethod(ask.method());
        // Override the defaults: HttpURLConnection would prefer image types and send a duplicate header.
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("User-Agent", "gramme/" + CliVersion.text());
        if (credentials.token() != null) {
            connection.setRequestProperty("Authorization", "Bearer " + credentials.token());
        }
        if (connection instanceof HttpsURLConnection secured) {
            secured.setSSLSocketFactory(sockets());
        }
        ask.headers().forEach(connection::setRequestProperty);
        byte[] body = ask.body();
        if (body != null || !ask.method().equals("GET")) {
            body = body == null ? NOTHING : body;
            connection.setDoOutput(true);
            // Streaming a body, even an empty one, stops HttpURLConnection from silently retrying the request.
            connection.setFixedLengthStreamingMode(body.length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
        }
        return connection;
    }

    private SSLSocketFactory sockets() {
        SSLSocketFactory known = sockets;
        if (known == null) {
            try {
                known = credentials.tls().context().getSocketFactory();
            } catch (GeneralSecurityException missing) {
                throw new CommandFailure(
                        ExitCodes.ERROR, "TLS is not available in this Java runtime: " + missing.getMessage());
            }
            sockets = known;
        }
        return known;
    }

    private static CliResponse answer(URI base, HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        InputStream in = status >= 400 ? connection.getErrorStream() : connection.getInputStream();
        byte[] body = in == null ? NOTHING : in.readAllBytes();
        return new CliResponse(base, status, headers(connection), body);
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
    private CliResponse patched(URI base, CliRequest ask) throws IOException {
        byte[] body = ask.body();
        Map<String, String> headers = new TreeMap<>(ask.headers());
        if (credentials.token() != null) {
            headers.put("Authorization", "Bearer " + credentials.token());
        }
        RawRequest request = new RawRequest(ask.method(), path(base, ask), headers, body == null ? NOTHING : body);
        Sdk.silence();
        try (GrammeClient client = Sdk.with(GrammeClient.builder().endpoint(trimmed(base)), credentials)
                .build()) {
            RawAnswer answer = client.exchange(
                            URI.create(trimmed(base)),
                            request,
                            timeout.plus(MARGIN).plus(MAKING))
                    .join();
            Map<String, String> found = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            found.putAll(answer.headers());
            return new CliResponse(base, answer.status(), found, answer.body());
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof GrammeException known) {
                TlsFault fault = TlsFault.of(known).orElse(TlsFault.OTHER);
                if (fault != TlsFault.OTHER) {
                    throw TlsFailures.failure(base, fault, "");
                }
                throw known.outcome() == io.gramme.client.Outcome.NONE
                        ? new ConnectException(known.getMessage())
                        : new IOException(known.getMessage());
            }
            throw failed;
        }
    }

    static String trimmed(URI base) {
        return base.getScheme() + "://" + base.getRawAuthority();
    }

    /** Appends the target node to the path, unless the path already names one, as a task's address does. */
    private static String path(URI base, CliRequest ask) {
        String node = base.getRawQuery();
        String path = ask.path();
        int mark = path.indexOf('?');
        if (node == null || (mark >= 0 && path.indexOf(NODE, mark) >= 0)) {
            return path;
        }
        return path + (mark < 0 ? '?' : '&') + node;
    }
}
