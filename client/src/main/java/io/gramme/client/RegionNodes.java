package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.Wire;
import io.gramme.ring.Key;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ring and the known nodes of one region, which come from the configured endpoints and from the ring.
 * Thread-safe.
 *
 * <p>The ring is refreshed in the background, at most once a second: on first use, every 30 s, when a response carries
 * a different epoch, and when a node does not respond. A discovered member gets requests only while the
 * {@link EndpointGuard} permits it, and after a probe has confirmed it.
 */
final class RegionNodes {
    /** The path of the ring resource. */
    static final String RING_PATH = "/v1/ring";

    private static final String WRONG_CLUSTER =
            "the endpoints lead to another cluster, or fail in the TLS handshake; correct them, or restart the application to use that cluster";
    private static final String NO_MEMBER =
            "no member of the region has responded and accepted the credentials; add an endpoint in that region";
    private static final long MAX_RING_AGE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long MIN_FETCH_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final ClientSettings settings;
    private final Wire wire;
    private final RegionRouter router;
    private final int regionIndex;
    private final Map<URI, Node> knownNodes = new LinkedHashMap<>();
    private final EndpointGuard guard;

    /** The routes if all known nodes were permitted and confirmed. */
    private Routes listed;

    private volatile Routes routes;

    /** The nodes that may be probed. */
    private volatile List<Node> permitted = List.of();

    /** The endpoints, if none of them is a member. Any other node then only stands in for them. */
    private volatile List<Node> proxies = List.of();

    /** False if none of them is confirmed. The routes then keep their former nodes, for the feeds that have started. */
    private volatile boolean hasNodes;

    private volatile List<URI> ownEndpoints = List.of();
    private volatile @Nullable Supplier<GrammeException> refusal;
    /** Whether any node may be down or full. If not, the scan for such nodes is skipped. */
    private volatile boolean someUnavailable;

    private volatile boolean someDiskFull;
    private @Nullable Runnable capacityListener;
    private boolean fetching;
    private volatile long lastFetchNanos;
    private volatile boolean needsRefresh = true;

    /** @param regionIndex the position of the region in {@link ClientSettings#regions}, or 0 if none is configured */
    RegionNodes(ClientSettings settings, Wire wire, RegionRouter router, int regionIndex) {
        this.settings = settings;
        this.wire = wire;
        this.router = router;
        this.regionIndex = regionIndex;
        this.lastFetchNanos = wire.nanos() - MAX_RING_AGE_NANOS;
        this.guard = router.guard();
        if (settings.regions().isEmpty()) {
            ownEndpoints = settings.endpoints();
            for (URI endpoint : ownEndpoints) {
                node(endpoint);
            }
        }
        this.listed = new Routes(null, List.of(), List.copyOf(knownNodes.values()), List.of());
        this.routes = listed;
        this.permitted = listed.all;
        this.hasNodes = !permitted.isEmpty();
    }

    /**
     * An immutable routing snapshot, so that requests need no shared lock.
     *
     * @param near the members in the client's zone
     */
    private record Routes(@Nullable RingView ring, List<List<Node>> owners, List<Node> all, List<Node> near) {
        List<Node> owners(@Nullable Key key) {
            return ring == null || key == null || owners.isEmpty()
                    ? List.of()
                    : owners.get(ring.partitions().of(key));
        }
    }

    private Node node(URI address) {
        Node node = knownNodes.get(address);
        if (node == null) {
            node = new Node(
                    address, settings.maxInFlightPerNode(), settings.endpoints().contains(address));
            knownNodes.put(address, node);
        }
        return node;
    }

    int regionIndex() {
        return regionIndex;
    }

    /**
     * Returns the reason why no request may be sent, or {@code null}. It is retryable while the region's nodes are not
     * known yet. If there is none, at least one node is known.
     */
    @Nullable
    GrammeException refusal() {
        Supplier<GrammeException> reason = refusal;
        if (reason != null || hasNodes) {
            return reason == null ? null : reason.get();
        }
        return guard.leadsToAnotherCluster()
                ? new UnavailableException(Failure.local("wrong-cluster", WRONG_CLUSTER, Outcome.NONE, true))
                : new TransportException(Failure.local("no-answer", NO_MEMBER, Outcome.NONE, true));
    }

    /** Refuses requests until the next ring is adopted. */
    void refuse(Supplier<GrammeException> reason) {
        refusal = reason;
    }

    List<URI> addresses() {
        List<URI> addresses = new ArrayList<>();
        for (Node node : routes.all) {
            addresses.add(node.address());
        }
        return addresses;
    }

    /**
     * Probes the proxies that a request would go around, because they may have been switched since they failed. One that
     * has just hung is left to the probes in the background. Returns {@code null} if there is nothing to wait for.
     */
    @Nullable
    CompletableFuture<?> checkProxies() {
        List<Node> all = proxies;
        if (all.isEmpty() || routes.ring == null || !all.stream().allMatch(each -> guard.isBypassed(each.address()))) {
            return null;
        }
        long startNanos = wire.nanos();
        CompletableFuture<?>[] checks = all.stream()
                .filter(proxy -> !proxy.hasJustHung(guard.checkTimeout().toNanos() / 2, startNanos))
                .map(proxy -> guard.check(proxy.address(), () -> proxy.onSlowAttempt(startNanos, wire.nanos())))
                .toArray(CompletableFuture<?>[]::new);
        return checks.length == 0 ? null : CompletableFuture.allOf(checks);
    }

    /** Whether this is a member that stands in for the proxies. */
    boolean isDetour(Node node) {
        return !proxies.isEmpty() && !settings.endpoints().contains(node.address());
    }

    boolean permits(Node node) {
        return permitted.contains(node);
    }

    /** Returns the requests to the proxies that respond. Returns whether there are any. */
    boolean endReferrals() {
        boolean hasEnded = false;
        for (Node proxy : proxies) {
            hasEnded |= guard.endReferral(proxy.address());
        }
        return hasEnded;
    }

    /** Chooses a node for an attempt; returns {@code null} if all are at their in-flight limit. */
    @Nullable
    Node choose(@Nullable Key key, Set<Node> tried) {
        Routes snapshot = routes;
        NodeSelector.Inputs inputs = new NodeSelector.Inputs(wire.random(), wire.random(), wire.nanos());
        List<Node> owners = snapshot.owners(key);
        Node near = NodeSelector.chooseNear(snapshot.near, owners, tried, inputs);
        return near != null ? near : NodeSelector.choose(owners, snapshot.all, tried, Node::hasFreeSlot, inputs);
    }

    /** Like {@link #chooseIgnoringLimit}, but prefers the proposer of a lock, which also has its queue. */
    Node chooseProposer(Key key, Set<Node> tried) {
        Routes snapshot = routes;
        List<Node> owners = snapshot.owners(key);
        Node proposer = snapshot.ring == null || owners.isEmpty()
                ? null
                : owners.get(snapshot.ring.partitions().of(key) % owners.size());
        return proposer != null && proposer.isUp() && !tried.contains(proposer)
                ? proposer
                : chooseIgnoringLimit(key, tried);
    }

    /** Chooses a node for a change feed or a long poll, which take no slot. There must be no {@link #refusal}. */
    Node chooseIgnoringLimit(@Nullable Key key, Set<Node> tried) {
        Routes snapshot = routes;
        NodeSelector.Inputs inputs = new NodeSelector.Inputs(wire.random(), wire.random(), wire.nanos());
        return Objects.requireNonNull(
                NodeSelector.choose(snapshot.owners(key), snapshot.all, tried, node -> true, inputs));
    }

    /** Like {@link #choose}, but also reserves a slot on the node. */
    @Nullable
    Node reserve(@Nullable Key key, Set<Node> tried) {
        Node node = choose(key, tried);
        // Another thread may have taken the last slot; the node is not chosen again while it is at its limit.
        while (node != null && !node.tryReserve()) {
            node = choose(key, tried);
        }
        return node;
    }

    /** Like {@link #reserve}, but prefers the first available owner, to which any other node would forward. */
    @Nullable
    Node reserveFirstOwner(@Nullable Key key, Set<Node> tried) {
        return reserveInOrder(routes.owners(key), 0, key, tried);
    }

    /** Like {@link #reserveFirstOwner}, but skips the owners that fail patches, unless all do. */
    @Nullable
    Node reserveForPatch(@Nullable Key key, Set<Node> tried) {
        long nowNanos = wire.nanos();
        for (Node owner : routes.owners(key)) {
            if (owner.isUp() && !tried.contains(owner) && owner.tryClaimPatch(nowNanos) && owner.tryReserve()) {
                return owner;
            }
        }
        return reserveFirstOwner(key, tried);
    }

    /** Like {@link #reserve}, but prefers the owner that the nodes choose as the proposer of a strong key. */
    @Nullable
    Node reserveProposer(@Nullable Key key, Set<Node> tried) {
        Routes snapshot = routes;
        int partition = snapshot.ring == null || key == null
                ? 0
                : snapshot.ring.partitions().of(key);
        return reserveInOrder(snapshot.owners(key), partition, key, tried);
    }

    private @Nullable Node reserveInOrder(List<Node> owners, int rotation, @Nullable Key key, Set<Node> tried) {
        for (int i = 0; i < owners.size(); i++) {
            Node owner = owners.get((rotation + i) % owners.size());
            if (owner.isUp() && !tried.contains(owner) && owner.tryReserve()) {
                return owner;
            }
        }
        return reserve(key, tried);
    }

    /** Sets the listener to notify when a probe or ring request of this class frees a slot. */
    void setCapacityListener(Runnable listener) {
        capacityListener = listener;
    }

    /** Returns the number of known nodes, which is at least 1. */
    int nodeCount() {
        return Math.max(1, routes.all.size());
    }

    /** Returns the last ring that a node reported, or {@code null}. */
    @Nullable
    RingView ring() {
        return routes.ring;
    }

    /** Returns the number of members in the ring, or of endpoints while the ring is unknown. */
    int memberCount() {
        Routes snapshot = routes;
        return snapshot.ring == null
                ? snapshot.all.size()
                : snapshot.ring.members().size();
    }

    /** Whether a queued request would find a free slot. */
    boolean hasCapacity() {
        return NodeSelector.canSend(routes.all, Node::hasFreeSlot);
    }

    /** Sends an attempt. A retry through a proxy avoids the client stream, which is tied to the node that failed. */
    CompletableFuture<RawAnswer> send(Node node, RawRequest request, Duration timeout, boolean isRetry) {
        return isRetry && guard.isProxy(node.address())
                ? wire.exchange(node.address(), request, timeout)
                : wire.send(node.address(), request, timeout);
    }

    /** Whether no node is up, but probes in flight may soon permit or confirm one. */
    boolean awaitsProbes() {
        List<Node> nodes = permitted;
        return nodes.stream().noneMatch(Node::isUp)
                && (guard.isChecking() || nodes.stream().anyMatch(Node::isBeingConfirmed));
    }

    /** Records what any request has shown about the ring and the node's cluster. {@code null} means no response. */
    void onResult(Node node, @Nullable RawAnswer response) {
        guard.onResult(node.address(), response);
        if (response != null && response.status() == ErrorMapper.WRONG_CLUSTER) {
            setConfirmed(node, false);
        } else if (response != null) {
            onEpoch(response.header("gramme-ring-epoch"));
        }
    }

    private void setConfirmed(Node node, boolean isConfirmed) {
        if (!settings.endpoints().contains(node.address()) && node.setConfirmed(isConfirmed)) {
            publishRoutes();
        }
    }

    /** Requests a refresh if a response carries a different epoch. */
    void onEpoch(@Nullable String epoch) {
        RingView view = routes.ring;
        if (epoch != null && view != null && !epoch.equals(view.epoch())) {
            needsRefresh = true;
        }
    }

    /** Requests a refresh because a node is unavailable; the ring may have changed. */
    void onUnavailable() {
        someUnavailable = true;
        needsRefresh = true;
        router.onFailure(this);
    }

    /** Records that an attempt has exceeded the hedge delay. Its node gets no turns while it responds to nothing. */
    void onLateAttempt(Node node, long startNanos, long nowNanos) {
        if (node.avoidIfStalled(startNanos, nowNanos)) {
            someUnavailable = true;
        }
    }

    /** Refreshes the ring and the state of the nodes, because requests go to this region from now on. */
    void onActivated() {
        someUnavailable = true;
        needsRefresh = true;
        refresh();
        notifyCapacity();
    }

    /** Records that a node has reported a full disk. */
    void onDiskFull() {
        someDiskFull = true;
    }

    void onDraining(URI address) {
        Node node = knownNode(address);
        if (node != null) {
            node.onDraining(wire.nanos());
            onUnavailable();
        }
    }

    void onServing(URI address) {
        Node node = knownNode(address);
        if (node != null) {
            node.onServing();
        }
    }

    private synchronized @Nullable Node knownNode(URI address) {
        return knownNodes.get(address);
    }

    private void notifyCapacity() {
        Runnable listener = capacityListener;
        if (listener != null) {
            listener.run();
        }
    }

    /** Returns the given nodes plus those with a full disk. A write tries other nodes first. */
    Set<Node> plusFullDiskNodes(Set<Node> tried) {
        if (!someDiskFull) {
            return tried;
        }
        someDiskFull = false;
        long nowNanos = wire.nanos();
        Set<Node> skipped = new HashSet<>(tried);
        for (Node node : routes.all) {
            if (node.isDiskFull(nowNanos)) {
                someDiskFull = true;
                skipped.add(node);
            }
        }
        return skipped;
    }

    /** Refreshes the ring if that is due and a slot is free, and probes unavailable nodes. */
    void refresh() {
        probeUnavailable();
        if (!hasNodes) {
            router.queryEndpoints();
            return;
        }
        long nowNanos = wire.nanos();
        if (refusal != null) {
            needsRefresh = true;
        }
        if ((!needsRefresh && nowNanos - lastFetchNanos < MAX_RING_AGE_NANOS) || !hasCapacity()) {
            return;
        }
        synchronized (this) {
            long ageNanos = nowNanos - lastFetchNanos;
            if (fetching || ageNanos < MIN_FETCH_INTERVAL_NANOS || !(needsRefresh || ageNanos >= MAX_RING_AGE_NANOS)) {
                return;
            }
            fetching = true;
            lastFetchNanos = nowNanos;
            needsRefresh = false;
        }
        fetchRing();
        if (ownEndpoints.isEmpty()) {
            // No other request would show that the endpoints have been switched to another cluster.
            router.queryEndpoints();
        }
    }

    void probeUnavailable() {
        if (!someUnavailable) {
            return;
        }
        someUnavailable = false;
        long nowNanos = wire.nanos();
        for (Node node : permitted) {
            if (!node.isUp()) {
                someUnavailable = true;
                if (node.tryBeginProbe(nowNanos)) {
                    probe(node);
                }
            }
        }
    }

    /** Probes a node. The returned ring is ignored, because it may be stale if the node was paused. */
    private void probe(Node node) {
        URI address = node.address();
        RingView ring = routes.ring;
        Duration timeout = settings.attemptTimeout();
        long startNanos = wire.nanos();
        CompletableFuture<? extends @Nullable RawAnswer> probe =
                settings.endpoints().contains(address)
                        ? wire.send(address, RawRequest.of("GET", RING_PATH, settings.commonHeaders()), timeout)
                        : router.identity().confirm(wire, address, ring == null ? "" : ring.epoch(), timeout);
        probe.whenComplete((response, failure) -> {
            onProbeResult(node, startNanos, response);
            guard.onResult(address, response);
            if (failure == null) {
                setConfirmed(node, response != null);
            }
            node.endProbe();
            if (!hasNodes) {
                router.onFailure(this);
            }
            notifyCapacity();
        });
    }

    private void onProbeResult(Node node, long startNanos, @Nullable RawAnswer response) {
        if (response == null
                || ErrorMapper.detectForeignResponse(response) != null
                || ErrorMapper.isUnavailable(response)) {
            node.onUnavailable(startNanos, wire.nanos());
            someUnavailable = true;
        } else {
            node.readClock(response, wire.nanos());
            node.onProbeResponse(startNanos, wire.nanos());
        }
    }

    /** Fetches the ring from one node. If that fails, a later request triggers a fetch from another. */
    private void fetchRing() {
        Node node = reserve(null, Set.of());
        if (node == null) {
            onFetchEnded();
            return;
        }
        RawRequest request = RawRequest.of("GET", RING_PATH, settings.commonHeaders());
        wire.send(node.address(), request, settings.attemptTimeout()).whenComplete(new RingFetch(node, wire.nanos()));
    }

    /** One request for the ring. */
    private final class RingFetch implements BiConsumer<@Nullable RawAnswer, @Nullable Throwable> {
        private final Node node;
        private final long startNanos;

        RingFetch(Node node, long startNanos) {
            this.node = node;
            this.startNanos = startNanos;
        }

        @Override
        public void accept(@Nullable RawAnswer response, @Nullable Throwable failure) {
            onFetchEnded();
            onProbeResult(node, startNanos, response);
            onResult(node, response);
            if (response != null && ErrorMapper.detectForeignResponse(response) == null) {
                try {
                    router.parseAndAdopt(new FinalResponse(response, Outcome.NONE, node.address(), RING_PATH));
                } catch (RuntimeException e) {
                    needsRefresh = true;
                }
            } else {
                router.queryEndpoints();
            }
            notifyCapacity();
        }
    }

    private synchronized void onFetchEnded() {
        fetching = false;
    }

    /**
     * Routes by a ring that a node of this region has returned.
     *
     * @param endpoints the configured endpoints that are in this region
     */
    synchronized void adoptRing(RingView view, List<URI> endpoints) {
        ownEndpoints = endpoints;
        rebuildRoutes(view, endpoints);
    }

    /**
     * Adds the addresses that another region's ring lists for this one. They are replaced with the next ring, and the
     * members of this region's own ring are kept, because the other ring may be older.
     */
    synchronized void onListedByOtherRegion(List<String> others, List<URI> endpoints) {
        List<URI> addresses = new ArrayList<>(endpoints);
        for (String address : others) {
            addresses.add(settings.memberUri(address));
        }
        if (!addresses.isEmpty()) {
            needsRefresh |= routes.ring == null;
            ownEndpoints = endpoints;
            rebuildRoutes(routes.ring, addresses);
        }
    }

    private void rebuildRoutes(@Nullable RingView view, List<URI> extraAddresses) {
        List<Node> members = new ArrayList<>();
        List<Node> near = new ArrayList<>();
        Set<Node> current = new LinkedHashSet<>();
        List<List<Node>> ownersByPartition = new ArrayList<>();
        if (view != null) {
            boolean mayBeCopy = mayBeOfRestoredCopy(view);
            for (RingView.RingMember member : view.members()) {
                Node node = node(settings.memberUri(member.data()));
                members.add(node);
                // A restored copy lists the original's address for a member that it has never seen.
                if (!member.state().equals("unknown") || (node.isConfirmed() && !mayBeCopy)) {
                    current.add(node);
                } else {
                    node.setConfirmed(settings.endpoints().contains(node.address()));
                    needsRefresh = true;
                }
                if (!settings.zone().isEmpty() && settings.zone().equals(member.zone())) {
                    near.add(node);
                }
            }
            for (List<Integer> replicaSet : view.rows()) {
                List<Node> nodes = new ArrayList<>(replicaSet.size());
                for (int index : replicaSet) {
                    nodes.add(members.get(index));
                }
                ownersByPartition.add(nodes);
            }
        }
        for (URI extraAddress : extraAddresses) {
            current.add(node(extraAddress));
        }
        knownNodes.values().retainAll(current);
        listed = new Routes(view, ownersByPartition, List.copyOf(current), near);
        publishRoutes();
        refusal = null;
    }

    private boolean mayBeOfRestoredCopy(RingView view) {
        RingView former = routes.ring;
        return !proxies.isEmpty()
                || (former != null && RingView.termOf(former.epoch()) != RingView.termOf(view.epoch()));
    }

    /** Applies the guard's current decision, and probes the members that it newly permits. */
    void reroute() {
        publishRoutes();
        probeUnavailable();
    }

    private synchronized void publishRoutes() {
        boolean permitsMembers = guard.permitsMembers(ownEndpoints);
        List<Node> nodes = new ArrayList<>();
        for (Node node : listed.all) {
            if (ownEndpoints.contains(node.address()) || (permitsMembers && guard.keepsEncryption(node.address()))) {
                nodes.add(node);
            }
            if (node.isUp() && guard.isBypassed(node.address())) {
                // Only a probe can end the bypass, and only a node that is avoided gets probes.
                node.onSlowAttempt(wire.nanos(), wire.nanos());
            }
        }
        List<Node> confirmed = nodes.stream().filter(Node::isConfirmed).toList();
        List<Node> all = confirmed.isEmpty() ? routes.all : confirmed;
        routes = permitsMembers
                ? new Routes(listed.ring, listed.owners, all, listed.near)
                : new Routes(listed.ring, List.of(), all, List.of());
        List<URI> deciding = guard.proxies(ownEndpoints);
        proxies =
                nodes.stream().filter(node -> deciding.contains(node.address())).toList();
        permitted = nodes;
        hasNodes = !confirmed.isEmpty();
        someUnavailable = true;
    }
}
