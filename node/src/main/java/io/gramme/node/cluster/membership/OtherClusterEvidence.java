package io.gramme.node.cluster.membership;

import io.gramme.node.cluster.transport.HandshakePolicy.Verdict;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The recent evidence of a cluster that this node is not part of, and of nodes that run but cannot be reached.
 *
 * @param caller the last node of such a cluster that mistook this node for one of its members, or {@code null}
 * @param refusals the reasons of failed handshakes, by the peer addresses of ring members
 * @param removal the last refusal of this node as removed, or {@code null}
 * @param unjoinedRefusals the reasons of failed handshakes, by the names of nodes that have not joined the ring
 * @param heard the members whose packets arrive although they look absent
 */
public record OtherClusterEvidence(
        @Nullable Caller caller,
        Map<String, Verdict> refusals,
        @Nullable Removal removal,
        Map<String, Verdict> unjoinedRefusals,
        Set<NodeId> heard) {
    public static final OtherClusterEvidence NONE = new OtherClusterEvidence(null, Map.of(), null, Map.of(), Set.of());

    /**
     * A node that connected to this one.
     *
     * @param address its IP address
     * @param epoch the epoch of its ring
     * @param conflict whether this node already belonged to a cluster of its own
     */
    public record Caller(String address, Epoch epoch, boolean conflict) {}

    /**
     * A removed node is refused before it can fetch the ring that removed it, so only the refusal shows its removal.
     *
     * @param term the term of this node's ring at that time; a recovery or a restore makes the refusal obsolete
     */
    public record Removal(String reporter, long term) {}

    /** Returns the name of the member that has refused this node as removed in the ring's term, or {@code null}. */
    public @Nullable String removedBy(Ring ring) {
        return removal != null && removal.term == ring.epoch().term() ? removal.reporter : null;
    }

    /** Whether a node's own ring, or the refusal of a member, shows that it was removed. */
    public boolean isRemoved(Ring ring, NodeId self) {
        return ring.members().hasDeparted(self) || removedBy(ring) != null;
    }

    /** Whether a node of another cluster responds at a member's address. */
    public boolean isForeign(Member member) {
        return refusals.get(member.addresses().peer()) == Verdict.OTHER_CLUSTER;
    }

    /** Explains why a node that has not joined the ring refuses connections; {@code null} if it does not. */
    public @Nullable String causeOfUnjoinedRefusal(String name) {
        Verdict verdict = unjoinedRefusals.get(name);
        return verdict == null || verdict == Verdict.OTHER_CLUSTER ? null : verdict.description();
    }

    /** Returns the caller if it belongs to another cluster than this node, rather than one that it may have joined. */
    public @Nullable Caller conflictingCaller() {
        return caller != null && caller.conflict ? caller : null;
    }
}
