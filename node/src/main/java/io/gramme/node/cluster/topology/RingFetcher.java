package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.KnownRing;
import io.gramme.node.cluster.membership.MemberReports;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.transport.RingMessage.RingBody;
import io.gramme.node.cluster.transport.RingMessage.RingPull;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.RingCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Fetches newer rings from peers: immediately when a peer reports one, and once a second while gossip shows one. It
 * runs one fetch at a time within this region and one from other regions, because local requests may wait for the ring.
 * Confined to the control loop.
 */
final class RingFetcher {
    private static final int FETCH_TIMEOUT_MILLIS = 2_000;
    private static final long TICK_MILLIS = 1_000;

    private final Transport control;
    private final RingStore ringStore;
    private final Membership membership;
    private final Randomness randomness;
    private final Timers timers;

    /** For each fetch in flight, whether it is from another region. */
    private final Set<Boolean> fetchesInFlight = new HashSet<>();

    private boolean stopped;

    RingFetcher(ProposalShell.Ports ports, Transport control, RingStore ringStore, Membership membership) {
        this.timers = ports.timers();
        this.randomness = ports.randomness();
        this.control = control;
        this.ringStore = ringStore;
        this.membership = membership;
    }

    void start() {
        tick();
    }

    void stop() {
        stopped = true;
    }

    /** Fetches the ring if a peer has reported a newer epoch. */
    void fetchIfNewer(Epoch epoch, NodeId from) {
        if (!stopped && epoch.isAfter(ringStore.epoch()) && !fetchesInFlight.contains(isRemote(from))) {
            fetch(from, ringStore.epoch());
        }
    }

    /** A node that this ring does not list may belong to a region that has just been added. */
    private boolean isRemote(NodeId peer) {
        KnownRing known = ringStore.known();
        return known != null
                && known.ring()
                        .members()
                        .byId(peer)
                        .filter(member -> known.ring().isLocal(member.index()))
                        .isEmpty();
    }

    /** Applies a delta that a peer sent in response to a stale epoch. */
    void onDeltaOffered(Epoch epoch, byte[] delta, NodeId from) {
        if (epoch.isAfter(ringStore.epoch()) && !ringStore.offerDelta(delta)) {
            fetchIfNewer(epoch, from);
        }
    }

    /** Fetches a delta, and falls back to the whole ring if the delta does not apply. */
    private void fetch(NodeId from, Epoch baseEpoch) {
        boolean remote = isRemote(from);
        fetchesInFlight.add(remote);
        control.request(from, new RingPull(baseEpoch), FETCH_TIMEOUT_MILLIS, outcome -> {
            fetchesInFlight.remove(remote);
            if (!(outcome instanceof RingBody body) || body.body().length == 0 || ringStore.offerDelta(body.body())) {
                return;
            }
            if (RingCodec.decode(body.body()) instanceof Decoded.Valid<Ring> decoded) {
                ringStore.offer(decoded.value());
            } else if (!baseEpoch.equals(Epoch.NONE) && !stopped) {
                fetch(from, Epoch.NONE);
            } else {
                ringStore.offer(body.body());
            }
        });
    }

    /** Handles a member's announcement of its ring. */
    void onRingAnnounced(NodeId member, Epoch epoch, long hash) {
        ringStore.onPeerHash(epoch, hash);
        fetchIfNewer(epoch, member);
    }

    private void tick() {
        if (stopped) {
            return;
        }
        List<MemberReports.RingHolder> holders = membership.reports().membersWithRingAfter(ringStore.epoch());
        if (!holders.isEmpty()) {
            MemberReports.RingHolder holder = holders.get(randomness.nextInt(holders.size()));
            fetchIfNewer(holder.epoch(), holder.node());
        } else {
            pollMemberWithoutDatagrams();
        }
        timers.schedule(TICK_MILLIS, this::tick);
    }

    /** Members send no gossip to a node that they have removed, but still respond on its open connections. */
    private void pollMemberWithoutDatagrams() {
        List<NodeId> silent = membership.reports().membersWithoutDatagrams();
        if (!silent.isEmpty() && fetchesInFlight.isEmpty()) {
            fetch(silent.get(randomness.nextInt(silent.size())), ringStore.epoch());
        }
    }
}
