package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Describes the members that are down or lost, the moves that they block, and the command that works in that state. */
final class AbsentMembers {
    private static final String START_HINT = "gramme node start on its machine";
    private static final String WAIT_COMMAND = "gramme cluster wait --for balanced";

    private final ClusterView view;
    private final Ring ring;
    private final OwnerLiveness owners;

    AbsentMembers(ClusterView view, Ring ring) {
        this.view = view;
        this.ring = ring;
        this.owners = new OwnerLiveness(view, ring);
    }

    /** Returns the reason for a member's absence, or {@code null} if it is up. */
    @Nullable
    HealthReason reason(Member member) {
        if (owners.isUp(member.index())) {
            return null;
        }
        String name = member.name();
        Liveness liveness = view.peer(member.index()).liveness();
        String code = liveness == Liveness.UNKNOWN ? "unknown" : liveness == Liveness.LEFT ? "stopped" : "dead";
        if (member.state() == MemberState.LOST) {
            return new HealthReason(
                    name, code, name + " was declared lost" + describeBlockedMoves(member), remedyIfLost(member));
        }
        String text = liveness == Liveness.UNKNOWN ? "has not been seen since this node started" : "is " + code;
        String blockedMoves = describeBlockedMoves(member);
        if (!member.isActive()) {
            text += " and is leaving the ring";
        } else if (blockedMoves.isEmpty() && liveness != Liveness.UNKNOWN) {
            text += liveness == Liveness.DEAD ? " or unresponsive (crashed, paused, overloaded or cut off)" : "";
            text += ": its writes are stored as hints until it returns";
        }
        return new HealthReason(name, code, name + ' ' + text + blockedMoves, remedy(member, liveness));
    }

    /** Describes the moves that cannot end without a member; empty if there are none. */
    private String describeBlockedMoves(Member member) {
        int node = member.index();
        long incoming = countPartitions(p -> ring.target(p).contains(node) && !ring.isOwner(p, node));
        if (incoming > 0) {
            return ": " + incoming + " partitions cannot move to it";
        }
        if (isRegionLeaving() && !ring.isLost(node)) {
            return ": the removal of region " + ring.region().name() + " waits for its writes";
        }
        long shrinking = countPartitions(p -> ring.target(p).contains(node)
                && ring.target(p).size() < ring.current(p).size()
                && Arrays.stream(ring.target(p).toArray()).filter(owners::isUp).count()
                        <= ring.target(p).size() / 2);
        if (shrinking > 0 && !ring.isLost(node)) {
            return ": the replica sets of " + shrinking + " partitions cannot shrink without it";
        }
        long stranded = countPartitions(p -> ring.isOwner(p, node)
                && !ring.target(p).isEmpty()
                && Arrays.stream(ring.current(p).toArray()).noneMatch(owners::isUp));
        return stranded == 0 || ring.isLost(node)
                ? ""
                : ": " + stranded + " of its partitions cannot move because all their owners are down";
    }

    private String remedyIfLost(Member member) {
        String name = member.name();
        return isRegionLeaving()
                        || countPartitions(
                                        p -> ring.ownership().targetOrCurrent(p).contains(member.index()))
                                == 0
                ? WAIT_COMMAND
                : "gramme plan replace " + name + " NEW or gramme plan leave " + name + ", then gramme plan commit";
    }

    private String remedy(Member member, Liveness liveness) {
        String name = member.name();
        if (!canCommitPlan() && hasUnreachableRegion()) {
            // That region's nodes may well be running, and its own reason names the remedy if they are not.
            return START_HINT + "; it cannot be replaced or removed until a majority of the voters is reachable";
        }
        if (!canCommitPlan()) {
            return START_HINT + recoverAdvice("; only if these nodes will never return: ", other -> true);
        }
        if (isRegionLeaving()) {
            return START_HINT
                    + recoverAdvice("; only if these nodes will never return: ", other -> ring.isLocal(other.index()));
        }
        if (!member.isActive()) {
            return countPartitions(p -> ring.isOwner(p, member.index())
                                    && (owners.cannotRegainMajority(p)
                                            || owners.lacksIntactOwner(p)
                                            || hasFailingKeys(p)))
                            == 0
                    ? WAIT_COMMAND
                    : START_HINT
                            + recoverAdvice(
                                    "; if the moves do not end and these nodes will never return: ",
                                    other -> !other.isActive());
        }
        if (liveness == Liveness.LEFT) {
            return START_HINT + ", or gramme plan leave " + name + " to remove it permanently";
        }
        String startHint = liveness == Liveness.UNKNOWN
                ? START_HINT + ", unless it is starting"
                : "on its machine, gramme node start if its process has ended, or gramme node restart if it hangs; if gramme cluster status works there, check the network";
        return startHint + "; gramme plan replace " + name + " NEW if it is lost";
    }

    /**
     * Whether a plan can be decided. Voters with restored disks cannot vote. If they alone break the majority, they
     * regain their votes in a new term, provided that more than half of the members are up and they reach a peer.
     */
    private boolean canCommitPlan() {
        List<Member> active = ring.members().active();
        long upCount =
                active.stream().filter(member -> owners.isUp(member.index())).count();
        List<Member> all = ring.members().all();
        boolean isAlone = all.size() > 1
                && all.stream().filter(member -> owners.isUp(member.index())).count() == 1;
        return owners.hasVotingMajority()
                || (!isAlone
                        && !ring.voters().hasMajorityWithout(view.abstainingMembers())
                        && upCount > active.size() / 2);
    }

    /** Whether an owner of the partition may have an unreadable record, whose repair waits for all other owners. */
    private boolean hasFailingKeys(int partition) {
        return Arrays.stream(ring.current(partition).toArray())
                .anyMatch(node -> view.peer(node).conditions().contains(Condition.FAILING_KEYS));
    }

    private boolean isRegionLeaving() {
        return ring.region().state() == RegionState.LEAVING;
    }

    private boolean hasUnreachableRegion() {
        return !RegionHealth.unreachableRegions(view, ring).isEmpty();
    }

    private String recoverAdvice(String condition, Predicate<Member> included) {
        String command = ring.members().all().stream()
                .filter(member -> !owners.isUp(member.index()) && !ring.isLost(member.index()))
                .filter(included)
                .map(Member::name)
                .collect(Collectors.joining(",", "gramme cluster recover --lost ", ""));
        return new RefusingMembers(view, ring).lastResort(condition + command);
    }

    private long countPartitions(IntPredicate filter) {
        return IntStream.range(0, ring.shape().partitions().count())
                .filter(filter)
                .count();
    }
}
