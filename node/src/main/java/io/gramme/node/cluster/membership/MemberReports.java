package io.gramme.node.cluster.membership;

import io.gramme.gossip.Gossip;
import io.gramme.gossip.MemberFlag;
import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers questions about the state that the members gossip. Confined to the control loop. */
public final class MemberReports {
    private final GossipDriver driver;

    MemberReports(GossipDriver driver) {
        this.driver = driver;
    }

    List<MemberView> members() {
        Gossip machine = driver.machine();
        return machine == null ? List.of() : machine.members();
    }

    Optional<MemberView> member(NodeId node) {
        Gossip machine = driver.machine();
        return machine == null ? Optional.empty() : machine.member(GossipConversions.toGossip(node));
    }

    Set<NodeId> heardWhileAbsent(long nowMillis) {
        Gossip machine = driver.machine();
        return machine == null
                ? Set.of()
                : machine.heardWhileAbsent(nowMillis).stream()
                        .map(GossipConversions::fromGossip)
                        .collect(Collectors.toSet());
    }

    /** A member and the ring epoch that it reports. */
    public record RingHolder(NodeId node, Epoch epoch) {}

    /** Whether a node reports that it runs on a restored disk. */
    public boolean isRestored(NodeId node) {
        return member(node).map(state -> state.meta().has(MemberFlag.RESTORED)).orElse(false);
    }

    /** Whether a node reports that it cannot vote on the next ring because its disk was restored. */
    public boolean isAbstaining(NodeId node) {
        return member(node)
                .map(state -> state.meta().has(MemberFlag.ABSTAINS_AS_VOTER))
                .orElse(false);
    }

    /** Returns the live members that report a newer epoch, by ascending id. */
    public List<RingHolder> membersWithRingAfter(Epoch epoch) {
        return members().stream()
                .filter(member -> member.state() == MemberState.ALIVE
                        && Membership.epochOf(member).isAfter(epoch))
                .map(member -> new RingHolder(Membership.idOf(member), Membership.epochOf(member)))
                .toList();
    }

    /** Returns the names of the live nodes that store keys but are not ring members. */
    public List<String> unjoinedWithKeys() {
        return GossipConversions.namesWithFlag(members(), MemberFlag.SEATLESS_DATA);
    }

    public List<NodeId> membersWithoutDatagrams() {
        return GossipConversions.withoutDatagrams(members());
    }

    /** Returns the addresses that the live members advertise. */
    public Map<NodeId, Addresses> addresses() {
        return GossipConversions.addresses(members());
    }

    /** Returns the newest packed epoch of any member or of this node's ring. */
    long newestEpoch(@Nullable KnownRing local) {
        long localEpoch = local == null ? 0 : local.ring().epoch().packed();
        return members().stream()
                .mapToLong(member -> Membership.epochOf(member).packed())
                .reduce(localEpoch, Math::max);
    }
}
