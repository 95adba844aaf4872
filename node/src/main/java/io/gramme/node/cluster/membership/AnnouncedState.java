package io.gramme.node.cluster.membership;

import io.gramme.gossip.Marks;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.Meta;
import io.gramme.gossip.RingVersionId;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Builds the state that this node gossips about itself: its name, addresses, ring version, conditions and disk marks.
 * Confined to the control loop.
 */
final class AnnouncedState {
    private final LocalIdentity identity;
    private final ClusterViewPublisher board;
    private final AnnouncedLogPosition logPosition;
    private @Nullable NodeProfile profile;
    /** Bit mask of the active conditions, excluding those derived from write blocks. */
    private int conditions;

    AnnouncedState(LocalIdentity identity, ClusterViewPublisher board, AnnouncedLogPosition logPosition) {
        this.identity = identity;
        this.board = board;
        this.logPosition = logPosition;
    }

    void start(NodeProfile own) {
        profile = own;
    }

    NodeProfile profile() {
        return Invariants.present(profile, "not started");
    }

    /** Sets or clears a condition, and returns whether that changed it. */
    boolean set(Condition condition, boolean holds) {
        int before = conditions;
        conditions = holds ? before | condition.mask() : before & ~condition.mask();
        return conditions != before;
    }

    /** Records that a member is alive. */
    void onMemberAlive(long nowMillis) {
        logPosition.onAnswer(nowMillis);
    }

    Marks marks(long nowMillis) {
        DiskIdentity disk = identity.current();
        return new Marks(disk.generation(), disk.counterRangeEnd(), logPosition.at(nowMillis));
    }

    /** Returns the configured name, unless another ring member already has it. */
    String name(@Nullable KnownRing ring) {
        String configured = profile().name();
        if (ring == null) {
            return configured;
        }
        Members members = ring.ring().members();
        NodeId self = identity.current().node();
        return members.byId(self)
                .map(Member::name)
                .orElseGet(() -> JoinNotices.nameBeforeJoining(members, self, configured));
    }

    Meta meta(@Nullable KnownRing ring) {
        NodeProfile own = profile();
        RingVersionId version = ring == null
                ? RingVersionId.NONE
                : GossipConversions.stamp(ring.ring().epoch(), ring.hash());
        boolean silent = ring != null
                && identity.current().isSilentAfter(ring.ring().epoch().packed());
        return new Meta(
                name(ring),
                GossipConversions.address(own.addresses().peer()),
                GossipConversions.address(own.addresses().data()),
                GossipConversions.address(own.addresses().admin()),
                own.zone(),
                own.weight(),
                version,
                own.speaks().features(),
                Condition.flags(board.bars()) | conditions | (silent ? MemberFlag.NO_VOTE.mask() : 0));
    }
}
