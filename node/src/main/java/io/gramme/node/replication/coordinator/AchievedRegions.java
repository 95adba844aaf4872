package io.gramme.node.replication.coordinator;

import io.gramme.ring.Ring;
import java.util.List;

/**
 * The regions in which a successful request had reached its quorum when the result was returned.
 *
 * @param reached their names, the coordinator's region first
 * @param total the number of regions in the cluster
 */
public record AchievedRegions(List<String> reached, int total) {
    public AchievedRegions {
        reached = List.copyOf(reached);
        if (reached.isEmpty() || reached.size() > total) {
            throw new IllegalArgumentException("reached " + reached + " of " + total + " regions");
        }
    }

    /** Returns the result of a request that involved only the region from which the ring is seen. */
    public static AchievedRegions onlyLocal(Ring ring) {
        return new AchievedRegions(List.of(ring.region().name()), ring.regions().size());
    }

    /** The name of the coordinator's region. */
    public String local() {
        return reached.get(0);
    }
}
