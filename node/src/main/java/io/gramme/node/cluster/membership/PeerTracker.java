package io.gramme.node.cluster.membership;

import io.gramme.gossip.Effect;
import io.gramme.gossip.Gossip;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Follows the other nodes as gossip reports them: keeps their addresses and regions for the transport, persists them,
 * and logs their changes. Confined to the control loop.
 */
final class PeerTracker {
    private final Membership.Parts parts;
    private final NodeTransport transport;
    private final GossipDriver driver;
    private final PeerAddressBook addresses;
    private final PeerRegions regions;
    private final KnownPeerStore store;
    private @Nullable Ring ring;
    private boolean stopped;

    PeerTracker(Membership.Parts parts, NodeTransport transport, GossipDriver driver) {
        NodeId self = parts.identity().current().node();
        this.parts = parts;
        this.transport = transport;
        this.driver = driver;
        this.addresses = new PeerAddressBook(self, transport);
        this.regions = new PeerRegions(self, driver, addresses);
        this.store = new KnownPeerStore(self, parts.knownPeerWriter(), parts.events(), this::snapshot);
    }

    KnownPeerStore store() {
        return store;
    }

    PeerRegions regions() {
        return regions;
    }

    void setRing(Ring newer) {
        ring = newer;
        addresses.setRing(newer);
    }

    void stop() {
        stopped = true;
    }

    void reportLiveness(Effect.MemberChanged change) {
        MemberView after = change.after();
        MemberView before = change.before();
        if (before == null || before.state() != after.state()) {
            parts.events()
                    .reportLiveness(
                            after.meta().name() + " (" + after.meta().peerAddress() + ")", Liveness.of(after.state()));
        }
    }

    void onMemberChanged(Effect.MemberChanged change) {
        MemberView after = change.after();
        MemberView before = change.before();
        NodeId node = Membership.idOf(after);
        regions.onMember(after);
        addresses.setAddress(node, GossipConversions.toPeerAddress(after.meta().peerAddress()));
        if (before == null || !before.process().equals(after.process())) {
            store.saveIdentities();
            if (before != null && after.state() == MemberState.ALIVE) {
                transport.onPeerRestarted(node, after.process().bootCounter());
            }
        }
        parts.publisher().publish();
    }

    void onForgotten(MemberView last) {
        NodeId node = Membership.idOf(last);
        addresses.remove(node);
        regions.forget(node);
        parts.publisher().publish();
        boolean hasDeparted = ring != null && ring.members().hasDeparted(node);
        parts.events()
                .report(last.meta().name()
                        + (hasDeparted
                                ? " has left the ring"
                                : " was removed from the member list after a long absence"));
    }

    void onIdentityConflict(Effect.IdentityConflict conflict) {
        String text = "two processes run as node " + conflict.known().node() + ": " + conflict.known() + " and "
                + conflict.newProcess() + ", which receives the verdict " + conflict.verdict()
                + "; a data directory was copied";
        if (conflict.verdict() == Effect.CloneVerdict.REFUSED) {
            parts.events().raise(NodeWarning.COPIED_DIRECTORY, text);
        } else {
            parts.events().reportAlarm(text);
        }
    }

    void onForeignCluster(Effect.ForeignClusterDetected foreign) {
        parts.events()
                .raise(
                        NodeWarning.STRAY_NODE,
                        "ignoring packets of another cluster, " + foreign.cluster() + ", from " + foreign.from()
                                + "; check the seeds of both clusters");
    }

    private KnownPeerStore.@Nullable Snapshot snapshot() {
        Gossip machine = driver.machine();
        return machine == null || ring == null || stopped
                ? null
                : new KnownPeerStore.Snapshot(ring, machine.highestMarks(), addresses);
    }
}
