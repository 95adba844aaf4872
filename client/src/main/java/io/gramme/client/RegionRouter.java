package io.gramme.client;

import io.gramme.client.RingView.RingRegion;
import io.gramme.client.json.Json;
import io.gramme.client.transport.NodeNews;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps a client's requests in one region at a time. It holds the {@link RegionNodes} of each configured region, and
 * passes every ring to those of the region that returned it. Thread-safe; nothing is sent while it holds its lock.
 *
 * <p>A client with a configured region sends no request until a ring has shown which nodes are in that region. A client
 * without one starts at once with its endpoints, so a cluster of one region needs no additional round trip, and refuses
 * all requests once a ring shows that the endpoints are in several regions.
 */
final class RegionRouter implements NodeNews {
    private static final long MIN_QUERY_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final ClientSettings settings;
    private final Wire wire;
    private final ClusterIdentity identity;
    private final List<RegionNodes> regions = new ArrayList<>();
    private final EndpointRegions endpoints;
    private final EndpointGuard guard;
    private final @Nullable Failover failover;
    private final Set<BiConsumer<String, String>> listeners = new CopyOnWriteArraySet<>();

    /** The id that each configured name last had, so that a running client survives the renaming of its region. */
    private final Map<String, Integer> regionIds = new HashMap<>();

    private final Set<String> reportedMissing = new HashSet<>();
    private final Set<URI> queriesInFlight = new HashSet<>();
    private long lastQueryNanos;
    private volatile RegionNodes active;

    RegionRouter(ClientSettings settings, Wire wire, ClusterIdentity identity) {
        this.identity = identity;
        this.settings = settings;
        this.wire = wire;
        this.endpoints = new EndpointRegions(settings.endpoints());
        this.guard = new EndpointGuard(settings, wire, identity, this::reroute);
        this.lastQueryNanos = wire.nanos() - MIN_QUERY_INTERVAL_NANOS;
        List<String> names = settings.regions();
        for (int i = 0; i < Math.max(1, names.size()); i++) {
            regions.add(new RegionNodes(settings, wire, this, i));
        }
        this.active = regions.get(0);
        this.failover = names.size() > 1 ? new Failover(this, wire, names.size()) : null;
        if (!names.isEmpty()) {
            onRegionNodesUnknown("no endpoint has responded yet");
        }
    }

    /** Returns the nodes of the region in use. */
    RegionNodes nodes() {
        return active;
    }

    EndpointGuard guard() {
        return guard;
    }

    ClusterIdentity identity() {
        return identity;
    }

    private void reroute() {
        for (RegionNodes nodes : regions) {
            nodes.reroute();
        }
    }

    /** Returns the name of the region in use, or {@code null} if it is neither configured nor known yet. */
    @Nullable
    String region() {
        RegionNodes nodes = active;
        RingView ring = nodes.ring();
        if (!settings.regions().isEmpty()) {
            return name(nodes);
        }
        return ring == null || nodes.refusal() != null ? null : ring.region();
    }

    private String name(RegionNodes nodes) {
        return settings.regions().get(nodes.regionIndex());
    }

    void setCapacityListener(Runnable listener) {
        for (RegionNodes nodes : regions) {
            nodes.setCapacityListener(listener);
        }
    }

    /**
     * Adds a listener that receives the old and the new region, on a thread of the SDK.
     *
     * @return removes the listener
     */
    Runnable addChangeListener(BiConsumer<String, String> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    boolean mayFailOver() {
        return failover != null;
    }

    /** Records that a request found no node or no quorum. */
    void onFailure(RegionNodes nodes) {
        if (failover != null) {
            failover.onFailure(nodes.regionIndex());
        }
    }

    /** Records that a write was acknowledged. */
    void onWriteAcknowledged(RegionNodes nodes) {
        if (failover != null) {
            failover.onServed(nodes.regionIndex());
        }
    }

    void activate(int regionIndex) {
        String from = name(active);
        RegionNodes next = regions.get(regionIndex);
        active = next;
        LoggerFactory.getLogger(GrammeClient.class)
                .warn("the client now uses the region {} instead of {}", name(next), from);
        next.onActivated();
        listeners.forEach(listener -> listener.accept(from, name(next)));
    }

    /** Returns the confirmed nodes of a region, and tries to confirm the others. */
    List<URI> addresses(int regionIndex) {
        regions.get(regionIndex).probeUnavailable();
        return regions.get(regionIndex).addresses();
    }

    /**
     * Parses a node's ring response and routes by that ring from now on.
     *
     * @throws GrammeException if the response does not contain a ring
     */
    RingView parseAndAdopt(FinalResponse response) {
        RingView ring = parse(response);
        List<URI> toQuery = adoptRing(response.node(), ring);
        if (!toQuery.isEmpty()) {
            query(toQuery);
        }
        return ring;
    }

    private RingView parse(FinalResponse response) {
        RawAnswer raw = response.raw();
        if (raw.status() != 200) {
            throw response.exception();
        }
        try {
            Json json = Json.of(raw.body());
            RingView ring = RingView.parse(json, ValueDecoder.header(raw, "etag"));
            // A node before release 0.7.0 does not refuse a request for another cluster.
            if (!identity.accepts(json.at("cluster").text(""))) {
                throw new IOException(response.node() + " belongs to another cluster");
            }
            return ring;
        } catch (IOException e) {
            throw new TransportException(
                    Failure.local("bad-ring", "the ring cannot be read: " + e.getMessage(), Outcome.NONE, true));
        }
    }

    /** Returns the endpoints that should be queried for their region. */
    private List<URI> adoptRing(URI from, RingView ring) {
        RingView known = active.ring();
        // The node behind a proxy may have left the ring, and then receives no newer ones.
        if (known != null && guard.isProxy(from) && ring.region().equals(known.region()) && ring.precedes(known)) {
            return List.of();
        }
        List<URI> toQuery = distribute(from, ring);
        guard.onRing(ring.regions().stream()
                .flatMap(region -> region.endpoints().stream())
                .map(settings::memberUri)
                .toList());
        return toQuery;
    }

    private synchronized List<URI> distribute(URI from, RingView ring) {
        endpoints.onRing(from, ring);
        if (!settings.regions().isEmpty()) {
            for (RegionNodes nodes : regions) {
                update(nodes, ring);
            }
            reportToFailover(ring);
        } else if (endpoints.spanSeveralRegions()) {
            Failure failure =
                    Failure.local("mixed-regions", endpoints.describeSeveralRegions(ring), Outcome.NONE, false);
            active.refuse(() -> new InvalidRequestException(failure));
            return settings.endpoints();
        } else if (endpoints.anyOutside(ring.localRegion())) {
            // The endpoints' names now resolve to another region.
            return settings.endpoints();
        } else {
            active.adoptRing(ring, endpoints.endpointsIn(ring.localRegion(), ring));
        }
        return ring.regions().size() == 1 ? List.of() : endpoints.unknownEndpoints();
    }

    private void update(RegionNodes nodes, RingView ring) {
        String name = name(nodes);
        RingRegion region = findRegion(name, ring);
        if (region == null) {
            onRegionMissing(nodes, ring);
            return;
        }
        regionIds.put(name, region.id());
        if (region.id() == ring.localRegion().id()) {
            nodes.adoptRing(ring, endpoints.endpointsIn(region, ring));
        } else {
            nodes.onListedByOtherRegion(ring.seenEndpoints(region), endpoints.endpointsIn(region, ring));
        }
    }

    private @Nullable RingRegion findRegion(String name, RingView ring) {
        RingRegion renamed = null;
        for (RingRegion region : ring.regions()) {
            if (region.name().equals(name)) {
                return region;
            }
            renamed = regionIds.getOrDefault(name, -1) == region.id() ? region : renamed;
        }
        return renamed;
    }

    private void onRegionMissing(RegionNodes nodes, RingView ring) {
        String problem = "the cluster has no region " + name(nodes) + "; use one of "
                + ring.regions().stream().map(RingRegion::name).toList();
        // Known nodes are kept, because the ring may be older than the region.
        if (nodes.addresses().isEmpty()) {
            nodes.refuse(
                    () -> new InvalidRequestException(Failure.local("no-such-region", problem, Outcome.NONE, false)));
        }
        if (reportedMissing.add(name(nodes))) {
            LoggerFactory.getLogger(GrammeClient.class).warn("{}", problem);
        }
    }

    /** Passes the health of the ring's region, and its lag towards the others, to the failover. */
    private void reportToFailover(RingView ring) {
        List<String> names = settings.regions();
        for (int from = 0; failover != null && from < names.size(); from++) {
            if (!ring.localRegion().equals(findRegion(names.get(from), ring))) {
                continue;
            }
            if (ring.canServe()) {
                failover.onHealthy(from);
            }
            for (int to = 0; to < names.size(); to++) {
                RingRegion other = findRegion(names.get(to), ring);
                if (other != null && other.lag() != null) {
                    failover.onLag(from, to, other.lag());
                }
            }
        }
    }

    /** Queries the endpoints for the nodes of the configured regions, because no known node has returned a ring. */
    void queryEndpoints() {
        if (!settings.regions().isEmpty()) {
            query(settings.endpoints());
        }
    }

    /** Fetches the ring from each endpoint, at most once a second and with one request in flight to each. */
    private void query(List<URI> targets) {
        List<URI> idleEndpoints = new ArrayList<>();
        synchronized (this) {
            long nowNanos = wire.nanos();
            if (nowNanos - lastQueryNanos < MIN_QUERY_INTERVAL_NANOS) {
                return;
            }
            lastQueryNanos = nowNanos;
            for (URI endpoint : targets) {
                if (queriesInFlight.add(endpoint)) {
                    idleEndpoints.add(endpoint);
                }
            }
        }
        for (URI endpoint : idleEndpoints) {
            fetchRing(endpoint, (raw, failure) -> onQueried(endpoint, raw, failure));
        }
    }

    private synchronized void onQueried(URI endpoint, @Nullable RawAnswer raw, @Nullable Throwable failure) {
        queriesInFlight.remove(endpoint);
        if (failure == null || settings.regions().isEmpty()) {
            return;
        }
        if (raw != null && failure instanceof AuthException) {
            refuseRegionsWithoutNodes(() -> ErrorMapper.exception(endpoint, raw, Outcome.NONE));
        } else {
            onRegionNodesUnknown(endpoint + ": "
                    + ErrorMapper.noResponse(endpoint, failure).failure().detail());
        }
    }

    private void onRegionNodesUnknown(String reason) {
        String detail = "the nodes of the region " + settings.regions().get(0) + " are not known: " + reason;
        if (regionIds.isEmpty() && reportedMissing.isEmpty()) {
            refuseRegionsWithoutNodes(
                    () -> new TransportException(Failure.local("no-answer", detail, Outcome.NONE, true)));
        }
    }

    private void refuseRegionsWithoutNodes(Supplier<GrammeException> refusal) {
        for (RegionNodes nodes : regions) {
            if (nodes.addresses().isEmpty()) {
                nodes.refuse(refusal);
            }
        }
    }

    /** Fetches the ring from a node of a region, as a report of its health. */
    void probe(int regionIndex, URI node) {
        fetchRing(node, (raw, failure) -> {
            // A rejected token or a rate limit is no reason to leave the region.
            if (failover != null && raw != null && raw.status() >= 400 && raw.status() < 500) {
                failover.onServed(regionIndex);
            }
        });
    }

    /** @param callback receives the node's response, if any, and the reason why no ring was adopted, if any */
    private void fetchRing(URI node, BiConsumer<@Nullable RawAnswer, @Nullable Throwable> callback) {
        RawRequest request = RawRequest.of("GET", RegionNodes.RING_PATH, settings.commonHeaders());
        wire.send(node, request, settings.requestTimeout()).whenComplete((raw, failure) -> {
            guard.onResult(node, raw);
            Throwable error = raw == null ? failure : ErrorMapper.detectForeignResponse(raw);
            if (raw == null || error != null) {
                callback.accept(null, error);
                return;
            }
            try {
                adoptRing(node, parse(new FinalResponse(raw, Outcome.NONE, node, RegionNodes.RING_PATH)));
            } catch (RuntimeException e) {
                error = e;
            }
            callback.accept(raw, error);
        });
    }

    /** Also the first event on a new client stream, so the ring is fetched before the first request. */
    @Override
    public void onRingChanged(URI node, String epoch) {
        RegionNodes nodes = active;
        if (nodes.ring() == null || nodes.addresses().contains(node)) {
            nodes.onEpoch(epoch);
            nodes.refresh();
        }
    }

    @Override
    public void onDraining(URI node) {
        for (RegionNodes nodes : regions) {
            nodes.onDraining(node);
        }
    }

    @Override
    public void onServing(URI node) {
        for (RegionNodes nodes : regions) {
            nodes.onServing(node);
        }
    }
}
