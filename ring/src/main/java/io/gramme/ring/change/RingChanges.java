package io.gramme.ring.change;

import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.OwnerTable;
import io.gramme.ring.Ownership;
import io.gramme.ring.Ownership.ReplicaSets;
import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.VoterGroup;
import io.gramme.ring.plan.HomeRules;
import io.gramme.ring.plan.Plan;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The ring changes within one term. Each method takes {@code dead}, the nodes that cannot be relied on: dead, or
 * restored and not yet named by a later ring version. The next ring avoids them as voters.
 */
public final class RingChanges {
    private RingChanges() {}

    /**
     * Sets a plan's target replica sets, replacing any pending targets. A plan for an older ring is rebased if only
     * switches, retirements and address changes have happened in between ({@link Plan#isValidFor}).
     */
    public static ChangeResult commit(Ring ring, Plan plan, Set<Integer> dead) {
        if (!plan.isValidFor(ring)) {
            return refused(
                    Reason.SUPERSEDED,
                    "the plan was made for ring " + plan.base().epoch() + ", but the ring is now " + ring.epoch()
                            + " and has changed by more than switches; stage the plan again");
        }
        Refusal refusal = HomeRules.check(ring, plan.regions());
        if (refusal != null) {
            return new ChangeResult.Refused(refusal);
        }
        List<Member> changed = plan.changedMembers().stream()
                .filter(member -> plan.base().members().at(member.index()) == null
                        || ring.members().at(member.index()) != null)
                .map(member -> withAddressOf(ring, member))
                .toList();
        Members members = ring.members().with(changed);
        for (Region region : ring.regions().all()) {
            members = plan.regions().byId(region.id()) == null ? members.withoutRegion(region.id()) : members;
        }
        ChangeResult next = nextRing(
                ring, members, epoch -> withTargets(RegionChanges.planned(ring, plan, epoch), plan, epoch), dead);
        boolean homeIsLost = plan.regions().byId(ring.regions().home().id()) == null;
        return homeIsLost && ring.hasStrongKeys() ? withStrongSinceNow(next) : next;
    }

    private static Regions withTargets(Regions regions, Plan plan, Epoch epoch) {
        Region region = regions.local();
        Map<Integer, ReplicaSets> replicaSets = new TreeMap<>();
        for (int p = 0; p < plan.owners().partitionCount(); p++) {
            ReplicaSet planned = plan.owners().replicaSet(p);
            boolean alreadyPlaced = region.current(p).sameOwners(planned);
            replicaSets.put(p, new ReplicaSets(region.current(p), alreadyPlaced ? ReplicaSet.EMPTY : planned));
        }
        return regions.with(region.withOwnership(region.ownership().with(replicaSets, epoch)));
    }

    private static Member withAddressOf(Ring ring, Member member) {
        Member current = ring.members().at(member.index());
        return current == null ? member : member.withAddresses(current.addresses());
    }

    /**
     * Drops all target replica sets, in all regions. Leaving members that still own partitions become active again.
     * Joining members that own no partitions yet become leaving and may be retired. After a cancelled change of N, N is
     * the size of the region's largest replica set.
     */
    public static ChangeResult cancel(Ring ring, Set<Integer> dead) {
        if (ring.regions().all().stream().allMatch(region -> region.ownership().movingCount() == 0)) {
            return refused(Reason.NOTHING_TO_DO, "ring " + ring.epoch() + " has no moves in progress");
        }
        Members members = MembersAfterCancel.of(ring);
        for (Region region : ring.regions().all()) {
            if (region.ownership().movingCount() > 0
                    && members.activeIn(region.id()).isEmpty()) {
                return refused(
                        Reason.NO_NODES,
                        "cancelling would leave no active member"
                                + (ring.regions().isMultiRegion() ? " in region " + region.name() : "")
                                + ", because all current owners are lost; let the moves finish, or commit another plan");
            }
        }
        return nextRing(
                ring,
                members,
                epoch -> ring.regions().map(region -> withMovesCancelled(ring, region, members, epoch)),
                dead);
    }

    private static Region withMovesCancelled(Ring ring, Region region, Members members, Epoch epoch) {
        Map<Integer, ReplicaSets> replicaSets = new TreeMap<>();
        int largest = 0;
        int largestTarget = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            replicaSets.put(p, new ReplicaSets(region.current(p), ReplicaSet.EMPTY));
            largest = Math.max(largest, region.current(p).size());
            largestTarget = Math.max(largestTarget, region.target(p).size());
        }
        // Replica sets are also smaller than N if the region has too few nodes. That is no reason to lower N.
        boolean wasRaised = largestTarget > largest
                && largest < members.activeIn(region.id()).size();
        boolean wasLowered = largestTarget > 0 && largest > region.replicas();
        boolean changesN = ring.level().allows(FeatureLevel.REGIONS) && (wasRaised || wasLowered);
        return (changesN ? region.withReplicas(largest) : region)
                .withOwnership(region.ownership().with(replicaSets, epoch));
    }

    /** Makes these partitions' target replica sets current. Refuses the whole change if any has no target. */
    public static ChangeResult switchPartitions(Ring ring, Collection<Integer> partitions, Set<Integer> dead) {
        if (partitions.isEmpty()) {
            return refused(Reason.NOTHING_TO_DO, "no partition to switch");
        }
        Map<Integer, ReplicaSets> replicaSets = new TreeMap<>();
        for (int p : partitions) {
            if (p < 0
                    || p >= ring.shape().partitions().count()
                    || ring.target(p).isEmpty()) {
                return refused(
                        Reason.NO_TARGET, "partition " + p + " has no target replica set in ring " + ring.epoch());
            }
            replicaSets.put(p, new ReplicaSets(ring.target(p), ReplicaSet.EMPTY));
        }
        return nextRing(ring, ring.members(), replicaSets, dead);
    }

    /** Removes members that are not active and are in no current or target replica set. */
    public static ChangeResult retire(Ring ring, Set<Integer> nodes, Set<Integer> dead) {
        if (nodes.isEmpty()) {
            return refused(Reason.NOTHING_TO_DO, "no member to retire");
        }
        int[] owned = loadsInAllRegions(ring, Ownership::current);
        int[] targeted = loadsInAllRegions(ring, Ownership::targets);
        for (int node : new TreeSet<>(nodes)) {
            Member member = ring.member(node);
            if (member == null) {
                return refused(Reason.UNKNOWN_MEMBER, "node " + node + " is not a member");
            }
            if (member.isActive() || owned[node] + targeted[node] > 0) {
                return refused(
                        Reason.STILL_NEEDED,
                        member.name() + " is " + member.state() + ", owns " + owned[node]
                                + " partitions and is a target owner of " + targeted[node] + " more");
            }
        }
        return nextRing(ring, ring.members().withDeparted(nodes), Map.of(), dead);
    }

    private static int[] loadsInAllRegions(Ring ring, Function<Ownership, OwnerTable> table) {
        int[] sum = new int[Member.MAX_INDICES];
        for (Region region : ring.regions().all()) {
            int[] loads = table.apply(region.ownership()).loads(sum.length);
            Arrays.setAll(sum, node -> sum[node] + loads[node]);
        }
        return sum;
    }

    /** The members of the local region that {@link #retire} would accept. */
    public static Set<Integer> retirable(Ring ring) {
        int[] owned = ring.ownership().current().loads(Member.MAX_INDICES);
        int[] targeted = ring.ownership().targets().loads(Member.MAX_INDICES);
        Set<Integer> idle = new TreeSet<>();
        for (Member member : ring.localMembers()) {
            if (!member.isActive() && owned[member.index()] + targeted[member.index()] == 0) {
                idle.add(member.index());
            }
        }
        return idle;
    }

    /** Records a member's new addresses. */
    public static ChangeResult updateAddresses(Ring ring, int node, Addresses addresses, Set<Integer> dead) {
        Member member = ring.member(node);
        if (member == null) {
            return refused(Reason.UNKNOWN_MEMBER, "node " + node + " is not a member");
        }
        if (member.addresses().equals(addresses)) {
            return refused(Reason.NOTHING_TO_DO, member.name() + " already has these addresses");
        }
        return nextRing(ring, ring.members().with(List.of(member.withAddresses(addresses))), Map.of(), dead);
    }

    /** Changes only the voters; see {@link VoterGroup#improve}. */
    public static ChangeResult improveVoters(Ring ring, Set<Integer> dead, Set<Integer> steady) {
        VoterGroup voters =
                ring.voters().improve(ring.localMembers(), dead, steady).orElse(null);
        if (voters == null) {
            return refused(Reason.NOTHING_TO_DO, "no exchange improves the voters of ring " + ring.epoch());
        }
        ChangeResult change = advanceEpoch(ring);
        if (!(change instanceof ChangeResult.Changed changed)) {
            return change;
        }
        Ring next = changed.next();
        return new ChangeResult.Changed(next.with(next.epoch(), next.members(), next.regions(), voters));
    }

    /** Changes only the epoch, which lets restored members vote again. */
    public static ChangeResult advanceEpoch(Ring ring) {
        return nextRing(ring, ring.members(), Map.of(), Set.of());
    }

    /** Raises the feature level. The caller must check that all members support it. */
    public static ChangeResult raiseFeatureLevel(Ring ring, FeatureLevel level, Set<Integer> dead) {
        if (level.number() <= ring.level().number()) {
            return refused(Reason.NOTHING_TO_DO, "the cluster is at feature level " + ring.level() + " already");
        }
        ChangeResult next = nextRing(ring, ring.members(), Map.of(), dead);
        return next instanceof ChangeResult.Changed changed
                ? new ChangeResult.Changed(
                        changed.next().with(level.withStrongSince(ring.level().strongSince())))
                : next;
    }

    /** Enables strong keys permanently. The ring must be at {@link FeatureLevel#STRONG_KEYS} or above. */
    public static ChangeResult enableStrongKeys(Ring ring, Set<Integer> dead) {
        return ring.hasStrongKeys()
                ? refused(Reason.NOTHING_TO_DO, "strong keys are enabled already")
                : withStrongSinceNow(nextRing(ring, ring.members(), Map.of(), dead));
    }

    /** Sets {@link FeatureLevel#strongSince} of a changed ring to that ring's own number. */
    static ChangeResult withStrongSinceNow(ChangeResult change) {
        if (!(change instanceof ChangeResult.Changed changed)) {
            return change;
        }
        Ring next = changed.next();
        return new ChangeResult.Changed(
                next.with(next.level().withStrongSince(next.epoch().number())));
    }

    static ChangeResult nextRing(Ring ring, Members members, Map<Integer, ReplicaSets> replicaSets, Set<Integer> dead) {
        return nextRing(
                ring,
                members,
                epoch -> ring.regions()
                        .with(ring.region().withOwnership(ring.ownership().with(replicaSets, epoch))),
                dead);
    }

    /**
     * Builds the next ring version. It is seen from the same region, unless that is dropped.
     *
     * @param regionsAt returns the regions, given the new epoch
     */
    static ChangeResult nextRing(Ring ring, Members members, Function<Epoch, Regions> regionsAt, Set<Integer> dead) {
        if (ring.epoch().number() >= Epoch.MAX_NUMBER) {
            return refused(Reason.EPOCHS_EXHAUSTED, "no epoch after " + ring.epoch());
        }
        Epoch epoch = ring.epoch().next();
        Regions regions = HomeChanges.withPendingChange(ring, regionsAt.apply(epoch), epoch);
        if (regions.byId(ring.region().id()) != null) {
            regions = regions.seenFrom(ring.region().id());
        }
        VoterGroup group = VoterGroup.choose(members, regions, ring.voters().nodes(), dead);
        return new ChangeResult.Changed(ring.with(epoch, members, regions, group));
    }

    static ChangeResult refused(Reason reason, String text) {
        return new ChangeResult.Refused(new Refusal(reason, text));
    }
}
