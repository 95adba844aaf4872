package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.admission.AdmissionGate;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.isolation.KeyGuard;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.buckets.BucketViews;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.store.storage.StoredUsage;
import io.gramme.ring.NodeId;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The dependencies of one shard's coordinator. All are confined to the shard's event loop.
 *
 * @param gate limits concurrent requests
 * @param peerClockMillis this node's estimate of its peers' wall clock, negative if unknown; a node whose own clock is
 *     far ahead of it issues no timestamps
 * @param agreedMillisAt estimates the cluster time as one peer sees it
 * @param recentRequests is notified of every request for a key of the shard
 * @param tracer continues traces that other nodes started
 */
public record CoordinatorPorts(
        Clock clock,
        Timers timers,
        Transport transport,
        ClusterViews views,
        BucketViews buckets,
        Randomness randomness,
        AdmissionGate gate,
        MemoryBudget memory,
        CoordinatorMetrics metrics,
        LongSupplier peerClockMillis,
        ToLongFunction<NodeId> agreedMillisAt,
        RecentRequests recentRequests,
        Tracer tracer,
        KeyGuard guard,
        StoredUsage usage) {
    /** Creates ports without tracing, a guard or a limit on memory. */
    public CoordinatorPorts(
            Clock clock,
            Timers timers,
            Transport transport,
            ClusterViews views,
            BucketViews buckets,
            Randomness randomness,
            AdmissionGate gate,
            CoordinatorMetrics metrics,
            LongSupplier peerClockMillis,
            RecentRequests recentRequests) {
        this(
                clock,
                timers,
                transport,
                views,
                buckets,
                randomness,
                gate,
                MemoryBudget.unlimited(clock),
                metrics,
                peerClockMillis,
                peer -> clock.wallMillis(),
                recentRequests,
                Tracer.OFF,
                KeyGuard.NONE,
                new StoredUsage());
    }
}
