package io.gramme.node.replication.region;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The members' last reports at one time. Immutable.
 *
 * @param byNode includes this node's own
 * @param unresponsive the members that gossip has never seen and that do not respond, so they died before this node
 *     started
 * @param nowMillis the monotonic time
 */
record LagReports(
        ClusterView view, Ring ring, Map<Integer, NodeReport> byNode, Set<Integer> unresponsive, long nowMillis) {
    /** The number of members that a node polls each second. */
    static final int POLLS_PER_SECOND = 16;

    LagReports {
        byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
        unresponsive = Collections.unmodifiableSet(new TreeSet<>(unresponsive));
    }

    boolean isGone(int node) {
        return node != view.selfIndex()
                && (ring.isLost(node) || view.peer(node).liveness().isDeadOrLeft() || unresponsive.contains(node));
    }

    /** Whether all live owners have reported after a time that a partition is not due to a region. */
    boolean hasBeenPushed(int partition, int region, long afterMillis) {
        List<@Nullable NodeReport> ownerReports = Arrays.stream(
                        ring.current(partition).toArray())
                .filter(owner -> !isGone(owner))
                .<@Nullable NodeReport>mapToObj(byNode::get)
                .toList();
        return !ownerReports.isEmpty()
                && ownerReports.stream()
                        .allMatch(report -> report != null
                                && report.report().epoch().packed() >= ring.changedAt(partition)
                                && report.hasPushed(partition, region, afterMillis));
    }

    long ageMillis(NodeReport report) {
        return Math.max(0, nowMillis - report.polledMillis());
    }

    /** Whether several newer reports should have arrived by now. */
    boolean isOverdue(NodeReport report) {
        long pollCycleMillis = (ring.members().all().size() / POLLS_PER_SECOND + 1) * 1_000L;
        return report.isSaved() || ageMillis(report) > 3 * pollCycleMillis + 1_000;
    }
}
