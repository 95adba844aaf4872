package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.membership.OwnerLoss;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.RegionState;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about the replication between regions, from its own state and the other members' last reports.
 * Regions are identified by their ids. Immutable.
 */
public final class RegionStatus {
    /** The status in a cluster of one region, and before the first report. */
    public static final RegionStatus NONE = new RegionStatus(null, 1);

    private final @Nullable LagReports reports;
    private final int writeQuorum;

    RegionStatus(@Nullable LagReports reports, int writeQuorum) {
        this.reports = reports;
        this.writeQuorum = writeQuorum;
    }

    /** Returns this node's lag towards a region, or {@code null} for its own, a leaving or an unknown region. */
    public @Nullable RegionLag localLag(int toRegion) {
        return reports == null ? null : combine(reports, List.of(reports.view().selfIndex()), toRegion, new BitSet());
    }

    /**
     * Returns the highest lag among a region's members, or {@code null} if none has reported one. A member that is down
     * is left out once the others report that they have taken over its lag, unless a write quorum of some partition's
     * owners is down. This node's own view is not enough: after a cut, it sees the members of another region return one
     * by one.
     */
    public @Nullable RegionLag lag(int fromRegion, int toRegion) {
        LagReports lagReports = reports;
        Region region = lagReports == null ? null : lagReports.ring().regions().byId(fromRegion);
        if (lagReports == null || region == null) {
            return null;
        }
        List<Integer> members = memberIndices(lagReports, fromRegion);
        List<NodeReport> liveReports = reportsTowards(
                lagReports,
                members.stream().filter(node -> !lagReports.isGone(node)).toList(),
                toRegion);
        Set<Integer> takenOver = members.stream()
                .filter(node -> lagReports.isGone(node) && isTakenOver(node, liveReports))
                .collect(Collectors.toSet());
        if (!takenOver.isEmpty() && containsWriteQuorum(lagReports.ring(), region, takenOver)) {
            takenOver.removeIf(node -> !lagReports.ring().isLost(node));
        }
        return combine(
                lagReports,
                members.stream().filter(node -> !takenOver.contains(node)).toList(),
                toRegion,
                partitionsToRefill(toRegion));
    }

    /** Returns the partitions that have lost their owners in a region. They count as due until they have moved. */
    public BitSet partitionsToRefill(int regionId) {
        BitSet partitions = new BitSet();
        Region region = reports == null ? null : reports.ring().regions().byId(regionId);
        if (reports != null && region != null) {
            OwnerLoss loss = ownerLoss(reports);
            IntStream.range(0, reports.ring().shape().partitions().count())
                    .filter(partition -> loss.needsRefill(region, partition))
                    .forEach(partitions::set);
        }
        return partitions;
    }

    /** Returns the indices of the members of other regions that are down, and that a region's refill waits for. */
    public List<Integer> awaitedByRefill(int regionId) {
        LagReports lagReports = reports;
        Region region = lagReports == null ? null : lagReports.ring().regions().byId(regionId);
        return lagReports == null || region == null
                ? List.of()
                : partitionsToRefill(regionId).stream()
                        .flatMap(partition -> ownerLoss(lagReports).awaitedOwners(region, partition))
                        .distinct()
                        .boxed()
                        .toList();
    }

    private OwnerLoss ownerLoss(LagReports lagReports) {
        return new OwnerLoss(new OwnerLiveness(lagReports.view(), lagReports.ring()), writeQuorum);
    }

    private static boolean isTakenOver(int node, List<NodeReport> otherReports) {
        return !otherReports.isEmpty()
                && otherReports.stream()
                        .allMatch(report -> report.report().downMembers().get(node));
    }

    /** Whether these nodes, not counting lost ones, may be the only owners that hold some acknowledged write. */
    private boolean containsWriteQuorum(Ring ring, Region region, Set<Integer> nodes) {
        return replicaSets(ring, region)
                .anyMatch(owners -> Arrays.stream(owners.toArray())
                                .filter(owner -> nodes.contains(owner) && !ring.isLost(owner))
                                .count()
                        >= smallestQuorum(owners));
    }

    private static Stream<ReplicaSet> replicaSets(Ring ring, Region region) {
        return IntStream.range(0, ring.shape().partitions().count()).mapToObj(region::current);
    }

    private int smallestQuorum(ReplicaSet owners) {
        return Math.min(writeQuorum, owners.size() / 2 + 1);
    }

    /**
     * Returns the wall-clock time from which writes may be missing if a region is lost now. Every earlier write of its
     * members is in another serving region. Empty if that is not known for all of them, so that any write may be
     * missing.
     */
    public OptionalLong missingSinceMillis(int regionId) {
        LagReports lagReports = reports;
        Region region = lagReports == null ? null : lagReports.ring().regions().byId(regionId);
        if (lagReports == null || region == null) {
            return OptionalLong.empty();
        }
        long sinceMillis = coveringMembers(lagReports, region).stream()
                .mapToLong(node -> safeUntilMillis(lagReports, node, regionId))
                .min()
                .orElse(0);
        return sinceMillis == 0 ? OptionalLong.empty() : OptionalLong.of(sinceMillis);
    }

    /**
     * Returns the members whose reports cover all writes of a region. Only the reports decide which members are down,
     * because this node sees all members of a lost region as down. Those members are left out only if they are fewer
     * than a write quorum: they may merely be cut off, and act as each other's fallbacks. That includes lost members
     * until they have left the ring, because a former owner may yet reinstate the writes that they had not sent.
     */
    private List<Integer> coveringMembers(LagReports lagReports, Region region) {
        List<Integer> members = memberIndices(lagReports, region.id());
        BitSet down = reportsOf(lagReports, members).stream()
                .max(Comparator.comparingLong(NodeReport::polledMillis))
                .map(newest -> newest.report().downMembers())
                .orElseGet(BitSet::new);
        List<Integer> up = members.stream().filter(node -> !down.get(node)).toList();
        boolean covered =
                members.stream().filter(down::get).allMatch(node -> isTakenOver(node, reportsOf(lagReports, up)))
                        && replicaSets(lagReports.ring(), region)
                                .allMatch(owners -> members.size() - up.size() < smallestQuorum(owners));
        return covered ? up : members;
    }

    /**
     * If the only serving region is lost, a recovery lets the oldest other region serve, even one that was leaving. A
     * filling region does not count, because the lags towards it omit old writes of partitions that have moved.
     */
    private static List<Region> survivors(Ring ring, int lostRegion) {
        List<Region> others = ring.regions().seenFrom(lostRegion).remoteRegions();
        List<Region> serving = others.stream().filter(Region::isServing).toList();
        return serving.isEmpty()
                ? others.stream()
                        .limit(1)
                        .filter(region -> region.state() == RegionState.LEAVING)
                        .toList()
                : serving;
    }

    private static long safeUntilMillis(LagReports lagReports, int node, int lostRegion) {
        NodeReport report = lagReports.byNode().get(node);
        return report == null
                ? 0
                : survivors(lagReports.ring(), lostRegion).stream()
                        .mapToLong(survivor -> report.completeUntilMillis(survivor.id()))
                        .max()
                        .orElse(0);
    }

    /** Returns the shortest recent round trip from this node to a member of a region; empty if none responds. */
    public OptionalLong roundTripMillis(int region) {
        LagReports lagReports = reports;
        return lagReports == null
                ? OptionalLong.empty()
                : memberIndices(lagReports, region).stream()
                        .filter(node -> node != lagReports.view().selfIndex())
                        .map(lagReports.byNode()::get)
                        .filter(report -> report != null && !lagReports.isOverdue(report))
                        .mapToLong(NodeReport::roundTripMillis)
                        .min();
    }

    /** Returns the progress of a region that is filling or leaving; otherwise {@code null}. */
    public @Nullable RegionProgress progress(int regionId) {
        Region region = reports == null ? null : reports.ring().regions().byId(regionId);
        return reports == null || region == null || region.isServing()
                ? null
                : new TransitionRules(reports, region, writeQuorum).progress();
    }

    private static List<Integer> memberIndices(LagReports lagReports, int region) {
        return lagReports.ring().members().inRegion(region).stream()
                .map(Member::index)
                .toList();
    }

    private static List<NodeReport> reportsOf(LagReports lagReports, List<Integer> nodes) {
        return nodes.stream()
                .map(lagReports.byNode()::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private static List<NodeReport> reportsTowards(LagReports lagReports, List<Integer> nodes, int toRegion) {
        return reportsOf(lagReports, nodes).stream()
                .filter(report -> report.report().towards(toRegion) != null)
                .toList();
    }

    /** Whether a member has yet to learn that a region was removed, which will make all its partitions due. */
    private static boolean predatesRemoval(LagReports lagReports, NodeReport report) {
        return lagReports.ring().epoch().isAfter(report.report().epoch())
                && report.report().lags().stream()
                        .anyMatch(lag -> lagReports.ring().regions().byId(lag.region()) == null);
    }

    /** @param due the partitions that are due whatever the reports state; is modified */
    private static @Nullable RegionLag combine(LagReports lagReports, List<Integer> nodes, int toRegion, BitSet due) {
        List<NodeReport> relevant = reportsTowards(lagReports, nodes, toRegion);
        long millis = 0;
        long completeUntilMillis = Long.MAX_VALUE;
        long maxAgeMillis = 0;
        boolean partial = relevant.size() < nodes.size();
        for (NodeReport report : relevant) {
            Lag lag = Invariants.checkNotNull(
                    report.report().towards(toRegion), "the report has no lag towards the region");
            millis = Math.max(millis, lag.millis() + (lagReports.isOverdue(report) ? lagReports.ageMillis(report) : 0));
            completeUntilMillis = Math.min(completeUntilMillis, report.completeUntilMillis(toRegion));
            maxAgeMillis = Math.max(maxAgeMillis, lagReports.ageMillis(report));
            due.or(lag.due());
            partial |= predatesRemoval(lagReports, report);
        }
        return relevant.isEmpty()
                ? null
                : new RegionLag(millis, due.cardinality(), completeUntilMillis, maxAgeMillis, partial);
    }
}
