package io.gramme.node.cluster.membership;

import io.gramme.gossip.MemberView;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;

/** Reports the feature level that each node last announced as supported. Confined to the control loop. */
public final class SupportedLevels {
    private final Membership membership;

    public SupportedLevels(Membership membership) {
        this.membership = membership;
    }

    /**
     * One node's supported feature level.
     *
     * @param supported the highest feature level that its release supports, or 0 if the node has not been seen
     */
    public record NodeLevel(String name, Liveness liveness, int supported) {
        /** Explains to an operator why this node holds back an upgrade. */
        public String text() {
            return supported == 0
                    ? name + " has not been seen since this node started"
                    : name + " (" + liveness.text() + ") runs a release that supports only feature level " + supported;
        }
    }

    /** Returns all ring members that are not lost, dead or alive, and all live nodes that have not joined. */
    public List<NodeLevel> all(Ring ring) {
        List<NodeLevel> levels = new ArrayList<>();
        for (Member member : ring.members().all()) {
            if (member.state() != MemberState.LOST) {
                int supported = membership
                        .member(member.id())
                        .map(SupportedLevels::levelOf)
                        .orElse(0);
                levels.add(new NodeLevel(member.name(), membership.liveness(member.id()), supported));
            }
        }
        for (MemberView node : membership.members()) {
            Liveness liveness = Liveness.of(node.state());
            if (liveness.isAliveOrSuspect()
                    && ring.members().byId(Membership.idOf(node)).isEmpty()) {
                levels.add(new NodeLevel(node.meta().name(), liveness, levelOf(node)));
            }
        }
        return levels;
    }

    static int levelOf(MemberView node) {
        return AnnouncedFeatures.of(node.meta()).level();
    }
}
