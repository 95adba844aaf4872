package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberView;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.ring.MemberState;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peer connections this node accepts. It rejects members that were removed or declared lost, and an older
 * process of a node whose newer process is alive. Confined to the control loop.
 *
 * <p>A second process with the same identity is accepted, because gossip needs the connection to refuse it. An older
 * process is also accepted if the newer one is dead: it runs on an older disk, and must learn from a peer's state that
 * it counts as restored.
 */
public final class MemberHandshakePolicy implements HandshakePolicy {
    private final NodeId self;
    private @Nullable Membership membership;

    public MemberHandshakePolicy(NodeId self) {
        this.self = self;
    }

    /** Sets the source of member state. Until then, every connection is accepted. */
    void setMembership(Membership service) {
        membership = service;
    }

    @Override
    public Verdict check(Hello peer) {
        Membership current = membership;
        NodeId node = peer.process().node();
        if (current == null || node.equals(self)) {
            // A second process with this node's identity never receives requests from here.
            return Verdict.ACCEPTED;
        }
        Ring ring = current.ring();
        if (ring != null && isRemoved(ring, node)) {
            return Verdict.REMOVED;
        }
        Optional<MemberView> member = current.member(node);
        if (member.isEmpty()) {
            return Verdict.ACCEPTED;
        }
        boolean older = peer.process().bootCounter() < member.get().process().bootCounter();
        return older && member.get().state().isPresent() ? Verdict.SUPERSEDED : Verdict.ACCEPTED;
    }

    private static boolean isRemoved(Ring ring, NodeId node) {
        boolean lost = ring.members()
                .byId(node)
                .filter(member -> member.state() == MemberState.LOST)
                .isPresent();
        return lost || ring.members().hasDeparted(node);
    }
}
