package io.gramme.node.cluster.membership;

import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberMetadata;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.gossip.RingVersionId;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.NodeId;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the state that this node gossips about itself: its name, addresses, ring version, conditions and disk marks.
 * Confined to the control loop.
 */
final class AnnouncedState {
    private final LocalIdentity identity;
    private final ClusterViewPublisher publisher;
    private final AnnouncedLogPosition logPosition;
    private @Nullable NodeProfile profile;
    /** Bit mask of the active conditions, excluding those derived from write blocks. */
    private int conditions;

    private final EpochAnnouncements epochs;
    private @Nullable MemberMetadata lastAnnounced;

    AnnouncedState(LocalIdentity identity, ClusterViewPublisher publisher, AnnouncedLogPosition logPosition) {
        this.identity = identity;
        this.publisher = publisher;
        this.logPosition = logPosition;
        this.epochs = new EpochAnnouncements(identity.current().node());
    }

    void start(NodeProfile nodeProfile) {
        profile = nodeProfile;
    }

    NodeProfile profile() {
        return Invariants.checkNotNull(profile, "not started");
    }

    /** Sets or clears a condition, and returns whether that changed it. */
    boolean set(Condition condition, boolean active) {
        int before = conditions;
        conditions = active ? before | condition.mask() : before & ~condition.mask();
        return conditions != before;
    }

    /** Records that a member is alive. */
    void onMemberAlive(long nowMillis) {
        logPosition.onReply(nowMillis);
    }

    DiskWatermarks watermarks(long nowMillis) {
        DiskIdentity disk = identity.current();
        return new DiskWatermarks(disk.generation(), disk.counterRangeEnd(), logPosition.positionAt(nowMillis));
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

    /** Records a newer ring, and returns whether to gossip this node's state now. */
    boolean onRing(KnownRing ring, long nowMillis) {
        boolean urgent = epochs.onRing(ring.ring(), nowMillis);
        // A ring can also rename this node, restore its vote or let it announce its region.
        MemberMetadata current = build(ring);
        return urgent
                || lastAnnounced == null
                || !lastAnnounced.name().equals(current.name())
                || lastAnnounced.flags() != current.flags();
    }

    /** See {@link EpochAnnouncements#onProposal}. */
    boolean onProposal(Epoch next) {
        return epochs.onProposal(next);
    }

    /** Whether a postponed announcement of the ring is due. */
    boolean isRingAnnouncementDue(long nowMillis, Supplier<List<MemberView>> members) {
        return epochs.isDue(
                nowMillis,
                epoch -> members.get().stream()
                        .anyMatch(member -> member.state() == MemberState.ALIVE
                                && !epoch.isAfter(
                                        GossipConversions.epoch(member.meta().ring()))));
    }

    /** Returns the state to gossip, and records that it is announced. */
    MemberMetadata announce(@Nullable KnownRing ring) {
        MemberMetadata meta = build(ring);
        lastAnnounced = meta;
        epochs.onAnnounced(GossipConversions.epoch(meta.ring()));
        return meta;
    }

    private MemberMetadata build(@Nullable KnownRing ring) {
        NodeProfile nodeProfile = profile();
        RingVersionId version = ring == null
                ? RingVersionId.NONE
                : GossipConversions.ringVersionId(ring.ring().epoch(), ring.hash());
        boolean mustAbstain = ring != null
                && identity.current().mustAbstainAfter(ring.ring().epoch().packed());
        AnnouncedLocation location = AnnouncedLocation.of(nodeProfile, ring == null ? null : ring.ring());
        return new MemberMetadata(
                name(ring),
                GossipConversions.address(nodeProfile.addresses().peer()),
                GossipConversions.address(nodeProfile.addresses().data()),
                GossipConversions.address(nodeProfile.addresses().admin()),
                location.zoneText(),
                nodeProfile.weight(),
                version,
                AnnouncedFeatures.bitsOf(nodeProfile),
                Condition.flags(publisher.writeBlocks())
                        | conditions
                        | location.flags()
                        | (mustAbstain ? MemberFlag.ABSTAINS_AS_VOTER.mask() : 0));
    }
}
