package io.gramme.node.replication.region;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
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
    public @Nullable RegionLag ownLag(int to) {
        return reports == null ? null : lagOf(reports.view().selfIndex(), to);
    }

    /** Returns a member's lag towards a region, or {@code null} if it has not reported one. */
    public @Nullable RegionLag lagOf(int node, int to) {
        return reports == null ? null : combine(reports, reporting(reports, List.of(node), to), to);
    }

    /**
     * Returns the highest lag among a region's members, or {@code null} if none has reported one. A member that is down
     * is left out once the others report that they have taken over its lag. This node's own view is not enough: after a
     * cut, it sees the members of another region return one by one.
     */
    public @Nullable RegionLag lag(int from, int to) {
        Reports known = reports;
        if (known == null) {
            return null;
        }
        List<Integer> members = indices(known, from);
        List<NodeReport> ofLive = reporting(
                known, members.stream().filter(node -> !known.isGone(node)).toList(), to);
        List<Integer> counted = members.stream()
                .filter(node -> !known.isGone(node)
                        || ofLive.isEmpty()
                        || !ofLive.stream()
                                .allMatch(last -> last.report().down().get(node)))
                .toList();
        return combine(known, reporting(known, counted, to), to);
    }

    /**
     * Returns the wall-clock time from which writes may be missing if a region is lost now. Every earlier write of its
     * members is in another serving region. Empty if that is not known for all of them, so that any write may be
     * missing.
     */
    public OptionalLong missingSinceMillis(int region) {
        Reports known = reports;
        if (known == null) {
            return OptionalLong.empty();
        }
        long since = indices(known, region).stream()
                .filter(node -> !known.ring().isLost(node))
                .mapToLong(node -> safeUntilMillis(known, node))
                .min()
                .orElse(0);
        return since == 0 ? OptionalLong.empty() : OptionalLong.of(since);
    }

    private static long safeUntilMillis(Reports known, int node) {
        NodeReport last = known.byNode().get(node);
        return last == null
                ? 0
                : known.ring().regions().all().stream()
                        .filter(Region::isServing)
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

    private static List<NodeReport> reporting(Reports known, List<Integer> nodes, int to) {
        return nodes.stream()
                .map(known.byNode()::get)
                .filter(last -> last != null && last.report().towards(to) != null)
                .toList();
    }

    private static @Nullable RegionLag combine(Reports known, List<NodeReport> all, int to) {
        long millis = 0;
        long completeUntil = Long.MAX_VALUE;
        long oldest = 0;
        BitSet due = new BitSet();
        for (NodeReport last : all) {
            Lag lag = Invariants.present(last.report().towards(to), "the report has no lag towards the region");
            millis = Math.max(millis, lag.millis() + (known.isOverdue(last) ? known.ageMillis(last) : 0));
            completeUntil = Math.min(completeUntil, last.completeUntilMillis(to));
            oldest = Math.max(oldest, known.ageMillis(last));
            due.or(lag.due());
        }
        return all.isEmpty() ? null : new RegionLag(millis, due.cardinality(), completeUntil, oldest);
    }
}
