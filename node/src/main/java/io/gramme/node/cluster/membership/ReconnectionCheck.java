package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.GossipMessage.TcpPing;
import io.gramme.node.cluster.transport.GossipMessage.TcpPong;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks whether a restarted member has connections to and from every live member of its region. A connection carries
 * requests in one direction only, so a node that reaches its peers may still be unreachable for them, typically because
 * DNS still returns its old address. Stopping another node at that time would cost quorums.
 *
 * <p>The node pings each member until it responds. The ping's handshake makes the member connect back; members of
 * older releases do so with their next request. The check ends after {@link #TIMEOUT_MILLIS}, so that one broken peer
 * cannot keep a node out of service. Confined to the control loop.
 */
public final class ReconnectionCheck {
    /** Twice the 30 seconds for which the DNS of Kubernetes usually caches an address. */
    static final long TIMEOUT_MILLIS = 60_000;

    private static final int PING_INTERVAL_MILLIS = 500;

    private final ClusterViewPublisher.Ports ports;
    private final NodeTransport transport;
    private final ClusterViewPublisher publisher;
    private final ClusterEvents events;
    private final Set<NodeId> outbound = new HashSet<>();
    private final Set<NodeId> inbound = new HashSet<>();
    private long deadlineMillis;
    private boolean finished;

    /** @param restarted whether the data directory has been started before; otherwise there is nothing to check */
    ReconnectionCheck(Membership.Ports ports, Membership.Parts parts, boolean restarted) {
        this.ports = ports.viewPorts();
        this.transport = ports.transport();
        this.publisher = parts.publisher();
        this.events = parts.events();
        this.finished = !restarted;
        transport.onPeerConnected(peer -> {
            if (!finished && inbound.size() < Member.MAX_INDICES) {
                inbound.add(peer);
            }
        });
    }

    /** Starts the pings. Call once the ring is known. */
    void start() {
        deadlineMillis = ports.clock().monotonicMillis() + TIMEOUT_MILLIS;
        ports.timers().schedule(PING_INTERVAL_MILLIS, this::ping);
    }

    void stop() {
        finished = true;
    }

    /**
     * Returns the names of the live members that lack a connection in either direction. If there are none, the check
     * ends, so that a ready node does not become unready when another member starts.
     */
    public List<String> checkUnconnected() {
        List<String> missing = finished ? List.of() : unconnectedMembers();
        finished = missing.isEmpty();
        return missing;
    }

    private List<String> unconnectedMembers() {
        ClusterView view = publisher.current();
        return candidates(view).stream()
                .filter(member -> outbound.contains(member.id())
                        ? !inbound.contains(member.id())
                        : view.peer(member.index()).liveness().isAliveOrSuspect())
                .map(Member::name)
                .toList();
    }

    private static List<Member> candidates(ClusterView view) {
        Ring ring = view.ring();
        if (ring == null || view.selfIndex() == ClusterView.NOT_JOINED) {
            return List.of();
        }
        return ring.localMembers().stream()
                .filter(member -> member.index() != view.selfIndex())
                .filter(member -> !view.peer(member.index()).liveness().isDeadOrLeft())
                .toList();
    }

    private void ping() {
        if (finished) {
            return;
        }
        if (ports.clock().monotonicMillis() >= deadlineMillis) {
            giveUp();
            return;
        }
        for (Member member : candidates(publisher.current())) {
            if (!outbound.contains(member.id())) {
                transport.shard(0).request(member.id(), new TcpPing(0), 2 * PING_INTERVAL_MILLIS, outcome -> {
                    if (outcome instanceof TcpPong || outcome instanceof Failure.Refused) {
                        outbound.add(member.id());
                    }
                });
            }
        }
        ports.timers().schedule(PING_INTERVAL_MILLIS, this::ping);
    }

    private void giveUp() {
        List<String> missing = unconnectedMembers();
        finished = true;
        if (!missing.isEmpty()) {
            events.reportAlarm("connections to or from " + String.join(", ", missing) + " are still missing "
                    + TIMEOUT_MILLIS / 1000 + " s after the start, and readiness no longer waits for them; check the"
                    + " nodes' host names, listen.advertise and firewalls before you stop another node");
        }
    }
}
