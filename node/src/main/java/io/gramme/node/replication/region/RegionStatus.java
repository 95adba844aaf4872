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

    private final @Nullable Reports reports;
    private final int writeQuorum;

    RegionStatus(@Nullable Reports reports, int writeQuorum) {
        this.reports = reports;
        this.writeQuorum = writeQuorum;
    }

    /** Returns this node's lag towards a region, or {@code null} for its own, a leaving or an unknown region. */
    public @Nullable RegionLag localLag(int to) {
        return reports == null ? null : combine(reports, List.of(reports.view().selfIndex()), to, new BitSet());
    }

    /**
     * Returns the highest lag among a region's members, or {@code null} if none has reported one. A member that is down
     * is left out once the others report that they have taken over its lag, unless a write quorum of some partition's
     * owners is down. This node's own view is not enough: after a cut, it sees the members of another region return one
     * by one.
     */
    public @Nullable RegionLag lag(int from, int to) {
        Reports known = reports;
        Region region = known == null ? null : known.ring().regions().byId(from);
        if (known == null || region == null) {
            return null;
        }
        List<Integer> members = indices(known, from);
        List<NodeReport> ofLive = reporting(
                known, members.stream().filter(node -> !known.isGone(node)).toList(), to);
        Set<Integer> takenOver = members.stream()
                .filter(node -> known.isGone(node) && isTakenOver(node, ofLive))
                .collect(Collectors.toSet());
        if (!takenOver.isEmpty() && includeWriteQuorum(known.ring(), region, takenOver)) {
            takenOver.removeIf(node -> !known.ring().isLost(node));
        }
        return combine(
                known,
                members.stream().filter(node -> !takenOver.contains(node)).toList(),
                to,
                toRefill(to));
    }

    /** Returns the partitions that have lost their owners in a region. They count as due until they have moved. */
    public BitSet toRefill(int regionId) {
        BitSet partitions = new BitSet();
        Region region = reports == null ? null : reports.ring().regions().byId(regionId);
        if (reports != null && region != null) {
            OwnerLoss loss = loss(reports);
            IntStream.range(0, reports.ring().shape().partitions().count())
                    .filter(partition -> loss.needsRefill(region, partition))
                    .forEach(partitions::set);
        }
        return partitions;
    }

    /** Returns the indices of the members of other regions that are down, and that a region's refill waits for. */
    public List<Integer> awaitedByRefill(int regionId) {
        Reports known = reports;
        Region region = known == null ? null : known.ring().regions().byId(regionId);
        return known == null || region == null
                ? List.of()
                : toRefill(regionId).stream()
                        .flatMap(partition -> loss(known).awaited(region, partition))
                        .distinct()
                        .boxed()
                        .toList();
    }

    private OwnerLoss loss(Reports known) {
        return new OwnerLoss(new OwnerLiveness(known.view(), known.ring()), writeQuorum);
    }

    private static boolean isTakenOver(int node, List<NodeReport> ofOthers) {
        return !ofOthers.isEmpty()
                && ofOthers.stream().allMatch(last -> last.report().down().get(node));
    }

    /** Whether these nodes, not counting lost ones, may be the only owners that hold some acknowledged write. */
    private boolean includeWriteQuorum(Ring ring, Region region, Set<Integer> nodes) {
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
        Reports known = reports;
        Region region = known == null ? null : known.ring().regions().byId(regionId);
        if (known == null || region == null) {
            return OptionalLong.empty();
        }
        long since = accountable(known, region).stream()
                .mapToLong(node -> safeUntilMillis(known, node, regionId))
                .min()
                .orElse(0);
        return since == 0 ? OptionalLong.empty() : OptionalLong.of(since);
    }

    /**
     * Returns the members whose reports cover all writes of a region. Only the reports decide which members are down,
     * because this node sees all members of a lost region as down. Those members are left out only if they are fewer
     * than a write quorum: they may merely be cut off, and act as each other's fallbacks. That includes lost members
     * until they have left the ring, because a former owner may yet reinstate the writes that they had not sent.
     */
    private List<Integer> accountable(Reports known, Region region) {
        List<Integer> members = indices(known, region.id());
        BitSet down = reportsOf(known, members).stream()
                .max(Comparator.comparingLong(NodeReport::polledMillis))
                .map(newest -> newest.report().down())
                .orElseGet(BitSet::new);
        List<Integer> up = members.stream().filter(node -> !down.get(node)).toList();
        boolean covered = members.stream().filter(down::get).allMatch(node -> isTakenOver(node, reportsOf(known, up)))
                && replicaSets(known.ring(), region)
                        .allMatch(owners -> members.size() - up.size() < smallestQuorum(owners));
        return covered ? up : members;
    }

    /**
     * If the only serving region is lost, a recovery lets the oldest other region serve, even one that was leaving. A
     * filling region does not count, because the lags towards it omit old writes of partitions that have moved.
     */
    private static List<Region> survivors(Ring ring, int lostRegion) {
        List<Region> others = ring.regions().seenFrom(lostRegion).others();
        List<Region> serving = others.stream().filter(Region::isServing).toList();
        return serving.isEmpty()
                ? others.stream()
                        .limit(1)
                        .filter(region -> region.state() == RegionState.LEAVING)
                        .toList()
                : serving;
    }

    private static long safeUntilMillis(Reports known, int node, int lostRegion) {
        NodeReport last = known.byNode().get(node);
        return last == null
                ? 0
                : survivors(known.ring(), lostRegion).stream()
                        .mapToLong(survivor -> last.completeUntilMillis(survivor.id()))
                        .max()
                        .orElse(0);
    }

    /** Returns the shortest recent round trip from this node to a member of a region; empty if none responds. */
    public OptionalLong roundTripMillis(int region) {
        Reports known = reports;
        return known == null
                ? OptionalLong.empty()
                : indices(known, region).stream()
                        .filter(node -> node != known.view().selfIndex())
                        .map(known.byNode()::get)
                        .filter(last -> last != null && !known.isOverdue(last))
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

    private static List<Integer> indices(Reports known, int region) {
        return known.ring().members().in(region).stream().map(Member::index).toList();
    }

    private static List<NodeReport> reportsOf(Reports known, List<Integer> nodes) {
        return nodes.stream().map(known.byNode()::get).filter(Objects::nonNull).toList();
    }

    private static List<NodeReport> reporting(Reports known, List<Integer> nodes, int to) {
        return reportsOf(known, nodes).stream()
                .filter(last -> last.report().towards(to) != null)
                .toList();
    }

    /** Whether a member has yet to learn that a region was removed, which will make all its partitions due. */
    private static boolean predatesARemoval(Reports known, NodeReport last) {
        return known.ring().epoch().isAfter(last.report().epoch())
                && last.report().lags().stream()
                        .anyMatch(lag -> known.ring().regions().byId(lag.region()) == null);
    }

    /** @param due the partitions that are due whatever the reports state; is modified */
    private static @Nullable RegionLag combine(Reports known, List<Integer> nodes, int to, BitSet due) {
        List<NodeReport> all = reporting(known, nodes, to);
        long millis = 0;
        long completeUntil = Long.MAX_VALUE;
        long oldest = 0;
        boolean partial = all.size() < nodes.size();
        for (NodeReport last : all) {
            Lag lag = Invariants.present(last.report().towards(to), "the report has no lag towards the region");
            millis = Math.max(millis, lag.millis() + (known.isOverdue(last) ? known.ageMillis(last) : 0));
            completeUntil = Math.min(completeUntil, last.completeUntilMillis(to));
            oldest = Math.max(oldest, known.ageMillis(last));
            due.or(lag.due());
            partial |= predatesARemoval(known, last);
        }
        return all.isEmpty() ? null : new RegionLag(millis, due.cardinality(), completeUntil, oldest, partial);
    }
}
