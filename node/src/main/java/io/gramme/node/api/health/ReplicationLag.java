package io.gramme.node.api.health;

import io.gramme.node.replication.region.RegionStatus;
import java.time.Duration;

/**
 * The lag between the regions, and the limit by which health judges it.
 *
 * @param limit the setting {@code regions.maxLag}
 */
public record ReplicationLag(RegionStatus status, Duration limit) {
    /** The value in a cluster of one region. */
    public static final ReplicationLag NONE = new ReplicationLag(RegionStatus.NONE, Duration.ZERO);
}
