package io.gramme.node.api.http.admin;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;

/**
 * The availability of the partitions in this node's region according to the failure detector, and the cluster's
 * problems.
 *
 * @param healthy the number of partitions with a full replica set and all owners up
 * @param degraded the number of partitions that lack an owner but still have a majority
 * @param withoutQuorum the number of partitions without a majority of their owners, here or in all serving regions
 * @param reasons the problems, by member
 */
record ClusterHealth(int healthy, int degraded, int withoutQuorum, List<HealthReason> reasons) {
    /** @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members */
    static ClusterHealth of(ClusterView view, Ring ring, List<String> unjoinedWithKeys, ReplicationLag lag) {
        int healthy = 0;
        int degraded = 0;
        int noQuorum = 0;
        int fullSize = ReplicaSetHealth.fullSize(ring, ring.region());
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            ReplicaSet owners = ring.current(p);
            if (!hasMajority(view, owners) || !isServed(view, ring, p)) {
                noQuorum++;
            } else if (countPresent(view, owners) < Math.max(owners.size(), fullSize)) {
                degraded++;
            } else {
                healthy++;
            }
        }
        return new ClusterHealth(healthy, degraded, noQuorum, HealthReasons.of(view, ring, unjoinedWithKeys, lag));
    }

    /** Whether a majority of a partition's owners is up in some region that serves clients. */
    static boolean isServed(ClusterView view, Ring ring, int partition) {
        return ring.regions().all().stream()
                .anyMatch(region -> region.isServing() && hasMajority(view, region.current(partition)));
    }

    private static boolean hasMajority(ClusterView view, ReplicaSet owners) {
        return countPresent(view, owners) > owners.size() / 2;
    }

    private static long countPresent(ClusterView view, ReplicaSet owners) {
        return Arrays.stream(owners.toArray())
                .filter(node -> isPresent(view, node))
                .count();
    }

    /** A member does not gossip which of its partitions are untrusted, so it counts for none of them. */
    private static boolean isPresent(ClusterView view, int node) {
        return (node == view.selfIndex() || view.peer(node).liveness().isAliveOrSuspect())
                && !view.peer(node).conditions().contains(Condition.UNTRUSTED);
    }

    boolean isHealthy() {
        return degraded == 0 && withoutQuorum == 0 && reasons.isEmpty();
    }
}
