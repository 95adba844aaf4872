package io.gramme.ring.change;

import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.Ownership;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.VoterGroup;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.Planner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Builds the first ring of a cluster. */
public final class InitialRing {
    private InitialRing() {}

    /**
     * Builds epoch 1.1 with exactly the given initial members. They are numbered in id order, so that each proposes the
     * same ring regardless of the order in which it discovered the others.
     */
    public static Change found(RingShape shape, List<JoiningNode> initialMembers) {
        return found(shape, initialMembers, FeatureLevel.FIRST);
    }

    /** @param level the feature level that all initial members support */
    public static Change found(RingShape shape, List<JoiningNode> initialMembers, FeatureLevel level) {
        if (initialMembers.isEmpty()) {
            return RingChanges.refused(Reason.NO_NODES, "a ring needs at least one initial member");
        }
        if (initialMembers.size() > Member.MAX_INDICES) {
            return RingChanges.refused(
                    Reason.NO_INDEX_LEFT, initialMembers.size() + " initial members, at most " + Member.MAX_INDICES);
        }
        long names = initialMembers.stream().map(JoiningNode::name).distinct().count();
        long ids = initialMembers.stream().map(JoiningNode::id).distinct().count();
        if (names < initialMembers.size() || ids < initialMembers.size()) {
            return RingChanges.refused(
                    Reason.ALREADY_KNOWN,
                    initialMembers.size() + " initial members have " + ids + " ids and " + names
                            + " names; both must be distinct");
        }
        List<Member> activeInRing = new ArrayList<>();
        for (JoiningNode initialMember : initialMembers.stream()
                .sorted(Comparator.comparing(JoiningNode::id))
                .toList()) {
            activeInRing.add(initialMember.seat(activeInRing.size()));
        }
        Members members = new Members(activeInRing, List.of(), activeInRing.size());
        Ownership ownership = Ownership.founding(Planner.found(shape, members), Epoch.FIRST);
        VoterGroup group = VoterGroup.choose(members, List.of(), Set.of());
        return new Change.Changed(new Ring(shape, Epoch.FIRST, members, ownership, group, level));
    }
}
