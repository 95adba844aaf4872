package io.gramme.client;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a client.
 *
 * @param requestTimeout the limit for a logical request, including all attempts and backoff
 * @param attemptTimeout the time without a response after which a parallel attempt starts on another node
 * @param attemptLimit attempts per logical request, including hedges; 1 to 10, or {@code null} if the user set none
 * @param maxInFlightPerNode the limit on requests in flight to one node
 * @param maxPending the limit on unfinished logical requests; further requests fail immediately
 * @param hedging whether late requests are also sent to another node
 * @param headerSource supplies the headers sent with every request, such as the access token
 * @param regions the client's own region, then those for failover in order; empty if no region is configured
 * @param clusterId the expected cluster, or an empty string for the first that responds
 * @param zone the zone whose nodes are preferred, or an empty string
 */
record ClientSettings(
        List<URI> endpoints,
        Duration requestTimeout,
        Duration attemptTimeout,
        @Nullable Integer attemptLimit,
        int maxInFlightPerNode,
        int maxPending,
        boolean hedging,
        Supplier<Map<String, String>> headerSource,
        List<String> regions,
        String clusterId,
        String zone) {
    private static final int DEFAULT_ATTEMPTS = 8;

    ClientSettings {
        endpoints = List.copyOf(endpoints);
        regions = List.copyOf(regions);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException(
                    "no endpoint: set a node's data address, as in endpoint(\"http://127.0.0.1:7070\")");
        }
        require(isPositive(requestTimeout), "requestTimeout must be above zero");
        require(isPositive(attemptTimeout), "attemptTimeout must be above zero");
        require(attemptLimit == null || (attemptLimit >= 1 && attemptLimit <= 10), "maxAttempts must be 1..10");
        require(maxInFlightPerNode >= 1, "maxInFlightPerNode must be above zero");
        require(maxPending >= 1, "maxPending must be above zero");
    }

    ClientSettings with(Supplier<Map<String, String>> newHeaderSource) {
        return new ClientSettings(
                endpoints,
                requestTimeout,
                attemptTimeout,
                attemptLimit,
                maxInFlightPerNode,
                maxPending,
                hedging,
                newHeaderSource,
                regions,
                clusterId,
                zone);
    }

    /** Returns the address of a member, which is reached with TLS if any endpoint is. */
    URI memberUri(String hostAndPort) {
        boolean isSecure =
                endpoints.stream().anyMatch(endpoint -> endpoint.getScheme().equals("https"));
        return URI.create((isSecure ? "https://" : "http://") + hostAndPort);
    }

    int maxAttempts() {
        return attemptLimit == null ? DEFAULT_ATTEMPTS : attemptLimit;
    }

    Map<String, String> commonHeaders() {
        return headerSource.get();
    }

    private static boolean isPositive(Duration duration) {
        return !duration.isZero() && !duration.isNegative();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Omits the headers, which contain the access token. */
    @Override
    public String toString() {
        return "ClientSettings" + endpoints;
    }
}
