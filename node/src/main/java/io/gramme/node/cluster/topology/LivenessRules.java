package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.RingChanges;
import io.gramme.ring.plan.Plan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses an operator's ring change that depends on nodes that are down. The rules compare a ring with its successor,
 * so they hold for every command and combination of edits. A suspected node counts as down, because a refused change
 * can be repeated but a decided one cannot be undone. Confined to the control loop.
 */
final class LivenessRules {
    private final RingProposer proposer;
    private final Ring before;
    private final Ring after;

    private LivenessRules(RingProposer proposer, Ring before, Ring after) {
        this.proposer = proposer;
        this.before = before;
        this.after = after;
    }

    /** Returns the reason why a plan may not be committed now, or {@code null}. */
    static PlanResult.@Nullable Refused check(RingProposer proposer, Plan plan) {
        if (RegionLossCheck.droppedBy(plan) != null) {
            // Whatever state the survivors are in, keeping a lost region does not improve it.
            return RegionLossCheck.check(proposer, plan);
        }
        Ring ring = Objects.requireNonNullElse(proposer.ring(), plan.base());
        return check(proposer, ring, RingChanges.commit(ring, plan, proposer.unreliableMembers(ring)));
    }

    /** Returns the reason why a change of this ring may not be proposed now, or {@code null}. */
    static PlanResult.@Nullable Refused check(RingProposer proposer, Ring ring, ChangeResult change) {
        if (!(change instanceof ChangeResult.Changed changed)) {
            return null;
        }
        LivenessRules rules = new LivenessRules(proposer, ring, changed.next());
        PlanResult.Refused misconfigured = proposer.refuseIfSignOfLife(ring, rules::removesRefusingMember);
        if (misconfigured != null) {
            return misconfigured;
        }
        return Stream.of(
                        rules.checkRemainingRegions(),
                        rules.checkHomeRegion(),
                        rules.checkJoiningNodes(),
                        rules.checkShrinkingSets(),
                        rules.checkVoters())
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .map(problem -> new PlanResult.Refused(
                        "nodes-down",
                        problem + "; start or reconnect these nodes, or remove them first if they are lost"))
                .orElse(null);
    }

    /** Names the nodes that are down and for which an acceptable plan would wait. */
    static List<String> warnings(RingProposer proposer, Plan plan) {
        List<String> warnings = new ArrayList<>();
        Region region = plan.region();
        List<Member> down = downMembers(
                proposer,
                plan.members().inRegion(region.id()).stream()
                        .filter(member -> !plan.base().isLost(member.index())));
        if (region.state() == RegionState.LEAVING && !down.isEmpty()) {
            warnings.add("the removal will wait for " + describe(proposer, down)
                    + "; only if these nodes will never return, run after the commit: gramme cluster recover --lost "
                    + down.stream().map(Member::name).collect(Collectors.joining(",")));
        }
        List<Member> receivers = down.stream()
                .filter(member -> IntStream.range(0, plan.owners().partitionCount())
                        .anyMatch(p -> plan.owners().replicaSet(p).contains(member.index())
                                && !plan.previousOwners(p).contains(member.index())))
                .toList();
        if (!receivers.isEmpty()) {
            warnings.add("some moves will wait for " + describe(proposer, receivers));
        }
        return warnings;
    }

    /** Such a member could not hand over its data, although a corrected setting would bring it back. */
    private boolean removesRefusingMember(Member member) {
        Member next = after.member(member.index());
        return member.isActive()
                && (next == null || !next.isActive())
                && proposer.refusingMembers(before).contains(member);
    }

    private String checkRemainingRegions() {
        List<Region> remaining = servingRegions(after);
        return remaining.size() >= servingRegions(before).size()
                        || remaining.stream().anyMatch(this::hasQuorums)
                ? ""
                : "no remaining region would have a quorum for every key"
                        + withoutClause(remaining.stream().flatMap(this::members));
    }

    private String checkHomeRegion() {
        Region former = before.regions().home();
        Region home = after.regions().home();
        if (home.id() == former.id()) {
            return "";
        } else if (!hasQuorums(home)) {
            return "the new home region " + home.name() + " would lack a quorum for some keys"
                    + withoutClause(members(home));
        }
        boolean canHandOver = partitions()
                .mapToObj(former::current)
                .allMatch(owners -> countAlive(owners) >= owners.majorityOverlapSize());
        return canHandOver || !before.hasStrongKeys()
                ? ""
                : "region " + former.name() + " could not hand over its strong keys" + withoutClause(members(former));
    }

    private String checkJoiningNodes() {
        List<Member> down = downMembers(
                proposer, after.members().all().stream().filter(member -> before.member(member.index()) == null));
        return down.isEmpty() ? "" : "the plan adds nodes that are down: " + describe(proposer, down);
    }

    /** A move to a new owner waits for that node, but a replica set can shrink without the owners that remain. */
    private String checkShrinkingSets() {
        for (Region region : after.regions().all()) {
            Region old = before.regions().byId(region.id());
            long endangered = partitions()
                    .filter(p -> old != null
                            && !old.target(p).equals(region.target(p))
                            && shrinksBelowQuorum(region.current(p), region.target(p)))
                    .count();
            if (endangered > 0) {
                return "the smaller replica sets of " + endangered + " partitions would lack a quorum"
                        + withoutClause(members(region).filter(Member::isActive));
            }
        }
        return "";
    }

    private boolean shrinksBelowQuorum(ReplicaSet current, ReplicaSet target) {
        return !target.isEmpty()
                && target.size() < current.size()
                && countAlive(target) < countAlive(current)
                && !hasQuorum(target);
    }

    /** If the present voters have no majority either, the proposal itself fails and reports that. */
    private String checkVoters() {
        return hasVoterMajority(after) || !hasVoterMajority(before)
                ? ""
                : "the ring could not be changed again, because the new voters have no majority"
                        + withoutClause(after.members().all().stream()
                                .filter(member -> after.voters().contains(member.index())));
    }

    private boolean hasVoterMajority(Ring ring) {
        return ring.voters().nodes().stream().filter(this::isAlive).count()
                >= ring.voters().majority();
    }

    private boolean hasQuorums(Region region) {
        return partitions().mapToObj(region::current).allMatch(this::hasQuorum);
    }

    private boolean hasQuorum(ReplicaSet owners) {
        return countAlive(owners) > owners.size() / 2;
    }

    private long countAlive(ReplicaSet owners) {
        return Arrays.stream(owners.toArray()).filter(this::isAlive).count();
    }

    private boolean isAlive(int node) {
        Member member = after.member(node);
        return member != null && !after.isLost(node) && proposer.liveness(member) == Liveness.ALIVE;
    }

    private IntStream partitions() {
        return IntStream.range(0, after.shape().partitions().count());
    }

    private Stream<Member> members(Region region) {
        return after.members().inRegion(region.id()).stream();
    }

    private static List<Region> servingRegions(Ring ring) {
        return ring.regions().all().stream().filter(Region::isServing).toList();
    }

    private String withoutClause(Stream<Member> members) {
        return " without " + describe(proposer, downMembers(proposer, members));
    }

    private static List<Member> downMembers(RingProposer proposer, Stream<Member> members) {
        return members.filter(member -> proposer.liveness(member) != Liveness.ALIVE)
                .toList();
    }

    private static String describe(RingProposer proposer, List<Member> members) {
        return members.stream()
                .map(member -> member.name() + " (" + proposer.liveness(member).text() + ")")
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
