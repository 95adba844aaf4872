package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.client.tls.TlsFault;
import java.io.IOException;
import java.io.Serial;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import javax.net.ssl.SSLException;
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

    /** A node that has resumed from a pause refuses changes for this long. */
    private static final Duration RECOVERY = Duration.ofSeconds(1);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final CliRequest PROBE_REQUEST = new CliRequest("HEAD", "/v1/ring", Map.of(), null);
    private static final String REPEAT_HEADER = "Gramme-Repeat";

    static final int WRONG_CLUSTER = 421;

    /** The query parameter that names the target node of an admin request. */
    static final String NODE_PARAMETER = "node=";

    private final Duration timeout;
    private final Credentials credentials;
    private final EndpointOrder order;
    private final ReadTimeouts readTimeouts;
    private HttpSender sender;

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
        this.sender = new HttpSender(credentials, order, readTimeouts, null);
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
        pooled.sender = new HttpSender(credentials, order, readTimeouts, client);
        return pooled;
    }

    /** Returns a client that sends no token. */
    NodeHttp anonymous() {
        NodeHttp anonymous = new NodeHttp(timeout, credentials.withToken(null), order, readTimeouts);
        anonymous.sender = sender.anonymous();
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
        Map<String, String> headersToSend() {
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
        return sender.open(baseUri, CliRequest.get(path), maxSilence);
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
        CliResponse response;
        try {
            CliRequest probe = MemberGuard.PROBE.withHeaders(Map.of(MemberGuard.CLUSTER_HEADER, cluster));
            response = anonymous().sendUnguarded(baseUri, probe, false);
        } catch (IOException e) {
            return TlsFault.isRejection(e) ? Affiliation.STRANGER : Affiliation.UNREACHABLE;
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
            CliResponse response = sender.send(baseUri, request, limit, !isPatient);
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

    static String origin(URI baseUri) {
        return baseUri.getScheme() + "://" + baseUri.getRawAuthority();
    }
}
