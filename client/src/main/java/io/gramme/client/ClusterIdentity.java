package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the id of the configured cluster, or else of the first ring, to the headers of every request, so that a node of
 * another cluster refuses them (rule 16 of docs/reference/client-rules.md), and checks discovered members.
 * Thread-safe.
 */
final class ClusterIdentity implements Supplier<Map<String, String>> {
    private static final String HEADER = "Gramme-Cluster";

    private final Supplier<Map<String, String>> credentials;
    private volatile @Nullable String id;
    private volatile @Nullable Combined last;

    private record Combined(Map<String, String> credentials, Map<String, String> headers) {}

    ClusterIdentity(Supplier<Map<String, String>> credentials, String configuredId) {
        this.credentials = credentials;
        this.id = configuredId.isEmpty() ? null : configuredId;
    }

    /** Returns whether a ring with this cluster id, which is empty if it has none, is the client's own. */
    synchronized boolean accepts(String reported) {
        if (id == null && !reported.isEmpty()) {
            id = reported;
        }
        return reported.isEmpty() || reported.equals(id);
    }

    /** Returns the request that checks an address without revealing the access token. */
    RawRequest probe() {
        String cluster = id;
        return RawRequest.of("OPTIONS", RegionNodes.RING_PATH, cluster == null ? Map.of() : Map.of(HEADER, cluster));
    }

    /**
     * Checks that a discovered member belongs to the cluster, and then that it accepts the credentials. A node before
     * release 0.7.0 states its cluster only in its ring.
     *
     * @param epoch that of the client's ring; a restored copy has the original's id, but begins a new term
     * @return the member's last response, or {@code null} if it must not be used; fails if it has not responded
     */
    CompletableFuture<@Nullable RawAnswer> confirm(Wire wire, URI member, String epoch, Duration timeout) {
        return wire.exchange(member, probe(), timeout).thenCompose(probed -> {
            String reported = Objects.requireNonNullElse(probed.header("gramme-ring-epoch"), epoch);
            if (!mayBeOwn(probed) || RingView.termOf(reported) < RingView.termOf(epoch)) {
                return CompletableFuture.<@Nullable RawAnswer>completedFuture(null);
            }
            boolean isProven = probed.header("gramme-cluster") != null;
            return wire.send(member, RawRequest.of(isProven ? "HEAD" : "GET", RegionNodes.RING_PATH, get()), timeout)
                    .<@Nullable RawAnswer>thenApply(ring -> mayBeOwn(ring) && isAccepted(ring, isProven) ? ring : null);
        });
    }

    private static boolean mayBeOwn(RawAnswer response) {
        return ErrorMapper.detectForeignResponse(response) == null && response.status() != ErrorMapper.WRONG_CLUSTER;
    }

    private boolean isAccepted(RawAnswer ring, boolean isProven) {
        if (isProven) {
            return ring.status() != 401 && ring.status() != 403;
        }
        return ring.status() == 200
                && accepts(ErrorMapper.document(ring).at("cluster").text(""));
    }

    @Override
    public Map<String, String> get() {
        Map<String, String> current = credentials.get();
        String cluster = id;
        if (cluster == null) {
            return current;
        }
        Combined combined = last;
        if (combined == null || !combined.credentials.equals(current)) {
            Map<String, String> headers = new HashMap<>(current);
            headers.put(HEADER, cluster);
            combined = new Combined(current, headers);
            last = combined;
        }
        return combined.headers;
    }
}
