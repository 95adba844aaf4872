package io.gramme.node.cluster.metadata;

import io.gramme.gossip.Announcement;
import io.gramme.gossip.MemberState;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.node.cluster.metadata.MetadataRollout.PushResult;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.MapMessage;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Refusal.Reason;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a {@link MetadataMap}. An edit is pushed directly to every live node ({@link MetadataRollout}) in a
 * two-way exchange of the whole map. To reach the remaining nodes, gossip announces the newest timestamp and a digest,
 * and a node with a different digest starts an exchange. A node also exchanges with a peer that returns after being
 * dead, and with a random peer twice a minute.
 *
 * <p>At startup, a node queries its peers immediately and counts as stale until one responds, because the map may have
 * changed while it was down. It continues after two seconds without a response, unless it has never had the map.
 * Confined to the control loop.
 */
public final class MetadataReplicator {
    private static final int EXCHANGE_TIMEOUT_MILLIS = 3_000;
    private static final long ROUND_INTERVAL_MILLIS = 30_000;
    private static final long FIRST_POLL_MILLIS = 100;
    private static final long POLL_MILLIS = 500;
    private static final int MAX_POLLED_PEERS = 5;
    private static final int RECONNECT_ATTEMPTS = 4;
    /** How long a starting node waits for the first response from any peer. */
    private static final long STARTUP_WAIT_MILLIS = 2_000;

    private final MetadataMap<?, ?> map;
    private final Kind<?> kind;
    private final Membership membership;
    private final Ports ports;
    private final Set<NodeId> peersWithoutMap = new HashSet<>();
    private @Nullable MetadataRollout latestRollout;
    private boolean upToDate;
    private boolean stopped;

    /** The dependencies. */
    public record Ports(
            Transport control,
            Timers timers,
            Randomness randomness,
            ClusterEvents events,
            ClusterViewPublisher publisher) {}

    /**
     * The messages and callbacks that replicate one map.
     *
     * @param announcement the gossip announcement kind; must never change
     * @param push the message that carries a map and requests the receiver's
     * @param onStale receives {@code true} at startup while the local map may be stale, and {@code false} once it is
     *     current and in effect
     */
    public record Kind<P extends MapMessage.Push>(
            int announcement,
            Class<P> push,
            Function<byte[], P> request,
            Function<byte[], MapMessage.PushReply> reply,
            Consumer<Boolean> onStale) {}

    public MetadataReplicator(MetadataMap<?, ?> map, Kind<?> kind, Membership membership, Ports ports) {
        this.map = map;
        this.kind = kind;
        this.membership = membership;
        this.ports = ports;
        map.onEdit(this::onMapChanged);
        map.setBroadcaster(this::broadcast);
        ports.publisher().controlViews().onChange(this::onView);
        ports.control().handle(kind.push(), this::onPush);
    }

    public void start() {
        announce();
        boolean alone = otherMembers().isEmpty();
        if (isInitialMember() || alone) {
            map.markInitialized();
        }
        kind.onStale().accept(!alone);
        if (!alone) {
            poll();
            ports.timers().schedule(STARTUP_WAIT_MILLIS, this::onUpToDate);
        }
        ports.timers().schedule(ROUND_INTERVAL_MILLIS, this::runRound);
    }

    /** The other ring members, dead or alive. */
    private List<NodeId> otherMembers() {
        Ring ring = membership.ring();
        return ring == null
                ? List.of()
                : ring.members().all().stream()
                        .map(Member::id)
                        .filter(id -> !id.equals(membership.self()))
                        .toList();
    }

    /** Marks the local map as current. The node may rely on it once it is in effect. */
    private void onUpToDate() {
        upToDate = true;
        if (!map.isBacklogFull()) {
            map.whenApplied(this::notifyApplied);
        }
    }

    private void notifyApplied() {
        if (upToDate && map.isInitialized()) {
            kind.onStale().accept(false);
        }
    }

    private void broadcast(Consumer<ReplicationResult> onReplicated) {
        MetadataRollout previous = latestRollout;
        if (previous != null) {
            previous.stopRetries();
        }
        MetadataRollout rollout = new MetadataRollout(membership, ports.timers(), this::exchange, onReplicated);
        latestRollout = rollout;
        rollout.start();
    }

    /** Exchanges with a peer that returns after being dead, because either side may have missed edits. */
    private void onView(ClusterView before, ClusterView after) {
        Ring ring = after.ring();
        if (stopped || ring == null || !upToDate) {
            return;
        }
        for (Member member : ring.members().all()) {
            Liveness previous = before.peer(member.index()).liveness();
            boolean wasGone = previous == Liveness.DEAD || previous == Liveness.LEFT;
            if (wasGone && after.peer(member.index()).liveness() == Liveness.ALIVE) {
                exchangeWithRetries(member.id(), RECONNECT_ATTEMPTS);
            }
        }
    }

    /** Retries, because gossip can see the peer again before the transport has reconnected. */
    private void exchangeWithRetries(NodeId peer, int attempts) {
        exchange(peer, result -> {
            if (result == PushResult.UNAVAILABLE && attempts > 1) {
                ports.timers().schedule(POLL_MILLIS, () -> exchangeWithRetries(peer, attempts - 1));
            }
        });
    }

    /** Whether this node is an initial member. No map existed before the first ring. */
    private boolean isInitialMember() {
        Ring ring = membership.ring();
        return ring != null
                && ring.epoch().equals(Epoch.FIRST)
                && ring.members().byId(membership.self()).isPresent();
    }

    private void poll() {
        if (!stopped && !(upToDate && map.isInitialized())) {
            List<NodeId> peers = new ArrayList<>(otherMembers());
            while (peers.size() > MAX_POLLED_PEERS) {
                peers.remove(ports.randomness().nextInt(peers.size()));
            }
            peers.forEach(peer -> exchange(peer, result -> {}));
            ports.timers().schedule(upToDate ? POLL_MILLIS : FIRST_POLL_MILLIS, this::poll);
        }
    }

    /** Records a peer that also has no map. If no member has one, as after a full restore, the map is empty. */
    private void onPeerWithoutMap(NodeId peer) {
        peersWithoutMap.add(peer);
        if (peersWithoutMap.containsAll(otherMembers())) {
            map.markInitialized();
        }
    }

    /** Called once a changed map is durable and published to the shards. */
    private void onMapChanged() {
        announce();
        notifyApplied();
    }

    public void stop() {
        stopped = true;
    }

    private void announce() {
        long timestamp = map.newestTimestamp();
        if (timestamp > 0) {
            membership.announce(new Announcement(kind.announcement(), timestamp, map.digest()));
        }
    }

    /** Handles a gossip announcement, ignoring those of other maps. */
    public void onAnnouncement(Announcement announcement, NodeId from) {
        if (announcement.kind() == kind.announcement() && !Arrays.equals(announcement.payload(), map.digest())) {
            exchange(from, result -> {});
        }
    }

    private void runRound() {
        if (!stopped) {
            exchangeWithRandomPeer();
            ports.timers().schedule(ROUND_INTERVAL_MILLIS, this::runRound);
        }
    }

    private void exchangeWithRandomPeer() {
        List<NodeId> livePeers = membership.members().stream()
                .filter(member -> member.state() == MemberState.ALIVE)
                .map(Membership::idOf)
                .filter(node -> !node.equals(membership.self()))
                .toList();
        if (!livePeers.isEmpty()) {
            exchange(livePeers.get(ports.randomness().nextInt(livePeers.size())), result -> {});
        }
    }

    private void exchange(NodeId peer, Consumer<PushResult> onResult) {
        ports.control().request(peer, kind.request().apply(map.encoded()), EXCHANGE_TIMEOUT_MILLIS, outcome -> {
            if (!stopped) {
                onResult.accept(handleOutcome(peer, outcome));
            }
        });
    }

    private PushResult handleOutcome(NodeId peer, PeerOutcome outcome) {
        if (outcome instanceof MapMessage.PushReply reply && merge(reply.body())) {
            onUpToDate();
            return PushResult.APPLIED;
        }
        if (outcome instanceof Failure.Refused refused && refused.refusal() instanceof NotServed notServed) {
            // An earlier release refuses an unknown message as malformed.
            boolean unsupported = notServed.reason() == Reason.MALFORMED;
            if (unsupported || notServed.reason() == Reason.NOT_READY) {
                onPeerWithoutMap(peer);
            }
            return unsupported ? PushResult.UNSUPPORTED : PushResult.UNAVAILABLE;
        }
        return PushResult.UNAVAILABLE;
    }

    /** Replies once the pushed map is in effect here. The first release replies a few milliseconds before that. */
    private void onPush(MapMessage.Push push, Responder responder) {
        if (!map.isInitialized()) {
            responder.refuse(new NotServed(Reason.NOT_READY));
        } else if (!merge(push.body())) {
            responder.refuse(new NotServed(Reason.UNSUPPORTED));
        } else if (map.isBacklogFull()) {
            responder.refuse(new NotServed(Reason.BUSY));
        } else {
            map.whenApplied(() -> responder.reply(kind.reply().apply(map.encoded())));
        }
    }

    /** Merges a peer's map, and returns {@code false} if it is malformed. */
    private boolean merge(byte[] encoded) {
        try {
            map.merge(encoded);
            return true;
        } catch (IllegalArgumentException e) {
            ports.events()
                    .raise(
                            NodeWarning.UNREADABLE_METADATA,
                            "a peer sent " + map.name() + " that cannot be read: " + e.getMessage());
            return false;
        }
    }
}
