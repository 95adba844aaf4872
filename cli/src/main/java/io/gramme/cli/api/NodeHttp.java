package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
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
import java.io.Serial;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A minimal HTTP client with raw paths and headers. A GET is sent to the next address after any failure. Other requests
 * are sent there only if the previous node certainly did not execute them, so they are never executed twice. Every
 * request passes the {@link MemberGuard}.
 *
 * <p>The SDK's client routes by the ring and starts more slowly, so only patches and the commands that
 * docs/adr/0018 lists use it.
 */
public final class NodeHttp {
    /** Added to the node's deadline, so that its more informative timeout response arrives first. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(3);

    /** Extra time for creating the SDK client, which is slow on a busy machine. */
    private static final Duration CLIENT_STARTUP_MARGIN = Duration.ofSeconds(10);

    /** A node that has resumed from a pause refuses changes for this long. */
    private static final Duration RECOVERY = Duration.ofSeconds(1);

    private static final int CONNECT_TIMEOUT_MILLIS = 2000;
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final CliRequest PROBE_REQUEST = new CliRequest("HEAD", "/v1/ring", Map.of(), null);
    private static final byte[] EMPTY_BODY = new byte[0];
    private static final String REPEAT_HEADER = "Gramme-Repeat";

    static final int WRONG_CLUSTER = 421;

    /** The query parameter that names the target node of an admin request. */
    static final String NODE_PARAMETER = "node=";

    private final Duration timeout;
    private final Credentials credentials;
    private final EndpointOrder order;
    private final ReadTimeouts readTimeouts;
    private @Nullable SSLSocketFactory socketFactory;
    private @Nullable GrammeClient connections;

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
        this(timeout, credentials, new EndpointOrder(new MemberGuard()), ReadTimeouts.USUAL);
    }

    NodeHttp(Duration timeout, Credentials credentials, EndpointOrder order, ReadTimeouts readTimeouts) {
        this.order = order;
        this.readTimeouts = readTimeouts;
        this.timeout = timeout;
        this.credentials = credentials;
    }

    /** Creates a client that follows the advertised addresses of the cluster at these endpoints. */
    public static NodeHttp of(TargetCluster target, Duration timeout) {
        NodeHttp http = new NodeHttp(timeout, target.credentials());
        http.guard().configure(target.baseUris(), target.admin());
        return http;
    }

    /** Returns a client for the same cluster that has another token, and loads the certificates again. */
    public NodeHttp renew(@Nullable String token) {
        return new NodeHttp(timeout, credentials.withToken(token), new EndpointOrder(guard()), readTimeouts);
    }

    /**
     * Returns a client for many concurrent requests. It uses the SDK's connections, because the JDK keeps only five for
     * each address. Like the SDK, it lets nodes allow for a proxy's copy of a change, so each change needs a request id.
     */
    public NodeHttp over(GrammeClient client) {
        NodeHttp pooled = new NodeHttp(timeout, credentials, order, readTimeouts);
        pooled.connections = client;
        return pooled;
    }

    /** Returns a client that sends no token. */
    NodeHttp anonymous() {
        NodeHttp anonymous = new NodeHttp(timeout, credentials.withToken(null), order, readTimeouts);
        anonymous.socketFactory = socketFactory;
        return anonymous;
    }

    MemberGuard guard() {
        return order.guard();
    }

    /**
     * Returns the address of a node that the endpoints cannot stand in for. It gets no request before it has shown
     * that it is in the same cluster. For work that any member can do, use {@link MemberRoutes}.
     *
     * @param reachedAt the address of the node that advertised it
     */
    public URI advertised(String address, URI reachedAt) {
        return guard().target(address, reachedAt);
    }

    /** Decides how long to wait for a node's response. Tests use it to separate a hung node from a slow machine. */
    @FunctionalInterface
    public interface ReadTimeouts {
        ReadTimeouts USUAL = (baseUri, usual) -> usual;

        Duration of(URI baseUri, Duration usual);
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

        /** Nothing in this client resends a change silently, so the node can report a definite outcome. */
        private Map<String, String> headersToSend() {
            boolean isUnmarkedChange = !isSafe() && !headers.containsKey(REPEAT_HEADER);
            return isUnmarkedChange
                    ? withHeaders(Map.of(REPEAT_HEADER, "false")).headers()
                    : headers;
        }

        /** Returns a copy with additional headers. */
        public CliRequest withHeaders(Map<String, String> added) {
            Map<String, String> merged = new LinkedHashMap<>(headers);
            merged.putAll(added);
            return new CliRequest(method, path, merged, body);
        }

        boolean isPatch() {
            return method.equals("PATCH");
        }

        /** Whether the request changes nothing, and can therefore be repeated. */
        boolean isSafe() {
            return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
        }
    }

    /** Thrown if no address accepted a connection, which means that the request was not sent. */
    public static final class NoNodeReachable extends CommandFailure {
        @Serial
        private static final long serialVersionUID = 1;

        final String addresses;

        NoNodeReachable(String addresses) {
            super(ExitCodes.UNAVAILABLE, "no node responded at " + addresses, remedy());
            this.addresses = addresses;
        }

        private static String remedy() {
            return Files.exists(CliDirectory.node().resolve("gramme.yaml"))
                    ? "start this machine's node with gramme node start, or pass another address with -e URL"
                    : "start a local cluster with gramme local up, or pass another address with -e URL";
        }
    }

    /**
     * Sends a request to one node.
     *
     * @param baseUri the node's address or, with {@code ?node=}, the address of a node that forwards to it
     */
    public CliResponse send(URI baseUri, CliRequest request) {
        return send(List.of(baseUri), request);
    }

    /**
     * Sends a request to the first node that serves it.
     *
     * @throws CommandFailure {@code UNAVAILABLE} if no node is reachable, or {@code TIMEOUT} if a node received the
     *     request and did not respond
     */
    public CliResponse send(List<URI> baseUris, CliRequest request) {
        CliResponse response = sendToFirst(baseUris, request);
        if (!response.hasExpiredUnapplied()) {
            return response;
        }
        Await.pause(RECOVERY);
        List<URI> othersFirst = baseUris.stream()
                .sorted(Comparator.comparing(response.baseUri()::equals))
                .toList();
        return sendToFirst(othersFirst, request);
    }

    StartTimes startTimes() {
        return order.startTimes();
    }

    private CliResponse sendToFirst(List<URI> baseUris, CliRequest request) {
        if (!request.isSafe() && baseUris.size() > 1) {
            probe(baseUris);
        }
        StringJoiner unreachable = new StringJoiner(", ");
        CommandFailure firstFailure = null;
        CliResponse firstRejection = null;
        for (URI baseUri : order.sorted(baseUris)) {
            if (!order.region().allows(baseUri, request, () -> fetchRing(baseUri))) {
                unreachable.add(origin(baseUri) + " (not in the region "
                        + order.region().pinnedRegion() + ", or down)");
                continue;
            }
            try {
                CliResponse response = sendOnce(baseUri, request);
                // A node that has just been cut off fails a read only after its timeout, so one other node is asked.
                boolean mayBeCutOff = firstRejection == null
                        && request.isSafe()
                        && response.problemType().equals("quorum-failed");
                boolean isRefusedDetour =
                        ExitCodes.ofStatus(response.status()) == ExitCodes.AUTH && guard().returnsToProxies(baseUri);
                if (!response.cannotServe() && !mayBeCutOff && !isRefusedDetour) {
                    order.region().onServed(request, response);
                    return response;
                }
                firstRejection = firstRejection == null ? response : firstRejection;
            } catch (MemberGuard.Refusal refusal) {
                if (!String.valueOf(refusal.getMessage()).isEmpty()) {
                    unreachable.add(origin(baseUri) + " (" + refusal.getMessage() + ")");
                }
            } catch (IOException e) {
                if (isUnreachable(e)) {
                    unreachable.add(origin(baseUri));
                } else {
                    CommandFailure failure = failureBeforeNextAttempt(baseUri, request, e);
                    firstFailure = firstFailure == null ? failure : firstFailure;
                }
            }
        }
        if (firstRejection != null) {
            return firstRejection;
        }
        throw firstFailure == null ? new NoNodeReachable(unreachable.toString()) : firstFailure;
    }

    /** Whether the request may be sent to an address. */
    boolean admits(URI baseUri, CliRequest request) {
        try {
            guard().admit(baseUri, this);
            return order.region().allows(baseUri, request, () -> fetchRing(baseUri));
        } catch (IOException refused) {
            return false;
        }
    }

    /** Prepares a GET whose response the caller reads as it arrives, and then disconnects. */
    public HttpURLConnection openStream(URI baseUri, String path, Duration maxSilence) throws IOException {
        guard().admit(baseUri, this);
        return open(baseUri, CliRequest.get(path), maxSilence);
    }

    /** Returns {@code null} if the address does not respond promptly. */
    @Nullable
    CliResponse fetchRing(URI baseUri) {
        return sendProbe(baseUri, CliRequest.get(CommandRegion.RING_PATH));
    }

    /** How an address relates to a cluster. A node before release 0.7.0, or without a ring, does not state it. */
    enum Affiliation {
        MEMBER,
        STRANGER,
        UNSTATED,
        UNREACHABLE
    }

    /** Asks whether the node at an address belongs to the given cluster. The request carries no token. */
    Affiliation probe(URI baseUri, String cluster, long term) {
        CliResponse response = anonymous()
                .sendProbe(baseUri, MemberGuard.PROBE.withHeaders(Map.of(MemberGuard.CLUSTER_HEADER, cluster)));
        if (response == null) {
            return Affiliation.UNREACHABLE;
        }
        if (MemberGuard.isStranger(response, term)) {
            return Affiliation.STRANGER;
        }
        return cluster.equals(response.header(MemberGuard.CLUSTER_HEADER)) ? Affiliation.MEMBER : Affiliation.UNSTATED;
    }

    private @Nullable CliResponse sendProbe(URI baseUri, CliRequest request) {
        try {
            guard().admit(baseUri, this);
            return sendUnguarded(baseUri, request, false);
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Returns the region of the first endpoint that responds and accepts requests. Returns {@code null} if there is no
     * such endpoint, or no choice to make.
     */
    @Nullable
    String resolveRegion(List<URI> baseUris) {
        for (URI baseUri : order.sorted(baseUris)) {
            CliResponse ring =
                    baseUris.size() == 1 || order.region().pinnedRegion() != null ? null : fetchRing(baseUri);
            if (ring != null && ring.isSuccess() && CommandRegion.isServing(ring.json())) {
                order.region().onServed(CliRequest.get(CommandRegion.RING_PATH), ring);
                break;
            }
        }
        return order.region().pinnedRegion();
    }

    Duration timeout() {
        return timeout;
    }

    /** The addresses in the order in which to try them, with those that are found to hang last. */
    List<URI> responsiveFirst(List<URI> baseUris) {
        if (baseUris.size() > 1) {
            probe(baseUris);
        }
        return order.sorted(baseUris);
    }

    /**
     * Finds a responsive address for a request that can be sent only once. A connection proves nothing, because the
     * operating system also accepts it for a hung process.
     */
    private void probe(List<URI> baseUris) {
        for (URI baseUri : order.sorted(baseUris)) {
            // If a probe fails without a timeout, the request will fail there just as quickly, and report the reason.
            if (order.hasResponded(baseUri) || sendProbe(baseUri, PROBE_REQUEST) != null) {
                return;
            }
        }
    }

    private static boolean isUnreachable(IOException e) {
        return e instanceof ConnectException
                || e instanceof NoRouteToHostException
                || e instanceof UnknownHostException
                // The JDK uses one exception type for connect and read timeouts.
                || (e instanceof SocketTimeoutException
                        && String.valueOf(e.getMessage())
                                .toLowerCase(Locale.ROOT)
                                .startsWith("connect"));
    }

    /** Returns the failure if the request may be sent to another node, and otherwise throws it. */
    private CommandFailure failureBeforeNextAttempt(URI baseUri, CliRequest request, IOException e) {
        if (e instanceof SSLException tls && TlsFailures.occurredBeforeRequest(tls)) {
            return TlsFailures.failure(baseUri, tls);
        }
        CommandFailure failure = e instanceof SocketTimeoutException
                ? new CommandFailure(
                        ExitCodes.TIMEOUT,
                        origin(baseUri) + " did not respond within "
                                + CliContext.formatDuration(timeout.plus(TIMEOUT_MARGIN)))
                : new CommandFailure(
                        request.isSafe() ? ExitCodes.UNAVAILABLE : ExitCodes.TIMEOUT,
                        origin(baseUri) + " dropped the connection: " + e.getMessage());
        if (!request.isSafe()) {
            throw failure;
        }
        return failure;
    }

    private CliResponse sendOnce(URI baseUri, CliRequest request) throws IOException {
        guard().admit(baseUri, this);
        CliResponse response = sendUnguarded(baseUri, request, true);
        boolean lacksDetail = response.status() == HttpURLConnection.HTTP_UNAUTHORIZED && response.body().length == 0;
        return lacksDetail && !request.isSafe() ? withDetail(baseUri, request, response) : response;
    }

    /**
     * Sends a request once, and records the result.
     *
     * @param isPatient whether to wait for the command's timeout, rather than for that of a probe
     */
    CliResponse sendUnguarded(URI baseUri, CliRequest request, boolean isPatient) throws IOException {
        Duration limit = isPatient ? timeout.plus(TIMEOUT_MARGIN) : PROBE_TIMEOUT;
        try {
            CliResponse response = connections != null && isPatient
                    ? sendThrough(connections, baseUri, request, limit)
                    : request.isPatch()
                            ? sendPatch(baseUri, request, limit)
                            : readResponse(baseUri, open(baseUri, request, limit));
            order.onResponse(baseUri);
            startTimes().onResponse(response);
            guard().onResponse(request, response);
            return response;
        } catch (IOException e) {
            order.onFailure(baseUri, e);
            throw e;
        }
    }

    /**
     * {@code HttpURLConnection} discards the body of a 401 response to a streamed request. Nodes authenticate before
     * they route, so a GET of the same path is rejected for the same reason.
     */
    private CliResponse withDetail(URI baseUri, CliRequest request, CliResponse unauthorized) {
        try {
            CliResponse getResponse = sendOnce(baseUri, CliRequest.get(request.path()));
            return getResponse.status() == unauthorized.status() ? getResponse : unauthorized;
        } catch (IOException e) {
            return unauthorized;
        }
    }

    private HttpURLConnection open(URI baseUri, CliRequest request, Duration readTimeout) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(origin(baseUri) + path(baseUri, request)).toURL().openConnection();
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
        CliRequest prepared = startTimes().add(baseUri, guard().identify(baseUri, request), limit);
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
        try (GrammeClient client = Sdk.applyCredentials(GrammeClient.builder().endpoint(origin(baseUri)), credentials)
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
                    client.exchange(URI.create(origin(baseUri)), raw, limit).join());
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

    static String origin(URI baseUri) {
        return baseUri.getScheme() + "://" + baseUri.getRawAuthority();
    }

    /** Appends the target node to the path, unless the path already names one, as a task's address does. */
    private static String path(URI baseUri, CliRequest request) {
        String nodeQuery = baseUri.getRawQuery();
        String path = request.path();
        int queryStart = path.indexOf('?');
        if (nodeQuery == null || (queryStart >= 0 && path.indexOf(NODE_PARAMETER, queryStart) >= 0)) {
            return path;
        }
        return path + (queryStart < 0 ? '?' : '&') + nodeQuery;
    }
}
