package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.RefusingMembers;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Describes what keeps strong keys from having a majority, and their owners from rejoining or moving. A member gossips
 * only that it does not vote in some of its partitions, so it counts as not voting in any, and the numbers of
 * partitions are upper bounds while it rejoins. With several regions, all of this concerns the owners in the home
 * region.
 */
final class StrongHealth {
    private final ClusterView view;
    private final Ring ring;
    private final OwnerLiveness liveness;
    private final RegionHealth regions;

    StrongHealth(ClusterView view, Ring ring) {
        this.view = view;
        this.regions = new RegionHealth(view, ring, ReplicationLag.NONE);
        this.ring = ring.hasStrongKeys() ? ring.seenFromHome() : ring;
        this.liveness = new OwnerLiveness(view, this.ring);
    }

    /** Returns the problems; none unless strong keys are enabled. */
    List<HealthReason> reasons() {
        List<HealthReason> reasons = new ArrayList<>();
        if (!ring.hasStrongKeys()) {
            return reasons;
        }
        if (ring.regions().isMultiRegion()
                && ring.localMembers().stream().noneMatch(member -> liveness.isUp(member.index()))) {
            return ring.regions().homeChange().isPending()
                    ? List.of(homeUnreachableReason(), handoverReason())
                    : List.of(homeUnreachableReason());
        }
        if (ring.regions().homeChange().isPending()) {
            return List.of(handoverReason());
        }
        int[] withoutMajority = partitions(p -> !hasMajorityWithout(p, Set.of()));
        if (withoutMajority.length > 0) {
            reasons.add(missingVotesReason(
                    "strong-no-majority", "the strong keys of %s partitions have no majority", withoutMajority));
        }
        for (Member member : ring.localMembers()) {
            if (reports(member.index(), Condition.STRONG_REJOINING)) {
                reasons.add(rejoinReason(member));
            }
        }
        int[] blocked = partitions(this::isMoveBlocked);
        if (blocked.length > 0) {
            reasons.add(missingVotesReason(
                    "strong-move-blocked",
                    "%s partitions cannot move until enough owners vote on their strong keys",
                    blocked));
        }
        return reasons;
    }

    private HealthReason homeUnreachableReason() {
        String home = ring.region().name();
        return new HealthReason(
                view.selfName(),
                "strong-no-majority",
                view.selfName() + " cannot serve strong keys and locks, because it cannot reach the home region "
                        + home,
                reconnectOrDropRemedy(ring.region()));
    }

    private String reconnectOrDropRemedy(Region region) {
        return "repair the link to " + region.name()
                + new RefusingMembers(view, ring)
                        .lastResort("; only if that region will never return: " + regions.dropCommand(region));
    }

    /** The new owners need each other, and the former ones unless their region is lost. */
    private HealthReason handoverReason() {
        int from = ring.regions().homeChange().formerHomeId();
        List<Member> down = members(node -> isAwaited(node)
                && (ring.isLocal(node) || ring.seenBy(node).region().id() == from));
        boolean needsRecovery =
                !members(node -> reports(node, Condition.STRONG_NEEDS_RECOVERY)).isEmpty();
        String remedy = down.stream()
                .filter(regions::isInUnreachableRegion)
                .findFirst()
                .map(member -> reconnectOrDropRemedy(ring.seenBy(member.index()).region()))
                .orElseGet(() -> down.isEmpty() ? "wait, and stop no node" : startOrDeclareLostRemedy(down));
        return new HealthReason(
                view.selfName(),
                "strong-handover",
                view.selfName() + " reports that the new home region "
                        + ring.region().name()
                        + " is taking over the strong keys and locks, and does not serve all of them yet",
                needsRecovery
                        ? "gramme cluster recover, which accepts that they may lack acknowledged changes"
                        : remedy);
    }

    private boolean reports(int node, Condition condition) {
        return view.peer(node).conditions().contains(condition);
    }

    private boolean canVote(int node) {
        return liveness.isUp(node) && !reports(node, Condition.RESTORED) && !reports(node, Condition.STRONG_REJOINING);
    }

    /** Whether the strong keys of a partition, if it has any, keep their majorities without some members. */
    boolean hasMajorityWithout(int partition, Set<Integer> failed) {
        IntPredicate votes = node -> canVote(node) && !failed.contains(node);
        return !ring.hasStrongKeys()
                || (hasMajority(ring.current(partition), votes) && hasMajority(ring.target(partition), votes));
    }

    private static boolean hasMajority(ReplicaSet set, IntPredicate votes) {
        return set.isEmpty() || Arrays.stream(set.toArray()).filter(votes).count() > set.size() / 2;
    }

    /**
     * A new owner compares with voting owners that intersect every majority, or with all that are not declared lost.
     */
    private boolean isMoveBlocked(int partition) {
        if (ring.target(partition).isEmpty()) {
            return false;
        }
        int[] current = ring.current(partition).toArray();
        return Arrays.stream(current).filter(this::canVote).count()
                        < ring.current(partition).majorityOverlapSize()
                && Arrays.stream(current).anyMatch(node -> !canVote(node) && !ring.isLost(node));
    }

    /** Describes partitions that lack voting owners, and names those owners. */
    private HealthReason missingVotesReason(String code, String format, int[] partitions) {
        IntPredicate isNonVotingOwner =
                node -> !canVote(node) && Arrays.stream(partitions).anyMatch(p -> ring.isOwnerOrTarget(p, node));
        List<Member> missing = members(isNonVotingOwner);
        boolean exact = missing.stream().noneMatch(member -> liveness.isUp(member.index()));
        String missingText = missing.stream().map(this::describeState).collect(Collectors.joining(", "));
        String text = view.selfName() + " reports that "
                + String.format(Locale.ROOT, format, (exact ? "" : "up to ") + partitions.length) + ": " + missingText;
        return new HealthReason(view.selfName(), code, text, remedy(missing));
    }

    private String describeState(Member member) {
        int node = member.index();
        return member.name()
                + (ring.isLost(node) ? " was declared lost" : liveness.isUp(node) ? " does not vote" : " is down");
    }

    private String remedy(List<Member> missing) {
        List<Member> down =
                missing.stream().filter(member -> isAwaited(member.index())).toList();
        if (!down.isEmpty()) {
            return startOrDeclareLostRemedy(down);
        }
        if (missing.stream().anyMatch(member -> reports(member.index(), Condition.STRONG_NEEDS_RECOVERY))) {
            return "gramme cluster recover, which accepts that they may lack acknowledged changes";
        }
        return missing.stream().anyMatch(member -> ring.isLost(member.index()))
                ? "gramme plan replace or gramme plan leave for each lost member, then gramme plan commit and gramme cluster wait --for balanced"
                : "wait for the rejoin, and stop no other node";
    }

    private HealthReason rejoinReason(Member member) {
        int node = member.index();
        String text =
                member.name() + " may have lost votes on strong keys, and does not vote in some partitions until ";
        if (reports(node, Condition.STRONG_NEEDS_RECOVERY)) {
            return new HealthReason(
                    member.name(),
                    Condition.STRONG_NEEDS_RECOVERY.text(),
                    text + "an operator recovers them: too few of their other owners vote",
                    "gramme cluster recover, which accepts that their strong keys may lack acknowledged changes");
        }
        List<Member> down = members(other -> isAwaited(other)
                && partitions(p -> ring.isOwner(p, node) && ring.isOwnerOrTarget(p, other)).length > 0);
        return new HealthReason(
                member.name(),
                Condition.STRONG_REJOINING.text(),
                text + "it has compared them with "
                        + (down.isEmpty() ? "their other owners" : "owners that are down: " + names(down, ", ")),
                down.isEmpty() ? "wait, and stop no other node" : startOrDeclareLostRemedy(down));
    }

    private boolean isAwaited(int node) {
        return !liveness.isUp(node) && !ring.isLost(node);
    }

    private String startOrDeclareLostRemedy(List<Member> down) {
        return "start " + names(down, ", ")
                + new RefusingMembers(view, ring)
                        .lastResort("; only for nodes that will never return: gramme cluster recover --lost "
                                + names(down, ","));
    }

    private static String names(List<Member> members, String separator) {
        return members.stream().map(Member::name).collect(Collectors.joining(separator));
    }

    private List<Member> members(IntPredicate nodes) {
        return ring.members().all().stream()
                .filter(member -> nodes.test(member.index()))
                .toList();
    }

    private int[] partitions(IntPredicate filter) {
        return IntStream.range(0, ring.shape().partitions().count())
                .filter(filter)
                .toArray();
    }
}
