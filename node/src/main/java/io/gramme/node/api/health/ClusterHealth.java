package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.List;

/**
 * The {@link Availability} of the partitions in this node's region, and the cluster's problems. A region that is
 * filling or leaving also depends on the regions to which it sends its clients.
 *
 * @param healthy the number of partitions that serve default requests and have all their copies
 * @param degraded the number of partitions that serve default requests but lack a copy
 * @param withoutQuorum the number of partitions whose default reads or writes fail
 * @param reasons the problems, by member
 */
public record ClusterHealth(
        int healthy, int degraded, int withoutQuorum, List<HealthReason> reasons, List<HealthWarning> warnings) {
    static ClusterHealth of(ClusterView view, Ring ring, HealthInputs inputs) {
        Availability local = new Availability(view, ring, inputs.quorums());
        List<Availability> serving = ring.regions().all().stream()
                .filter(Region::isServing)
                .map(region -> new Availability(view, ring.seenFromRegion(region.id()), inputs.quorums()))
                .toList();
        boolean removed = view.otherClusterEvidence().isRemoved(ring, view.self());
        int healthy = 0;
        int degraded = 0;
        int noQuorum = 0;
        boolean allServed = true;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            int partition = p;
            boolean servedSomewhere = serving.stream().anyMatch(region -> region.isServed(partition));
            allServed &= servedSomewhere;
            if (removed || !servedSomewhere || !local.isServed(p)) {
                noQuorum++;
            } else if (local.hasAllCopies(p)) {
                healthy++;
            } else {
                degraded++;
            }
        }
        return new ClusterHealth(
                healthy,
                degraded,
                noQuorum,
                HealthReasons.of(view, ring, inputs, local, allServed),
                HealthWarning.of(view, ring, inputs));
    }

    public boolean isHealthy() {
        return degraded == 0 && withoutQuorum == 0 && reasons.isEmpty();
    }

    /** The state's name in the API. Must never change. */
    public String state() {
        return withoutQuorum > 0 ? "unavailable" : isHealthy() ? "healthy" : "degraded";
    }
}
