package io.gramme.ring.change;

import io.gramme.ring.Addresses;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Members;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.VoterGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the rings that follow the permanent loss of members or a restore.
 *
 * <p>After {@code cluster recover --lost}, the ring is installed without a vote, because a majority of the voters is
 * lost. If the lost nodes are in fact alive, both sides may create ring versions. The higher term wins, and its node
 * indices start at the next multiple of 256 to avoid those that the other side assigns.
 *
 * <p>After a whole cluster is restored from older disks, the voters have forgotten their promises and cannot vote in
 * the old term. In that case, the members agree on the new ring.
 *
 * <p>Each of these rings also accepts that the history of strong keys may have been truncated, by advancing {@link
 * FeatureLevel#strongSince}. Owners that wait for a majority then continue with the surviving data.
 */
public final class Recovery {
    private static final int RECOVERY_INDEX_STEP = 256;
    /** Smaller than RECOVERY_INDEX_STEP: restores are more frequent, and few nodes can have joined after the backup. */
    private static final int RESTORE_INDEX_STEP = 64;

    private Recovery() {}

    /** Recovers a ring in which no member has a restored disk. */
    public static ChangeResult recover(Ring ring, Set<Integer> lost, Set<Integer> dead) {
        return recover(ring, lost, Set.of(), dead);
    }

    /**
     * Marks members as lost and chooses new voters among the others. Replica sets do not change; the next plan moves
     * the lost members' partitions.
     *
     * @param lost the members that will not return
     * @param restored the members that are alive but cannot vote because their disks were restored. Recovery is refused
     *     if a majority of the voters is neither lost nor in this set
     * @param dead other nodes that cannot be relied on at the moment
     */
    public static ChangeResult recover(Ring ring, Set<Integer> lost, Set<Integer> restored, Set<Integer> dead) {
        ChangeResult unknownMember = checkMembers(ring, lost);
        if (unknownMember != null) {
            return unknownMember;
        }
        Set<Integer> excluded = new TreeSet<>(lost);
        excluded.addAll(restored);
        Members members = withLost(ring, lost);
        ChangeResult refusal = checkNewTerm(ring, excluded, "use plan leave or plan replace instead");
        refusal = refusal != null ? refusal : checkSurvivors(ring, members);
        return refusal != null
                ? refusal
                : nextTerm(ring, members.withNextIndex(nextIndexStep(ring)), ring.regions(), dead);
    }

    /**
     * Drops a region that held so many voters that the others cannot decide without it. If no serving region remains,
     * the remaining region serves what it has.
     */
    public static ChangeResult loseRegion(Ring ring, int regionId, Set<Integer> dead) {
        return loseRegion(ring, regionId, Set.of(), dead);
    }

    /** @param restored the live voters that cannot vote because their disks were restored */
    public static ChangeResult loseRegion(Ring ring, int regionId, Set<Integer> restored, Set<Integer> dead) {
        if (ring.regions().byId(regionId) == null) {
            return RingChanges.refused(Reason.UNKNOWN_MEMBER, "region " + regionId + " is not part of the cluster");
        }
        if (!ring.regions().isMultiRegion()) {
            return RingChanges.refused(Reason.NO_NODES, "no region would remain");
        }
        Set<Integer> excluded = new TreeSet<>(dead);
        excluded.addAll(restored);
        ring.members().inRegion(regionId).forEach(member -> excluded.add(member.index()));
        ChangeResult refusal = checkNewTerm(ring, excluded, "use plan region remove --lost instead");
        if (refusal != null) {
            return refusal;
        }
        Region home = ring.regions()
                .homeWithout(regionId)
                .orElseGet(() -> ring.seenFromRegion(regionId)
                        .regions()
                        .remoteRegions()
                        .get(0)
                        .withState(RegionState.SERVING, ring.epoch().nextTerm()));
        Regions regions = ring.regions().with(home).withHome(home.id()).without(regionId);
        return nextTerm(ring, ring.members().withoutRegion(regionId).withNextIndex(nextIndexStep(ring)), regions, dead);
    }

    private static @Nullable ChangeResult checkNewTerm(Ring ring, Set<Integer> excluded, String remedy) {
        if (ring.voters().hasMajorityWithout(excluded)) {
            return RingChanges.refused(
                    Reason.GROUP_HAS_MAJORITY,
                    "the voters " + ring.voters().nodes() + " still have a majority of "
                            + ring.voters().majority() + "; " + remedy);
        }
        int next = nextIndexStep(ring);
        if (next >= Member.MAX_INDICES || ring.epoch().term() >= Epoch.MAX_TERM) {
            return RingChanges.refused(
                    Reason.NO_INDEX_LEFT, "node indices would start at " + next + " of " + Member.MAX_INDICES);
        }
        return null;
    }

    private static int nextIndexStep(Ring ring) {
        return (ring.members().nextIndex() / RECOVERY_INDEX_STEP + 1) * RECOVERY_INDEX_STEP;
    }

    private static @Nullable ChangeResult checkSurvivors(Ring ring, Members members) {
        for (Region region : ring.regions().all()) {
            if (members.activeIn(region.id()).isEmpty()) {
                return RingChanges.refused(
                        Reason.NO_NODES,
                        ring.regions().isMultiRegion()
                                ? "no member of region " + region.name() + " would remain; use --lost-region "
                                        + region.name()
                                : "no member would remain");
            }
        }
        return null;
    }

    /**
     * Marks members as lost in an ordinary ring version, for the voters to decide. A plan alone cannot finish if it has
     * to wait for these members, because it must assume that they may return with their data.
     *
     * @param lost the members that will not return; see {@link #breaksMajority}. With strong keys it may be empty
     * @param dead other nodes that cannot be relied on at the moment
     */
    public static ChangeResult markLost(Ring ring, Set<Integer> lost, Set<Integer> dead) {
        ChangeResult unknownMember = checkMembers(ring, lost);
        if (unknownMember != null) {
            return unknownMember;
        }
        Members members = withLost(ring, lost);
        ChangeResult refusal = checkSurvivors(ring, members);
        // Other regions may hold copies under ballots that the home region has forgotten. Later ballots must be higher.
        boolean hasCopies = ring.hasStrongKeys() && ring.regions().isMultiRegion();
        Function<Epoch, Regions> regions =
                epoch -> hasCopies ? HomeChanges.allChangedAt(ring.regions(), epoch) : ring.regions();
        return refusal != null
                ? refusal
                : acceptStrongHistoryLoss(ring, RingChanges.nextRing(ring, members, regions, dead));
    }

    /** Whether one of these members owns a partition that has no majority without them and those lost earlier. */
    public static boolean breaksMajority(Ring ring, Set<Integer> lost) {
        return ring.regions().all().stream()
                .anyMatch(region -> breaksLocalMajority(ring.seenFromRegion(region.id()), lost));
    }

    private static boolean breaksLocalMajority(Ring ring, Set<Integer> lost) {
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            int[] notYetLost = Arrays.stream(ring.current(p).toArray())
                    .filter(node -> !ring.isLost(node))
                    .toArray();
            long surviving = Arrays.stream(notYetLost)
                    .filter(node -> !lost.contains(node))
                    .count();
            if (surviving < notYetLost.length && surviving <= ring.current(p).size() / 2) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the partitions in which an acknowledged change of a strong key may be missing, because a majority of the
     * current replica set consists of these members and of those lost earlier. Only partitions of these members count.
     *
     * @param excluded the members that are lost now, or that may have lost their votes
     */
    public static List<Integer> strongHistoryAtRisk(Ring ring, Set<Integer> excluded) {
        return IntStream.range(
                        0, ring.hasStrongKeys() ? ring.shape().partitions().count() : 0)
                .filter(p -> {
                    int[] owners = ring.regions().home().current(p).toArray();
                    long missing = Arrays.stream(owners)
                            .filter(node -> excluded.contains(node) || ring.isLost(node))
                            .count();
                    return missing > owners.length / 2 && Arrays.stream(owners).anyMatch(excluded::contains);
                })
                .boxed()
                .toList();
    }

    private static @Nullable ChangeResult checkMembers(Ring ring, Set<Integer> nodes) {
        for (int node : new TreeSet<>(nodes)) {
            if (ring.member(node) == null) {
                return RingChanges.refused(Reason.UNKNOWN_MEMBER, "node " + node + " is not a member");
            }
        }
        return null;
    }

    /** Marks members as lost. If only leaving members of a region survive, they become active again. */
    private static Members withLost(Ring ring, Set<Integer> lost) {
        Members members = ring.members()
                .with(ring.members().all().stream()
                        .filter(member -> lost.contains(member.index()))
                        .map(member -> member.withState(MemberState.LOST))
                        .toList());
        List<Member> reactivated = members.all().stream()
                .filter(member -> member.state() == MemberState.LEAVING
                        && members.activeIn(member.region()).isEmpty())
                .map(member -> member.withState(MemberState.SEATED))
                .toList();
        return reactivated.isEmpty() ? members : ProvisionalNames.resolve(members.with(reactivated));
    }

    /**
     * Moves a restored ring to a new term, with voters chosen among the members that have returned.
     *
     * @param currentAddresses the members' current addresses, by node index; other members keep their recorded
     *     addresses
     * @param dead the members that have not returned
     */
    public static ChangeResult afterRestore(Ring ring, Map<Integer, Addresses> currentAddresses, Set<Integer> dead) {
        if (ring.epoch().term() >= Epoch.MAX_TERM) {
            return RingChanges.refused(Reason.NO_INDEX_LEFT, "no term is left after " + ring.epoch());
        }
        List<Member> readdressed = new ArrayList<>();
        for (Member member : ring.members().all()) {
            Addresses addresses = currentAddresses.get(member.index());
            if (addresses != null) {
                readdressed.add(member.withAddresses(addresses));
            }
        }
        int nextIndex = ring.members().nextIndex();
        int next = (nextIndex / RESTORE_INDEX_STEP + 1) * RESTORE_INDEX_STEP;
        Members members = ring.members().with(readdressed).withNextIndex(next < Member.MAX_INDICES ? next : nextIndex);
        return nextTerm(ring, members, ring.regions(), dead);
    }

    private static ChangeResult nextTerm(Ring ring, Members members, Regions regions, Set<Integer> dead) {
        Epoch epoch = ring.epoch().nextTerm();
        VoterGroup group = VoterGroup.choose(members, regions, ring.voters().nodes(), dead);
        Ring next = ring.with(epoch, members, HomeChanges.withPendingChange(ring, regions, epoch), group);
        return acceptStrongHistoryLoss(ring, new ChangeResult.Changed(next));
    }

    private static ChangeResult acceptStrongHistoryLoss(Ring ring, ChangeResult change) {
        return ring.hasStrongKeys() ? RingChanges.withStrongSinceNow(change) : change;
    }
}
