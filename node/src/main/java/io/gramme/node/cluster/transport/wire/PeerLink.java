package io.gramme.node.cluster.transport.wire;

import io.gramme.common.time.Backoff;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.Failure.Overloaded;
import io.gramme.node.cluster.transport.Failure.Unreachable;
import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.Transport.OnOutcome;
import io.gramme.node.cluster.transport.wire.PeerLog.Problem;
import io.gramme.node.cluster.transport.wire.PendingRequests.Pending;
import io.gramme.ring.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard's outbound link to one peer. It dials on the first request, and reconnects with exponential backoff and
 * jitter while it is in use. Confined to the shard's event loop.
 *
 * <p>Requests wait for the first dial. After a failed dial or a broken connection, they fail immediately as unreachable
 * until the link reconnects, so that callers can try other peers.
 */
final class PeerLink implements Connection.Owner, PendingRequests.Owner {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.transport");
    private static final int MAX_WAITING = 256;

    private enum State {
        IDLE,
        DIALING,
        OPEN,
        BACKING_OFF,
        CLOSED
    }

    /** The maximum backoff for links dialed by address. They are few, and their callers are waiting for them. */
    private static final int SEED_BACKOFF_MAX_MILLIS = 400;

    /** How long that maximum also applies after the peer has restarted, while DNS may return its old address. */
    private static final long RESTART_WINDOW_MILLIS = 60_000;

    private record QueuedRequest(Pending pending, Request message, long deadlineMillis) {}

    private final ShardTransport shard;
    private final PeerAddress address;
    private final @Nullable NodeId node;
    private final Deque<QueuedRequest> waiting = new ArrayDeque<>();
    private final TlsFallback kind = new TlsFallback();
    private State state = State.IDLE;
    private @Nullable Connection connection;
    private Timers.@Nullable Timer redialTimer;
    /** Whether the latest dial only asks in plaintext why the peer has closed a TLS stream. It cannot be accepted. */
    private boolean diagnosing;

    private int inFlight;
    private int failures;
    private int dialCount;
    private long lastUsedMillis;
    /** The boot counter of the peer's newest known process. */
    private long peerBootCounter;

    private long lastCheckMillis;
    private long previousCheckMillis;
    private long restartedAtMillis = Long.MIN_VALUE / 2;

    /** @param node the expected node, or {@code null} to accept any */
    PeerLink(ShardTransport shard, PeerAddress address, @Nullable NodeId node) {
        this.shard = shard;
        this.address = address;
        this.node = node;
        this.lastUsedMillis = shard.nowMillis();
        this.lastCheckMillis = lastUsedMillis;
        this.previousCheckMillis = lastUsedMillis;
    }

    PeerAddress address() {
        return address;
    }

    @Override
    public void onCompleted(Pending pending) {
        inFlight--;
    }

    void request(Request message, int budgetMillis, OnOutcome onOutcome) {
        lastUsedMillis = shard.nowMillis();
        if (inFlight >= shard.config().maxInFlightPerLink()) {
            failOverloaded(onOutcome);
        } else if (state == State.OPEN) {
            requestNow(message, budgetMillis, onOutcome);
        } else if (mayWait()) {
            requestLater(message, budgetMillis, onOutcome);
        } else {
            shard.completeLater(onOutcome, Unreachable.UNREACHABLE);
        }
    }

    private boolean mayWait() {
        return failures == 0 && (state == State.IDLE || state == State.DIALING);
    }

    private void failOverloaded(OnOutcome onOutcome) {
        shard.metrics().requestOverloaded();
        shard.completeLater(onOutcome, Overloaded.OVERLOADED);
    }

    private void requestNow(Request message, int budgetMillis, OnOutcome onOutcome) {
        Connection open = openConnection();
        if (!allows(open, message)) {
            shard.completeLater(onOutcome, Unreachable.UNREACHABLE);
            return;
        }
        int length = shard.ports().codec().encodeToBuffer(message);
        if (!open.accepts(message, length, shard.log())) {
            shard.completeLater(onOutcome, new Failure.Refused(ShardTransport.TOO_LARGE));
            return;
        }
        Pending pending = open.hasCapacity(length) ? add(budgetMillis, onOutcome) : null;
        if (pending == null) {
            failOverloaded(onOutcome);
            return;
        }
        open.sendRequest(pending.id, budgetMillis, shard.ports().codec().buffer(), length);
    }

    private void requestLater(Request message, int budgetMillis, OnOutcome onOutcome) {
        Pending pending = waiting.size() < MAX_WAITING ? add(budgetMillis, onOutcome) : null;
        if (pending == null) {
            failOverloaded(onOutcome);
            return;
        }
        waiting.add(new QueuedRequest(pending, message, shard.nowMillis() + budgetMillis));
        if (state == State.IDLE) {
            dial();
        }
    }

    private @Nullable Pending add(int budgetMillis, OnOutcome onOutcome) {
        Pending pending = shard.addPending(budgetMillis, onOutcome, this);
        if (pending != null) {
            inFlight++;
        }
        return pending;
    }

    /** Sends a one-way request if the link is connected. Otherwise drops it and starts connecting. */
    void send(Request message) {
        lastUsedMillis = shard.nowMillis();
        if (state == State.OPEN && allows(openConnection(), message)) {
            int length = shard.ports().codec().encodeToBuffer(message);
            if (openConnection().accepts(message, length, shard.log())
                    && openConnection().hasCapacity(length)) {
                openConnection().sendRequest(0, 0, shard.ports().codec().buffer(), length);
            }
        } else if (state == State.IDLE) {
            dial();
        }
    }

    private static boolean allows(Connection open, Request message) {
        return message.allowedWithoutClusterId() || !open.handshake().lacksClusterId();
    }

    private Connection openConnection() {
        return Objects.requireNonNull(connection);
    }

    private void dial() {
        dial(false);
    }

    private void dial(boolean toDiagnose) {
        diagnosing = toDiagnose;
        LOG.debug("connecting to {}, after {} failed attempts", address, failures);
        state = State.DIALING;
        redialTimer = null;
        int dialNumber = ++dialCount;
        Network network = shard.isRemote(address) ? network().wideArea() : network();
        network.dial(address, isEncrypted(), pipe -> onDialed(dialNumber, pipe));
    }

    private boolean isEncrypted() {
        return shard.encrypts() && !diagnosing && !(kind.isPlain() && mayBePlain());
    }

    private boolean mayBePlain() {
        return shard.oldestVersion() < HelloFrame.ENCRYPTED_VERSION;
    }

    /**
     * Redials immediately, and lets requests wait for that dial despite earlier failures. It also replaces a dial in
     * progress, which may have started while the peer was down and could take long to fail.
     */
    void onPeerAlive() {
        boolean backingOff = state == State.BACKING_OFF;
        if (backingOff) {
            Objects.requireNonNull(redialTimer).cancel();
        }
        if (backingOff || (state == State.DIALING && connection == null)) {
            failures = 0;
            dial();
        }
    }

    /**
     * Reconnects at once if the peer has a new process. A connection to the previous process may look open for seconds
     * if its machine disappeared, and the failure detector does not report a restart that it was too slow to notice.
     *
     * @param forceConnect whether to connect even if the link is not in use
     */
    void onPeerProcess(long bootCounter, boolean forceConnect) {
        if (bootCounter <= peerBootCounter) {
            return;
        }
        peerBootCounter = bootCounter;
        restartedAtMillis = shard.nowMillis();
        if (forceConnect) {
            lastUsedMillis = restartedAtMillis;
        }
        if (state == State.OPEN) {
            abandon(openConnection());
        }
        if (state == State.IDLE && forceConnect) {
            dial();
        } else {
            onPeerAlive();
        }
    }

    private void onDialed(int dialNumber, @Nullable Pipe pipe) {
        if (state != State.DIALING || dialNumber != dialCount) {
            if (pipe != null) {
                pipe.close();
            }
            return;
        }
        if (pipe == null) {
            onFailure();
            return;
        }
        connection = shard.registerDialed(pipe, this, node);
        connection.start();
    }

    @Override
    public void onOpen(Connection open) {
        if (node == null && shard.isSelf(open.handshake().peer()) && network().demoteAddress(address)) {
            // All seeds share one host name, which resolved to this node. Try another address.
            abandon(open);
            return;
        }
        LOG.debug("connected to {}", address);
        state = State.OPEN;
        failures = 0;
        peerBootCounter =
                Math.max(peerBootCounter, open.handshake().peer().process().bootCounter());
        kind.onOpen();
        long now = shard.nowMillis();
        while (!waiting.isEmpty()) {
            sendWaiting(open, waiting.removeFirst(), now);
        }
    }

    private void sendWaiting(Connection open, QueuedRequest queued, long now) {
        int remainingMillis = (int) (queued.deadlineMillis - now);
        if (remainingMillis <= 0 || !shard.isPending(queued.pending)) {
            return;
        }
        int length = shard.ports().codec().encodeToBuffer(queued.message);
        if (!allows(open, queued.message)) {
            shard.complete(queued.pending.id, Unreachable.UNREACHABLE);
        } else if (!open.accepts(queued.message, length, shard.log())) {
            shard.complete(queued.pending.id, new Failure.Refused(ShardTransport.TOO_LARGE));
        } else if (!open.hasCapacity(length)) {
            shard.complete(queued.pending.id, Overloaded.OVERLOADED);
        } else {
            open.sendRequest(
                    queued.pending.id, remainingMillis, shard.ports().codec().buffer(), length);
        }
    }

    @Override
    public void onRequest(Connection from, long id, int budgetMillis, Connection.Body message) {
        throw new IllegalStateException("request received on a dialed connection");
    }

    @Override
    public void onReply(Connection from, long id, Connection.Body message) {
        shard.onReply(from, id, message);
    }

    @Override
    public void onClosed(Connection closed) {
        shard.forget(closed);
        if (closed == connection) {
            connection = null;
            LOG.debug("the connection to {} is closed", address);
            Verdict refusal = closed.refusal();
            if (refusal != null && refusal.isMisconfiguration()) {
                shard.reportMembershipConflict(listener -> listener.onRefused(address, refusal));
            }
            if (closed.hadEncryptionMismatch() && shard.encrypts() && trySwitchKind(closed)) {
                dial(!mayBePlain());
                return;
            }
            demoteAddress();
            onFailure();
        }
    }

    /** Whether to redial immediately with the other stream kind after the peer rejected this one. */
    private boolean trySwitchKind(Connection closed) {
        if (mayBePlain()) {
            return kind.toggle();
        } else if (!diagnosing) {
            // A node without a secret or without TLS closes silently, but refuses a plaintext hello with its reason.
            return true;
        }
        String cause = closed.refusal() == Verdict.NOT_ENCRYPTED
                ? "it has this node's secret and responds to small packets; if this repeats, check the MTU of the network"
                : "it does not respond in plaintext either; check that the node runs, and any proxy in front of it";
        shard.log()
                .warn(
                        Problem.HELLO_REFUSED,
                        closed.remote(),
                        "closed the connection during the TLS handshake: " + cause);
        return false;
    }

    /** Disconnects from an unexpected node, so that the next request uses the name's address at that time. */
    void onWrongPeer() {
        if (state == State.OPEN) {
            demoteAddress();
            abandon(openConnection());
        }
    }

    /**
     * A replacement may have its predecessor's host name. The predecessor's failures must not divert the name's
     * datagrams from an address that works, because no later dial would correct that.
     */
    private void demoteAddress() {
        if (!shard.isConnectedAt(address)) {
            network().demoteAddress(address);
        }
    }

    /** Whether the link is open to a node that the directory lists at the link's address. */
    boolean reachesListedNode(PeerDirectory directory) {
        return state == State.OPEN
                && connection != null
                && address.equals(directory.address(
                        connection.handshake().peer().process().node()));
    }

    private void abandon(Connection open) {
        connection = null;
        open.close();
        onFailure();
    }

    private Network network() {
        return shard.ports().network();
    }

    private void onFailure() {
        boolean wasOpen = state == State.OPEN;
        waiting.clear();
        if (wasOpen && wasJustPaused()) {
            becomeIdle();
        } else if (state != State.CLOSED) {
            backOff();
        }
        shard.completeAll(this, wasOpen ? Failure.ConnectionLost.LOST : Unreachable.UNREACHABLE);
    }

    /** A connection that this node's own silence has ended is reopened by the next request, which waits for it. */
    private boolean wasJustPaused() {
        return shard.nowMillis() - previousCheckMillis
                > shard.config().timeouts().idleMillis() / 2;
    }

    private void backOff() {
        TransportConfig.Timeouts timeouts = shard.config().timeouts();
        failures++;
        if (isUnused(shard.nowMillis())) {
            becomeIdle();
            return;
        }
        state = State.BACKING_OFF;
        // Initial members start together, so the first one must keep retrying quickly.
        boolean eager = node == null || shard.nowMillis() - restartedAtMillis < RESTART_WINDOW_MILLIS;
        int maxMillis =
                eager ? Math.min(SEED_BACKOFF_MAX_MILLIS, timeouts.maxBackoffMillis()) : timeouts.maxBackoffMillis();
        long delayMillis = new Backoff(timeouts.minBackoffMillis(), maxMillis).delay(failures - 1);
        long halfMillis = delayMillis / 2;
        redialTimer = shard.ports()
                .timers()
                .schedule(halfMillis + shard.ports().jitter().nextInt((int) halfMillis + 1), this::dial);
    }

    private void becomeIdle() {
        state = State.IDLE;
        failures = 0;
    }

    private boolean isUnused(long now) {
        return inFlight == 0 && now - lastUsedMillis > shard.config().timeouts().unusedMillis();
    }

    /** Called periodically. Closes a long-unused connection, and returns whether the link is idle and unused. */
    boolean closeIfUnused(long nowMillis) {
        previousCheckMillis = lastCheckMillis;
        lastCheckMillis = nowMillis;
        if (state == State.IDLE && isUnused(nowMillis)) {
            return true;
        }
        if (state == State.OPEN && isUnused(nowMillis)) {
            Connection open = openConnection();
            connection = null;
            becomeIdle();
            open.close();
        }
        return false;
    }

    /** Whether the last attempt to connect failed. */
    boolean isFailing() {
        return failures > 0;
    }

    /** Reopens a connection that was opened before this node had a cluster id. */
    void onClusterIdKnown() {
        if (connection != null && connection.handshake().localCluster() == null) {
            connection.close();
        }
    }

    /** Closes the link because the peer left or moved. In-flight requests are lost. */
    void close() {
        boolean wasOpen = state == State.OPEN;
        state = State.CLOSED;
        if (redialTimer != null) {
            redialTimer.cancel();
        }
        Connection open = connection;
        connection = null;
        waiting.clear();
        if (open != null) {
            open.close();
        }
        shard.completeAll(this, wasOpen ? Failure.ConnectionLost.LOST : Unreachable.UNREACHABLE);
    }
}
