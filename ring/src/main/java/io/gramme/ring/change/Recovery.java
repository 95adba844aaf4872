package io.gramme.ring.change;

import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Ring;
import io.gramme.ring.VoterGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds rings that start a new term.
 *
 * <p>After {@code cluster recover --lost}, the ring is installed without a vote, because a majority of the voters is
 * lost. If the lost nodes are in fact alive, both sides may create ring versions. The higher term wins, and its node
 * indices start at the next multiple of 256 to avoid those that the other side assigns.
 *
 * <p>After a whole cluster is restored from older disks, the voters have forgotten their promises and cannot vote in
 * the old term. In that case, the members agree on the new ring.
 */
public final class Recovery {
    private static final int INDEX_STEP = 256;
    /** Smaller than INDEX_STEP: restores are more frequent, and few nodes can have joined after the backup. */
    private static final int RETURN_STEP = 64;

    private Recovery() {}

    /** Recovers a ring in which no member has a restored disk. */
    public static Change recover(Ring ring, Set<Integer> lost, Set<Integer> dead) {
        return recover(ring, lost, Set.of(), dead);
    }

    /**
     * Marks members as lost and chooses new voters among the others. Replica sets do not change; the next plan moves
     * the lost members' partitions.
     *
     * @param lost the members that will not return
     * @param silent the members that are alive but cannot vote because their disks were restored. Recovery is refused
     *     if a majority of the voters is neither lost nor in this set
     * @param dead other nodes that cannot be relied on at the moment
     */
    public static Change recover(Ring ring, Set<Integer> lost, Set<Integer> silent, Set<Integer> dead) {
        List<Member> changed = new ArrayList<>();
        for (int node : new TreeSet<>(lost)) {
            Member member = ring.member(node);
            if (member == null) {
                return RingChanges.refused(Reason.UNKNOWN_MEMBER, "node " + node + " is not a member");
            }
            changed.add(member.withState(MemberState.LOST));
        }
        Set<Integer> without = new TreeSet<>(lost);
        without.addAll(silent);
        if (ring.group().outlives(without)) {
            return RingChanges.refused(
                    Reason.GROUP_HAS_MAJORITY,
                    "the voters " + ring.group().nodes() + " still have a majority of "
                            + ring.group().majority() + "; use plan leave or plan replace instead");
        }
        int next = (ring.members().nextIndex() / INDEX_STEP + 1) * INDEX_STEP;
        if (next >= Member.MAX_INDICES || ring.epoch().term() >= Epoch.MAX_TERM) {
            return RingChanges.refused(
                    Reason.NO_INDEX_LEFT, "node indices would start at " + next + " of " + Member.MAX_INDICES);
        }
        Members members = ring.members().with(changed).withNextIndex(next);
        if (members.activeInRing().isEmpty()) {
            return RingChanges.refused(Reason.NO_NODES, "no active member would remain");
        }
        VoterGroup group = VoterGroup.choose(members, ring.group().nodes(), dead);
        return new Change.Changed(
                new Ring(ring.shape(), ring.epoch().nextTerm(), members, ring.ownership(), group, ring.level()));
    }

    /**
     * Moves a restored ring to a new term, with voters chosen among the members that have returned.
     *
     * @param now the members' current addresses, by node index; other members keep their recorded addresses
     * @param dead the members that have not returned
     */
    public static Change returned(Ring ring, Map<Integer, Addresses> now, Set<Integer> dead) {
        if (ring.epoch().term() >= Epoch.MAX_TERM) {
            return RingChanges.refused(Reason.NO_INDEX_LEFT, "no term is left after " + ring.epoch());
        }
        List<Member> moved = new ArrayList<>();
        for (Member member : ring.members().all()) {
            Addresses at = now.get(member.index());
            if (at != null) {
                moved.add(member.withAddresses(at));
            }
        }
        int nextIndex = ring.members().nextIndex();
        int next = (nextIndex / RETURN_STEP + 1) * RETURN_STEP;
        Members members = ring.members().with(moved).withNextIndex(next < Member.MAX_INDICES ? next : nextIndex);
        VoterGroup group = VoterGroup.choose(members, ring.group().nodes(), dead);
        return new Change.Changed(
                new Ring(ring.shape(), ring.epoch().nextTerm(), members, ring.ownership(), group, ring.level()));
    }
}
