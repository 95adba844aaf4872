package io.gramme.node.cluster.topology;

import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.change.Change;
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
    private final RingProposer rings;
    private final Ring before;
    private final Ring after;

    private LivenessRules(RingProposer rings, Ring before, Ring after) {
        this.rings = rings;
        this.before = before;
        this.after = after;
    }

    /** Returns the reason why a plan may not be committed now, or {@code null}. */
    static PlanResult.@Nullable Refused check(RingProposer rings, Plan plan) {
        if (RegionLoss.droppedBy(plan) != null) {
            // Whatever state the survivors are in, keeping a lost region does not improve it.
            return RegionLoss.check(rings, plan);
        }
        Ring ring = Objects.requireNonNullElse(rings.ring(), plan.base());
        return check(rings, ring, RingChanges.commit(ring, plan, rings.unreliable(ring)));
    }

    /** Returns the reason why a change of this ring may not be proposed now, or {@code null}. */
    static PlanResult.@Nullable Refused check(RingProposer rings, Ring ring, Change change) {
        if (!(change instanceof Change.Changed changed)) {
            return null;
        }
        LivenessRules rules = new LivenessRules(rings, ring, changed.next());
        return Stream.of(
                        rules.remainingRegions(),
                        rules.homeRegion(),
                        rules.joiningNodes(),
                        rules.shrinkingSets(),
                        rules.voters())
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .map(problem -> new PlanResult.Refused(
                        "nodes-down",
                        problem + "; start or reconnect these nodes, or remove them first if they are lost"))
                .orElse(null);
    }

    /** Names the nodes that are down and for which an acceptable plan would wait. */
    static List<String> warnings(RingProposer rings, Plan plan) {
        List<String> warnings = new ArrayList<>();
        Region region = plan.region();
        List<Member> down = down(
                rings,
                plan.members().in(region.id()).stream()
                        .filter(member -> !plan.base().isLost(member.index())));
        if (region.state() == RegionState.LEAVING && !down.isEmpty()) {
            warnings.add("the removal will wait for " + describe(rings, down)
                    + "; only if these nodes will never return, run after the commit: gramme cluster recover --lost "
                    + down.stream().map(Member::name).collect(Collectors.joining(",")));
        }
        List<Member> receivers = down.stream()
                .filter(member -> IntStream.range(0, plan.owners().partitions())
                        .anyMatch(p -> plan.owners().row(p).contains(member.index())
                                && !plan.before(p).contains(member.index())))
                .toList();
        if (!receivers.isEmpty()) {
            warnings.add("some moves will wait for " + describe(rings, receivers));
        }
        return warnings;
    }

    private String remainingRegions() {
        List<Region> remaining = serving(after);
        return remaining.size() >= serving(before).size() || remaining.stream().anyMatch(this::hasQuorums)
                ? ""
                : "no remaining region would have a quorum for every key"
                        + without(remaining.stream().flatMap(this::members));
    }

    private String homeRegion() {
        Region former = before.regions().home();
        Region home = after.regions().home();
        if (home.id() == former.id()) {
            return "";
        } else if (!hasQuorums(home)) {
            return "the new home region " + home.name() + " would lack a quorum for some keys" + without(members(home));
        }
        boolean hasWitnesses =
                partitions().mapToObj(former::current).allMatch(owners -> countAlive(owners) >= owners.witnesses());
        return hasWitnesses || !before.hasStrongKeys()
                ? ""
                : "region " + former.name() + " could not hand over its strong keys" + without(members(former));
    }

    private String joiningNodes() {
        List<Member> down =
                down(rings, after.members().all().stream().filter(member -> before.member(member.index()) == null));
        return down.isEmpty() ? "" : "the plan adds nodes that are down: " + describe(rings, down);
    }

    /** A move to a new owner waits for that node, but a replica set can shrink without the owners that remain. */
    private String shrinkingSets() {
        for (Region region : after.regions().all()) {
            Region old = before.regions().byId(region.id());
            long endangered = partitions()
                    .filter(p -> old != null
                            && !old.target(p).equals(region.target(p))
                            && shrinksBelowQuorum(region.current(p), region.target(p)))
                    .count();
            if (endangered > 0) {
                return "the smaller replica sets of " + endangered + " partitions would lack a quorum"
                        + without(members(region).filter(Member::activeInRing));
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
    private String voters() {
        return hasVoterMajority(after) || !hasVoterMajority(before)
                ? ""
                : "the ring could not be changed again, because the new voters have no majority"
                        + without(after.members().all().stream()
                                .filter(member -> after.group().contains(member.index())));
    }

    private boolean hasVoterMajority(Ring ring) {
        return ring.group().nodes().stream().filter(this::isAlive).count()
                >= ring.group().majority();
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
        return member != null && !after.isLost(node) && rings.liveness(member) == Liveness.ALIVE;
    }

    private IntStream partitions() {
        return IntStream.range(0, after.shape().partitions().count());
    }

    private Stream<Member> members(Region region) {
        return after.members().in(region.id()).stream();
    }

    private static List<Region> serving(Ring ring) {
        return ring.regions().all().stream().filter(Region::isServing).toList();
    }

    private String without(Stream<Member> members) {
        return " without " + describe(rings, down(rings, members));
    }

    private static List<Member> down(RingProposer rings, Stream<Member> members) {
        return members.filter(member -> rings.liveness(member) != Liveness.ALIVE)
                .toList();
    }

    private static String describe(RingProposer rings, List<Member> members) {
        return members.stream()
                .map(member -> member.name() + " (" + rings.liveness(member).text() + ")")
                .sorted()
                .collect(Collectors.joining(", "));
    }
}
