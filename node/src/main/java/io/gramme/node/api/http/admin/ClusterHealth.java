package io.gramme.node.api.http.admin;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.ring.Member;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The availability of the partitions in this node's region according to the failure detector, and the cluster's
 * problems.
 *
 * @param healthy the number of partitions with a full replica set, all of whose owners can serve reads and writes
 * @param degraded the number of partitions that lack such an owner but still have a majority
 * @param withoutQuorum the number of partitions without that majority, here or in all serving regions; all partitions
 *     if no node accepts clients
 * @param reasons the problems, by member
 */
record ClusterHealth(int healthy, int degraded, int withoutQuorum, List<HealthReason> reasons) {
    /** @param unjoinedWithKeys the names of live nodes that hold keys but are not ring members */
    static ClusterHealth of(ClusterView view, Ring ring, List<String> unjoinedWithKeys, ReplicationLag lag) {
        int healthy = 0;
        int degraded = 0;
        int noQuorum = 0;
        int fullSize = ReplicaSetHealth.fullSize(ring, ring.region());
        boolean acceptsClients =
                !isDrained(view, ring) && !view.otherClusterEvidence().isRemoved(ring, view.self());
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            ReplicaSet owners = ring.current(p);
            long usable = count(owners, node -> isPresent(view, node) && !has(view, node, Condition.DISK_FULL));
            if (!acceptsClients || usable <= owners.size() / 2 || !isServed(view, ring, p)) {
                noQuorum++;
            } else if (usable < Math.max(owners.size(), fullSize)) {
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
        return count(owners, node -> isPresent(view, node)) > owners.size() / 2;
    }

    private static long count(ReplicaSet owners, IntPredicate filter) {
        return Arrays.stream(owners.toArray()).filter(filter).count();
    }

    /** Whether all members of this region that are up are drained. A drained member still counts as a replica. */
    static boolean isDrained(ClusterView view, Ring ring) {
        List<Member> up = ring.localMembers().stream()
                .filter(member -> isUp(view, member.index()))
                .toList();
        return !up.isEmpty() && up.stream().allMatch(member -> has(view, member.index(), Condition.DRAINING));
    }

    /** A member does not gossip which of its partitions are untrusted, so it counts for none of them. */
    private static boolean isPresent(ClusterView view, int node) {
        return isUp(view, node) && !has(view, node, Condition.UNTRUSTED) && !has(view, node, Condition.SHARD_STUCK);
    }

    private static boolean isUp(ClusterView view, int node) {
        return node == view.selfIndex() || view.peer(node).liveness().isAliveOrSuspect();
    }

    private static boolean has(ClusterView view, int node, Condition condition) {
        return view.peer(node).conditions().contains(condition);
    }

    boolean isHealthy() {
        return degraded == 0 && withoutQuorum == 0 && reasons.isEmpty();
    }
}
