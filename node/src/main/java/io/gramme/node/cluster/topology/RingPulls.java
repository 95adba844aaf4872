package io.gramme.node.cluster.topology;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.KnownRing;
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
final class RingPulls {
    private static final int PULL_MILLIS = 2_000;
    private static final long TICK_MILLIS = 1_000;

    private final Transport control;
    private final RingStore ringStore;
    private final Membership membership;
    private final Randomness randomness;
    private final Timers timers;

    /** For each fetch in flight, whether it is from another region. */
    private final Set<Boolean> pulling = new HashSet<>();

    private boolean stopped;

    RingPulls(ProposalShell.Ports ports, Transport control, RingStore ringStore, Membership membership) {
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
    void pullIfNewer(Epoch epoch, NodeId from) {
        if (!stopped && epoch.isAfter(ringStore.epoch()) && !pulling.contains(isRemote(from))) {
            pull(from, ringStore.epoch());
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
    void offered(Epoch epoch, byte[] delta, NodeId from) {
        if (epoch.isAfter(ringStore.epoch()) && !ringStore.offerDelta(delta)) {
            pullIfNewer(epoch, from);
        }
    }

    /** Fetches a delta, and falls back to the whole ring if the delta does not apply. */
    private void pull(NodeId from, Epoch have) {
        boolean remote = isRemote(from);
        pulling.add(remote);
        control.request(from, new RingPull(have), PULL_MILLIS, outcome -> {
            pulling.remove(remote);
            if (!(outcome instanceof RingBody body) || body.body().length == 0 || ringStore.offerDelta(body.body())) {
                return;
            }
            if (RingCodec.decode(body.body()) instanceof Decoded.Valid<Ring> whole) {
                ringStore.offer(whole.value());
            } else if (!have.equals(Epoch.NONE) && !stopped) {
                pull(from, Epoch.NONE);
            } else {
                ringStore.offer(body.body());
            }
        });
    }

    /** Handles a member's announcement of its ring. */
    void onRingAnnounced(NodeId member, Epoch epoch, long hash) {
        ringStore.onHash(epoch, hash);
        pullIfNewer(epoch, member);
    }

    private void tick() {
        if (stopped) {
            return;
        }
        List<Membership.RingHolder> ahead = membership.holdersAfter(ringStore.epoch());
        if (!ahead.isEmpty()) {
            Membership.RingHolder one = ahead.get(randomness.nextInt(ahead.size()));
            pullIfNewer(one.epoch(), one.node());
        }
        timers.schedule(TICK_MILLIS, this::tick);
    }
}
