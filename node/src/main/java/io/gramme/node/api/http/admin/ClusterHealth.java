package io.gramme.node.api.http.admin;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.List;

/**
 * The availability of the partitions in this node's region according to the failure detector, and the cluster's problems.
 *
 * @param whole the number of partitions with all owners up
 * @param degraded the number of partitions that lack an owner but still have a majority
 * @param withoutQuorum the number of partitions without a majority of their owners
 * @param reasons the problems, by member
 */
record ClusterHealth(int whole, int degraded, int withoutQuorum, List<HealthReason> reasons) {
    /** @param seatless the names of live nodes that hold keys but are not ring members */
    static ClusterHealth of(ClusterView view, Ring ring, List<String> seatless, ReplicationLag lag) {
        int whole = 0;
        int degraded = 0;
        int without = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            ReplicaSet row = ring.current(p);
            int present = 0;
            for (int slot = 0; slot < row.size(); slot++) {
                present += isPresent(view, row.owner(slot)) ? 1 : 0;
            }
            if (present == row.size()) {
                whole++;
            } else if (present > row.size() / 2) {
                degraded++;
            } else {
                without++;
            }
        }
        return new ClusterHealth(whole, degraded, without, HealthReasons.of(view, ring, seatless, lag));
    }

    private static boolean isPresent(ClusterView view, int node) {
        Liveness liveness = view.peer(node).liveness();
        return node == view.selfIndex() || liveness == Liveness.ALIVE || liveness == Liveness.SUSPECT;
    }

    boolean isHealthy() {
        return degraded == 0 && withoutQuorum == 0 && reasons.isEmpty();
    }
}
