package io.gramme.node.cluster.membership;

import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Combines a ring with the failure detector's verdicts to determine which of a partition's current owners can be
 * expected to respond. An owner is <em>given up</em> if it was declared lost, or if it is down and a plan is removing
 * it. Pure.
 */
public record OwnerLiveness(ClusterView view, Ring ring) {
    /** Two of the cycles in which running nodes contact a dead member and exchange their state with a live one. */
    public static final long PEER_DISCOVERY_MILLIS = 70_000;

    /** Whether a member is this node, or is alive or only suspected and was not declared lost. */
    public boolean isUp(int node) {
        return node == view.selfIndex()
                || (!ring.isLost(node) && view.peer(node).liveness().isAliveOrSuspect());
    }

    /** Whether a member was declared lost, or is down and leaving. */
    public boolean isLostOrDownAndLeaving(int node) {
        Member member = ring.member(node);
        return member != null && !member.isActive() && !isUp(node);
    }

    /** Whether more than half of the voters are up and have not lost their votes in a restore. */
    public boolean hasVotingMajority() {
        return ring.voters()
                .hasMajorityWithout(ring.voters().nodes().stream()
                        .filter(node -> !isUp(node) || view.abstainingMembers().contains(node))
                        .toList());
    }

    /** Whether more than half of a partition's owners are up. */
    public boolean hasMajority(int partition) {
        return isMajority(partition, this::isUp);
    }

    /**
     * Like {@link #hasMajority}, without suspected and unreachable owners. An isolated node can take minutes to suspect
     * all of its peers, but detects within seconds that it receives no packets.
     */
    public boolean hasUnsuspectedMajority(int partition) {
        return isMajority(
                partition,
                node -> isUp(node)
                        && view.peer(node).liveness() != Liveness.SUSPECT
                        && !view.unreachableMembers().contains(view.name(node)));
    }

    /** Whether so many owners are given up that the partition will not have a majority until it has moved. */
    public boolean cannotRegainMajority(int partition) {
        return !isMajority(partition, node -> !isLostOrDownAndLeaving(node));
    }

    /** Whether an owner is given up while no majority is up, so that its successor may miss acknowledged writes. */
    public boolean movesWithoutMajority(int partition) {
        // Just after startup, the owners that have not been seen yet may well be running.
        return view.isRestoreRuledOut()
                ? !hasMajority(partition)
                        && Arrays.stream(ring.current(partition).toArray()).anyMatch(this::isLostOrDownAndLeaving)
                : cannotRegainMajority(partition);
    }

    /**
     * Whether this node must consult another owner before it trusts an old copy of a partition. A leaving owner that is
     * down is skipped only if another owner can report the partition's purges, because every owner takes part in each
     * purge. A restored or damaged owner cannot, but an owner in another region can take its place. An owner
     * that is down reports no conditions, so it may be one of those. Nor is a leaving owner skipped if it may hold the
     * only copy of a write that this node has acknowledged and lost.
     */
    public boolean mustConsult(int partition, int owner) {
        if (ring.isLost(owner)) {
            return false;
        }
        // Just after startup, a member that has not been seen yet may well be running.
        boolean mayBeRunning = view.peer(owner).liveness() == Liveness.UNKNOWN && !view.isRestoreRuledOut();
        return mayBeRunning
                || !isLostOrDownAndLeaving(owner)
                || (ring.isOwner(partition, view.selfIndex())
                        && mayLackWrites(
                                partition, other -> other == view.selfIndex() || !isUp(other) || isUntrusted(other)))
                || Arrays.stream(ring.current(partition).toArray())
                        .allMatch(other -> other == view.selfIndex()
                                || isLostOrDownAndLeaving(other)
                                || ((!isUp(other) || isUntrusted(other))
                                        && !ring.regions().isMultiRegion()));
    }

    /** Whether only owners that are given up may have an intact copy of a partition, or of some of its writes. */
    public boolean lacksIntactOwner(int partition) {
        IntPredicate isUnusable = node -> isLostOrDownAndLeaving(node) || isUntrusted(node);
        return Arrays.stream(ring.current(partition).toArray()).allMatch(isUnusable)
                || mayLackWrites(partition, isUnusable);
    }

    /** Whether these owners alone may have acknowledged a write, which no other region could supply. */
    private boolean mayLackWrites(int partition, IntPredicate isUnusable) {
        return !ring.regions().isMultiRegion() && isMajority(partition, isUnusable);
    }

    /** Whether a partition is moving away from an owner that is down, and no other peer has an intact copy of it. */
    public boolean movesWithoutIntactOwner(int partition, int owner) {
        ReplicaSet target = ring.target(partition);
        return !isUp(owner)
                && !target.isEmpty()
                && !target.contains(owner)
                && Arrays.stream(ring.current(partition).toArray())
                        .allMatch(other -> other == view.selfIndex() || !isUp(other) || isUntrusted(other));
    }

    /** Whether some members have not been seen, and all that are up are restored or damaged. */
    public boolean mayMissRunningCluster() {
        List<Integer> others = ring.members().active().stream()
                .map(Member::index)
                .filter(node -> node != view.selfIndex())
                .toList();
        return others.stream().anyMatch(node -> view.peer(node).liveness() == Liveness.UNKNOWN)
                && others.stream().filter(this::isUp).allMatch(this::isUntrusted);
    }

    private boolean isUntrusted(int node) {
        Set<Condition> conditions = view.peer(node).conditions();
        return conditions.contains(Condition.UNTRUSTED) || conditions.contains(Condition.RESTORED);
    }

    private boolean isMajority(int partition, IntPredicate predicate) {
        int[] owners = ring.current(partition).toArray();
        return Arrays.stream(owners).filter(predicate).count() > owners.length / 2;
    }
}
