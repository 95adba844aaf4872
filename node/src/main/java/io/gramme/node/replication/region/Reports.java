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
 * @param silent the members that gossip has never seen and that do not respond, so they died before this node started
 * @param nowMillis the monotonic time
 */
record Reports(ClusterView view, Ring ring, Map<Integer, NodeReport> byNode, Set<Integer> silent, long nowMillis) {
    /** The number of members that a node polls each second. */
    static final int POLLS_PER_SECOND = 16;

    Reports {
        byNode = Collections.unmodifiableMap(new TreeMap<>(byNode));
        silent = Collections.unmodifiableSet(new TreeSet<>(silent));
    }

    boolean isGone(int node) {
        return node != view.selfIndex()
                && (ring.isLost(node) || view.peer(node).liveness().isGone() || silent.contains(node));
    }

    /** Whether all live owners have reported after a time that a partition is not due to a region. */
    boolean hasBeenPushed(int partition, int region, long afterMillis) {
        List<@Nullable NodeReport> ofOwners = Arrays.stream(
                        ring.current(partition).toArray())
                .filter(owner -> !isGone(owner))
                .<@Nullable NodeReport>mapToObj(byNode::get)
                .toList();
        return !ofOwners.isEmpty()
                && ofOwners.stream()
                        .allMatch(last -> last != null
                                && last.report().epoch().packed() >= ring.changedAt(partition)
                                && last.hasPushed(partition, region, afterMillis));
    }

    long ageMillis(NodeReport report) {
        return Math.max(0, nowMillis - report.polledMillis());
    }

    /** Whether several newer reports should have arrived by now. */
    boolean isOverdue(NodeReport report) {
        long sweepMillis = (ring.members().all().size() / POLLS_PER_SECOND + 1) * 1_000L;
        return report.isSaved() || ageMillis(report) > 3 * sweepMillis + 1_000;
    }
}
