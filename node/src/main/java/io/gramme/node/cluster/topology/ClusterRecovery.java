package io.gramme.node.cluster.topology;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.MemberReports.RingHolder;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Refusal;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.Recovery;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Carries out {@code cluster recover}. If the lost members include a majority of the voters, it bypasses consensus,
 * which is dangerous. Otherwise the voters decide it, but only where a plan is not sufficient: if a partition has lost
 * the majority of its owners, if a leaving region, a restored node or an unreadable record may wait for them, or if strong keys are enabled,
 * whose owners wait for every other owner that is not declared lost.
 *
 * <p>Without lost members, it only ends a conflict of two rings in favour of this node's, or unblocks the owners that
 * report that they are waiting for a recovery. A whole region is dropped here only if the voters have no majority
 * without it; otherwise a plan does that. Confined to the control loop.
 */
final class ClusterRecovery {
    /** How often to wait for an unseen survivor, or for a newer ring, which is fetched once a second. */
    private static final int MAX_WAITS = 20;

    private static final long WAIT_MILLIS = 250;
    private static final int MAX_LISTED_PARTITIONS = 64;

    private final RingProposer proposer;
    private final Timers timers;
    private final Deadline deadline;
    private final BiConsumer<Function<Ring, ChangeResult>, Consumer<PlanResult>> decideByVoters;

    /** @param decideByVoters has the voters decide a change */
    ClusterRecovery(
            RingProposer proposer,
            Timers timers,
            Deadline deadline,
            BiConsumer<Function<Ring, ChangeResult>, Consumer<PlanResult>> decideByVoters) {
        this.proposer = proposer;
        this.timers = timers;
        this.deadline = deadline;
        this.decideByVoters = decideByVoters;
    }

    void run(List<String> names, Consumer<PlanResult> onResult) {
        withNewestRing(
                (ring, member) -> names.contains(member.name()),
                ring -> recoverMembers(ring, names, onResult),
                onResult,
                MAX_WAITS);
    }

    void loseRegion(String name, Consumer<PlanResult> onResult) {
        withNewestRing(
                (ring, member) -> ring.regions()
                        .byName(name)
                        .filter(region -> region.id() == member.region())
                        .isPresent(),
                ring -> loseRegion(ring, name, onResult),
                onResult,
                MAX_WAITS);
    }

    /** Starts from the newest ring of any survivor, because an older one may name owners that have missed writes. */
    private void withNewestRing(
            BiPredicate<Ring, Member> isLost, Consumer<Ring> action, Consumer<PlanResult> onResult, int waitsLeft) {
        Ring ring = proposer.ring();
        if (ring == null) {
            onResult.accept(new PlanResult.Refused("no-ring", "this node has no ring yet"));
            return;
        }
        RingHolder newerHolder = proposer.membership().reports().membersWithRingAfter(ring.epoch()).stream()
                .filter(holder -> ring.members()
                        .byId(holder.node())
                        .filter(member -> isLost.test(ring, member))
                        .isEmpty())
                .findFirst()
                .orElse(null);
        // Just after startup, a survivor that has not been seen yet may well be running.
        boolean anyUnseen = ring.members().active().stream()
                .anyMatch(member -> !isLost.test(ring, member) && proposer.liveness(member) == Liveness.UNKNOWN);
        // Both sides could declare each other lost, and would continue as two clusters.
        PlanResult.Refused running = proposer.refuseIfSignOfLife(ring, member -> isLost.test(ring, member));
        if (running != null) {
            onResult.accept(running);
        } else if ((newerHolder != null || anyUnseen) && waitsLeft > 0) {
            timers.schedule(WAIT_MILLIS, () -> withNewestRing(isLost, action, onResult, waitsLeft - 1));
        } else if (deadline.hasPassed()) {
            onResult.accept(new PlanResult.Late(deadline));
        } else if (newerHolder == null) {
            action.accept(ring);
        } else {
            String holder =
                    ring.members().byId(newerHolder.node()).map(Member::name).orElse("node " + newerHolder.node());
            onResult.accept(new PlanResult.Refused(
                    "conflict",
                    holder + " has ring " + newerHolder.epoch() + ", and this node could not fetch it to replace ring "
                            + ring.epoch() + "; run the command on " + holder));
        }
    }

    private void loseRegion(Ring ring, String name, Consumer<PlanResult> onResult) {
        Region region = ring.regions().byName(name).orElse(null);
        if (!ring.level().allows(FeatureLevel.REGIONS)) {
            onResult.accept(EditResolver.featureLevelTooLow(ring));
            return;
        }
        if (region == null) {
            onResult.accept(EditResolver.unknownRegion(ring, name));
            return;
        }
        PlanResult.Refused refusal = RegionLossCheck.refuseIfRunning(proposer, ring, region);
        ChangeResult change = Recovery.loseRegion(
                ring, region.id(), proposer.abstainingVoters(ring), proposer.unavailableMembers(ring));
        if (refusal != null) {
            onResult.accept(refusal);
        } else if (change instanceof ChangeResult.Changed changed) {
            Set<Integer> lost = ring.members().inRegion(region.id()).stream()
                    .map(Member::index)
                    .collect(Collectors.toSet());
            Consumer<PlanResult> onDecided = withRiskReport(ring, lost, onResult);
            Epoch epoch = changed.next().epoch();
            proposer.membership()
                    .generations()
                    .onPeersDeclaredLost(() -> proposer.ringStore().offer(changed.next()));
            proposer.ringStore().whenAtEpoch(epoch, () -> onDecided.accept(new PlanResult.Decided(epoch)));
        } else {
            onResult.accept(PlanService.refused(((ChangeResult.Refused) change).refusal()));
        }
    }

    private void recoverMembers(Ring ring, List<String> names, Consumer<PlanResult> onResult) {
        Set<Integer> lost = new TreeSet<>();
        for (String name : names) {
            Member member = ring.members().byName(name).orElse(null);
            if (member == null) {
                onResult.accept(new PlanResult.Refused("unknown-node", "no member is named " + name));
                return;
            }
            if (member.id().equals(proposer.membership().self())) {
                onResult.accept(
                        new PlanResult.Refused("invalid-value", name + " is the node that received this request"));
                return;
            }
            lost.add(member.index());
        }
        Consumer<PlanResult> onDecided = withRiskReport(ring, lost, onResult);
        if (!lost.isEmpty() || proposer.ringStore().hasConflictingRings()) {
            declareLost(ring, lost, onDecided);
        } else if (proposer.membersReporting(Condition.STRONG_NEEDS_RECOVERY).isEmpty()) {
            onResult.accept(new PlanResult.Refused(
                    Refusal.Reason.NOTHING_TO_DO.text(),
                    "no node reports that its strong keys wait for a recovery; gramme cluster status shows what they"
                            + " wait for, and --lost names members that will never return"));
        } else {
            decideByVoters.accept(
                    current -> Recovery.markLost(current, lost, proposer.unreliableMembers(current)), onDecided);
        }
    }

    private void declareLost(Ring ring, Set<Integer> lost, Consumer<PlanResult> onResult) {
        // A conflict suspends all votes, and only a higher term ends it.
        Set<Integer> abstaining = proposer.ringStore().hasConflictingRings()
                ? new TreeSet<>(ring.voters().nodes())
                : proposer.abstainingVoters(ring);
        ChangeResult change = Recovery.recover(ring, lost, abstaining, proposer.unavailableMembers(ring));
        if (change instanceof ChangeResult.Changed changed) {
            List<String> alive = memberNames(ring, lost, liveness -> liveness == Liveness.ALIVE);
            if (alive.isEmpty()) {
                proposer.membership()
                        .generations()
                        .onPeersDeclaredLost(() -> proposer.ringStore().offer(changed.next()));
                onResult.accept(new PlanResult.Decided(changed.next().epoch()));
            } else {
                onResult.accept(new PlanResult.Refused(
                        Refusal.Reason.STILL_NEEDED.text(),
                        "these nodes are alive: " + String.join(", ", alive)
                                + "; check the names, or wait until gramme cluster status shows them as dead"));
            }
            return;
        }
        Refusal refusal = ((ChangeResult.Refused) change).refusal();
        List<String> running = memberNames(ring, lost, Liveness::isAliveOrSuspect);
        boolean blocksRemoval =
                lost.stream().anyMatch(node -> ring.seenBy(node).region().state() == RegionState.LEAVING);
        boolean planSuffices = !ring.hasStrongKeys()
                && !Recovery.breaksMajority(ring, lost)
                && !blocksRemoval
                && proposer.membersReporting(Condition.UNTRUSTED).isEmpty()
                && proposer.membersReporting(Condition.FAILING_KEYS).isEmpty();
        if (refusal.reason() != Refusal.Reason.GROUP_HAS_MAJORITY || planSuffices) {
            onResult.accept(PlanService.refused(refusal));
        } else if (running.isEmpty() && !proposer.canDecideWithout(ring, lost)) {
            onResult.accept(new PlanResult.Refused(
                    "nodes-down",
                    "too few voters are up to decide this; start the other nodes that are down, or name them too if they"
                            + " will never return; if a whole region is lost, use --lost-region first"));
        } else if (running.isEmpty()) {
            decideByVoters.accept(
                    current -> Recovery.markLost(current, lost, proposer.unreliableMembers(current)), onResult);
        } else {
            onResult.accept(
                    new PlanResult.Refused(
                            refusal.reason().text(),
                            "the voters have a majority, and these nodes are not down: " + String.join(", ", running)
                                    + "; use plan leave or plan replace, or wait until gramme cluster status shows them as dead"));
        }
    }

    private List<String> memberNames(Ring ring, Set<Integer> nodes, Predicate<Liveness> filter) {
        return ring.members().all().stream()
                .filter(member -> nodes.contains(member.index()) && filter.test(proposer.liveness(member)))
                .map(Member::name)
                .sorted()
                .toList();
    }

    /** Adds the partitions at risk to a successful result, and raises an alarm that names them. */
    private Consumer<PlanResult> withRiskReport(Ring ring, Set<Integer> lost, Consumer<PlanResult> onResult) {
        Set<Integer> unavailable = new TreeSet<>(lost);
        unavailable.addAll(proposer.membersReporting(Condition.RESTORED));
        unavailable.addAll(proposer.membersReporting(Condition.STRONG_REJOINING));
        List<Integer> atRisk = Recovery.strongHistoryAtRisk(ring, unavailable);
        return result -> {
            if (!(result instanceof PlanResult.Decided decided) || atRisk.isEmpty()) {
                onResult.accept(result);
                return;
            }
            String listed = atRisk.stream()
                    .limit(MAX_LISTED_PARTITIONS)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            proposer.ringStore()
                    .events()
                    .reportAlarm("after the recovery, the strong keys and locks of " + atRisk.size()
                            + " partitions may lack acknowledged changes, because a majority of their owners is lost or restored: "
                            + listed + (atRisk.size() > MAX_LISTED_PARTITIONS ? ", ..." : "")
                            + "; gramme locate shows the partition of a key");
            onResult.accept(new PlanResult.Decided(decided.epoch(), atRisk));
        };
    }
}
