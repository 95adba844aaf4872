package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberState;
import io.gramme.gossip.MemberView;
import io.gramme.ring.Addresses;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that may join the ring: gossip knows them, they are not ring members, and their release supports the
 * cluster's feature level. Confined to the control loop.
 */
public final class JoinCandidates {
    private final Membership membership;

    public JoinCandidates(Membership membership) {
        this.membership = membership;
    }

    /** Returns the candidate with this name or id, dead or alive, or {@code null} if there is none. */
    public @Nullable JoiningNode find(String name) {
        return members()
                .map(JoinCandidates::joiningNode)
                .filter(candidate -> candidate.name().equals(name)
                        || candidate.id().toString().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Returns the live candidates. */
    public List<JoiningNode> live() {
        return members()
                .filter(member -> member.state() == MemberState.ALIVE)
                .map(JoinCandidates::joiningNode)
                .toList();
    }

    private Stream<MemberView> members() {
        Ring ring = membership.ring();
        return membership.members().stream()
                .filter(member -> ring == null
                        || (ring.members().byId(Membership.idOf(member)).isEmpty()
                                && SupportedLevels.levelOf(member)
                                        >= ring.level().number()));
    }

    static JoiningNode joiningNode(MemberView member) {
        AnnouncedLocation location = AnnouncedLocation.of(member.meta());
        return new JoiningNode(
                Membership.idOf(member),
                member.meta().name(),
                location.zone(),
                member.meta().weight(),
                new Addresses(
                        member.meta().dataAddress().toString(),
                        member.meta().adminAddress().toString(),
                        member.meta().peerAddress().toString()),
                location.region());
    }
}
