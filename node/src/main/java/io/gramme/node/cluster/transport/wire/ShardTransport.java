package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics.ShedReason;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.MessageCodec.MalformedMessage;
import io.gramme.node.cluster.transport.NodeTransport.OtherClusterListener;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.cluster.transport.wire.PeerLog.Problem;
import io.gramme.node.cluster.transport.wire.PendingRequests.Pending;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One shard's transport: its links, connections, in-flight requests and request handlers. Confined to the shard's event
 * loop.
 */
final class ShardTransport implements Transport, Connection.Owner {
    /** Takes the place of a message that is too large for the peer. Every release decodes it. */
    static final Refusal TOO_LARGE = new NotServed(Reason.UNSUPPORTED);

    private static final int CHECK_INTERVAL_MILLIS = 500;
    private static final int MAX_ADDRESS_LINKS = 64;

    private final WireTransport node;
    private final ShardPorts ports;
    private final PendingRequests pending;
    private final PeerLog log;
    private final RequestDispatcher dispatcher = new RequestDispatcher();
    private final ReplyHandover handover;
    private final Map<NodeId, PeerLink> links = new LinkedHashMap<>();
    private final Map<PeerAddress, PeerLink> addressLinks = new LinkedHashMap<>();
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final byte[] overloadedRefusal;
    private PeerDirectory directory = PeerDirectory.EMPTY;
    private Hello hello;
    private int inboundCount;
    private int oldestVersion = HelloFrame.OLDEST_VERSION;
    private int newestVersion = HelloFrame.LARGE_RECORDS_VERSION;
    private String upgradeAdvice = Verdict.WRONG_VERSION.description();
    private boolean closed;
    private boolean ticking;

    ShardTransport(WireTransport node, ShardPorts ports, Hello hello) {
        this.node = node;
        this.ports = ports;
        this.hello = hello;
        this.pending = new PendingRequests(nowMillis());
        this.log = new PeerLog(node.ports().clock());
        this.handover = new ReplyHandover(this, memory());
        this.overloadedRefusal = ports.codec().encode(new NotServed(Reason.OVERLOADED));
    }

    void start() {
        ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::check);
    }

    // Dependencies of links and connections

    ShardPorts ports() {
        return ports;
    }

    TransportConfig config() {
        return node.ports().config();
    }

    TransportMetrics metrics() {
        return node.ports().metrics();
    }

    PeerLog log() {
        return log;
    }

    MemoryBudget memory() {
        return node.ports().memory();
    }

    RequestDispatcher dispatcher() {
        return dispatcher;
    }

    /** A pre-encoded refusal for use under overload. */
    byte[] overloadedRefusal() {
        return overloadedRefusal;
    }

    /** Whether streams to peers that support encryption must be encrypted. */
    boolean encrypts() {
        return node.ports().secret().isSet() && newestVersion >= HelloFrame.ENCRYPTED_VERSION;
    }

    /** The oldest accepted protocol version. */
    int oldestVersion() {
        return oldestVersion;
    }

    boolean isRemote(PeerAddress address) {
        return directory.isRemote(address);
    }

    long nowNanos() {
        return node.ports().clock().monotonicNanos();
    }

    long nowMillis() {
        return node.ports().clock().monotonicMillis();
    }

    void reportMembershipConflict(Consumer<OtherClusterListener> report) {
        node.reportOtherCluster(report);
    }

    /** Consults the policy on the control loop and delivers the verdict on this shard's event loop. */
    void checkPolicy(Hello peer, Consumer<Verdict> onVerdict) {
        node.control().execute(() -> {
            Verdict verdict = node.ports().policy().check(peer);
            ports.executor().execute(() -> onVerdict.accept(verdict));
        });
    }

    // Outgoing requests

    @Override
    public void request(NodeId peer, Request message, int budgetMillis, OnOutcome onOutcome) {
        checkBudget(budgetMillis);
        PeerLink link = link(peer);
        if (link == null) {
            completeLater(onOutcome, Failure.Unreachable.UNREACHABLE);
        } else {
            link.request(message, budgetMillis, onOutcome);
        }
    }

    @Override
    public void requestAt(PeerAddress address, Request message, int budgetMillis, OnOutcome onOutcome) {
        checkBudget(budgetMillis);
        Invariants.check(message.allowedWithoutClusterId(), "%s must not be sent to an address", message.getClass());
        PeerLink link = addressLinks.get(address);
        if (link == null && addressLinks.size() < MAX_ADDRESS_LINKS && !closed) {
            link = new PeerLink(this, address, null);
            addressLinks.put(address, link);
        }
        if (link == null) {
            completeLater(onOutcome, Failure.Overloaded.OVERLOADED);
        } else {
            link.request(message, budgetMillis, onOutcome);
        }
    }

    @Override
    public void send(NodeId peer, Request message) {
        PeerLink link = link(peer);
        if (link != null) {
            link.send(message);
        }
    }

    @Override
    public void onPeerAlive(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link != null) {
            link.onPeerAlive();
        }
    }

    @Override
    public void onUnexpectedNode(PeerAddress address) {
        PeerLink link = addressLinks.get(address);
        if (link != null) {
            link.onWrongPeer();
        }
    }

    /** Whether the peer is this process itself. */
    boolean isSelf(Hello peer) {
        return peer.process().equals(hello.process());
    }

    boolean isConnectedAt(PeerAddress address) {
        return Stream.concat(links.values().stream(), addressLinks.values().stream())
                .anyMatch(link -> link.address().equals(address) && link.reachesListedNode(directory));
    }

    private static void checkBudget(int budgetMillis) {
        Invariants.check(
                budgetMillis > 0 && budgetMillis <= WireLimits.MAX_BUDGET_MILLIS,
                "invalid budget of %d ms",
                budgetMillis);
    }

    private @Nullable PeerLink link(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link == null && !closed) {
            PeerAddress address = directory.address(peer);
            if (address != null) {
                link = new PeerLink(this, address, peer);
                links.put(peer, link);
            }
        }
        return link;
    }

    void completeLater(OnOutcome onOutcome, PeerOutcome outcome) {
        ports.executor().execute(() -> onOutcome.onOutcome(outcome));
    }

    @Nullable
    Pending addPending(int budgetMillis, OnOutcome onOutcome, PendingRequests.Owner owner) {
        if (!ticking) {
            ticking = true;
            ports.timers().schedule(PendingRequests.TICK_MILLIS, this::tick);
        }
        return pending.add(nowMillis(), budgetMillis, onOutcome, owner);
    }

    boolean isPending(Pending request) {
        return pending.contains(request);
    }

    void complete(long id, PeerOutcome outcome) {
        pending.complete(id, outcome);
    }

    void completeAll(PendingRequests.Owner owner, PeerOutcome outcome) {
        pending.completeAll(owner, outcome);
    }

    private void tick() {
        pending.expire(nowMillis());
        ticking = pending.count() > 0;
        if (ticking) {
            ports.timers().schedule(PendingRequests.TICK_MILLIS, this::tick);
        }
    }

    @Override
    public void onReply(Connection connection, long id, Connection.Body body) {
        pending.complete(id, decodeOutcome(connection, body));
    }

    private PeerOutcome decodeOutcome(Connection connection, Connection.Body body) {
        try {
            Message message = ports.codec().decode(body.bytes(), body.offset(), body.length());
            if (message instanceof Reply reply) {
                return reply;
            }
            return message instanceof Refusal refusal
                    ? new Failure.Refused(refusal)
                    : onMalformed(connection, "received a request in place of a reply");
        } catch (MalformedMessage e) {
            return onMalformed(connection, String.valueOf(e.getMessage()));
        }
    }

    /** Records a malformed message. If it was a reply, the request's effect is unknown. */
    private Failure onMalformed(Connection connection, String description) {
        metrics().messageMalformed();
        log.warn(Problem.MALFORMED_MESSAGE, connection.remote(), description);
        return Failure.ConnectionLost.LOST;
    }

    // Incoming requests

    @Override
    public <M extends Request> void handle(Class<M> type, RequestHandler<M> handler) {
        dispatcher.register(type, handler);
    }

    /** Accepts an inbound stream. Call on this shard's event loop. */
    void accept(Pipe pipe) {
        if (closed || inboundCount >= Math.min(config().maxConnections(), node.connectionsPerShard(directory))) {
            log.warn(
                    Problem.TOO_MANY_CONNECTIONS,
                    pipe.remote(),
                    "connection closed: " + inboundCount
                            + " connections are already open on this shard; if they are from members, raise the open file limit");
            pipe.close();
            return;
        }
        inboundCount++;
        Connection connection = new Connection(this, pipe, this, Handshake.accept(handshakeParameters()), false);
        connections.add(connection);
        connection.start();
    }

    Connection registerDialed(Pipe pipe, PeerLink link, @Nullable NodeId expectedPeer) {
        Connection connection =
                new Connection(this, pipe, link, Handshake.dial(handshakeParameters(), expectedPeer), true);
        connections.add(connection);
        return connection;
    }

    private Handshake.Parameters handshakeParameters() {
        NodePorts shared = node.ports();
        return new Handshake.Parameters(
                shared.secret(), hello, shared.challenges().get(), oldestVersion, newestVersion);
    }

    @Override
    public void onOpen(Connection connection) {
        node.onAccepted(connection.handshake().peer().process(), connection.remoteHost());
    }

    @Override
    public void onRequest(Connection connection, long id, int budgetMillis, Connection.Body body) {
        Message message;
        try {
            message = ports.codec().decode(body.bytes(), body.offset(), body.length());
        } catch (MalformedMessage e) {
            onMalformed(connection, String.valueOf(e.getMessage()));
            sendReply(connection, id, new NotServed(Reason.MALFORMED));
            return;
        }
        if (!(message instanceof Request request)) {
            sendReply(connection, id, new NotServed(Reason.MALFORMED));
        } else if (connection.handshake().lacksClusterId() && !request.allowedWithoutClusterId()) {
            sendReply(connection, id, new NotServed(Reason.NO_CLUSTER_ID));
        } else {
            ShardTransport serving = node.shardOf(request.partition());
            // One-way messages get no reply, and the limits on requests in flight bound the tiny ones.
            boolean counts = id != 0 && body.length() > MemoryBudget.TINY_BYTES;
            MemoryHold hold = counts ? memory().hold(MemoryPool.PEER_INPUT) : null;
            IncomingRequest incoming = new IncomingRequest(serving, connection, id, budgetMillis, hold);
            if (hold != null && !hold.tryAdd(body.length())) {
                memory().countRefusal(ShedReason.MEMORY);
                sendReply(connection, id, new NotServed(Reason.OVERLOADED));
            } else if (serving == this) {
                dispatcher.serve(request, incoming);
            } else {
                serving.ports.executor().execute(() -> serving.serveFromOtherShard(request, incoming));
            }
        }
    }

    /** Rechecks the deadline, which may have passed while the request was queued for another event loop. */
    private void serveFromOtherShard(Request request, IncomingRequest incoming) {
        if (incoming.deadlineNanos() - nowNanos() <= 0) {
            incoming.refuse(new NotServed(Reason.EXPIRED));
        } else {
            dispatcher.serve(request, incoming);
        }
    }

    /** Sends a reply from this shard over a connection that may belong to another shard. */
    void sendReply(Connection connection, long id, Message message) {
        int length = id == 0 ? 0 : ports.codec().encodeToBuffer(message);
        if (!connection.accepts(message, length, log)) {
            // A forwarded write has been executed, so its sender must time out instead of being refused.
            sendReply(connection, message instanceof ForwardReply ? 0 : id, TOO_LARGE);
        } else if (connection.shard() == this) {
            connection.sendReply(id, ports.codec().buffer(), length);
        } else {
            handover.add(connection, id, Arrays.copyOf(ports.codec().buffer(), length));
        }
    }

    @Override
    public void onClosed(Connection connection) {
        inboundCount--;
        forget(connection);
    }

    void forget(Connection connection) {
        connections.remove(connection);
    }

    // Updates from the node

    void onDirectory(PeerDirectory newer) {
        directory = newer;
        List<NodeId> obsolete = new ArrayList<>();
        links.forEach((peer, link) -> {
            if (!link.address().equals(newer.address(peer))) {
                obsolete.add(peer);
            }
        });
        for (NodeId peer : obsolete) {
            PeerLink link = links.remove(peer);
            if (link != null) {
                link.close();
            }
        }
    }

    /**
     * Handles evidence that a process of a peer is running. The control shard connects even if it has no request to
     * send, because a restarted peer waits for that connection before it reports that it is ready.
     *
     * @param sourceAddress the IP address from which the process connected, if it did
     */
    void onPeerProcess(NodeId peer, long bootCounter, @Nullable String sourceAddress) {
        PeerAddress address = directory.address(peer);
        if (address == null) {
            return;
        }
        if (sourceAddress != null) {
            ports.network().suggestAddress(address, sourceAddress);
        }
        boolean forceConnect = bootCounter > 1 && node.isControl(this);
        PeerLink link = forceConnect ? link(peer) : links.get(peer);
        if (link != null) {
            link.onPeerProcess(bootCounter, forceConnect);
        }
    }

    void onHello(Hello newer) {
        boolean clusterIdLearned = hello.cluster() == null && newer.cluster() != null;
        hello = newer;
        if (clusterIdLearned) {
            // The search for a cluster is over. Further dials to unresponsive addresses would look like a conflict
            // there.
            List<PeerLink> failing =
                    addressLinks.values().stream().filter(PeerLink::isFailing).toList();
            addressLinks.values().removeAll(failing);
            failing.forEach(PeerLink::close);
            links.values().forEach(PeerLink::onClusterIdKnown);
            addressLinks.values().forEach(PeerLink::onClusterIdKnown);
            for (Connection connection : List.copyOf(connections)) {
                // This includes handshakes in progress, which would stay restricted to bootstrap messages.
                if (connection.handshake().localCluster() == null) {
                    connection.close();
                }
            }
        }
    }

    /** Emulates a release that supports no newer protocol version. Call before starting. */
    void limitVersion(int version) {
        newestVersion = version;
    }

    /** Requires encryption. The next {@link #check()} closes open connections to older peers. */
    void requireEncryption(String release) {
        oldestVersion = HelloFrame.ENCRYPTED_VERSION;
        upgradeAdvice =
                "this cluster requires TLS between nodes; upgrade the older node to release " + release + " or later";
    }

    /** The advice to log for a peer that shares no protocol version with this node. */
    String upgradeAdvice() {
        return upgradeAdvice;
    }

    void drain() {
        dispatcher.drain();
    }

    void close() {
        closed = true;
        List.copyOf(links.values()).forEach(PeerLink::close);
        List.copyOf(addressLinks.values()).forEach(PeerLink::close);
        List.copyOf(connections).forEach(Connection::close);
    }

    private void check() {
        if (closed) {
            return;
        }
        long now = nowMillis();
        dispatcher.releaseOverdue(nowNanos());
        List.copyOf(connections).forEach(connection -> connection.check(now));
        links.values().forEach(link -> link.closeIfUnused(now));
        addressLinks.values().removeIf(link -> link.closeIfUnused(now));
        ports.timers().schedule(CHECK_INTERVAL_MILLIS, this::check);
    }
}
