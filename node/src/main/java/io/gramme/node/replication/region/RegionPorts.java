package io.gramme.node.replication.region;

import io.gramme.node.base.metrics.RegionMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;

/** The dependencies of one shard's replication to other regions. All are confined to the shard's event loop. */
public record RegionPorts(
        Clock clock,
        Timers timers,
        Transport transport,
        ClusterViews views,
        Randomness randomness,
        RegionMetrics metrics) {
    long nowMillis() {
        return clock.monotonicMillis();
    }
}
