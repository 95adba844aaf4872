package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.metrics.TransportMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.HandshakePolicy;
import java.util.function.Supplier;

/**
 * The dependencies that all shards of a node's transport share. All but the policy are thread-safe.
 *
 * @param policy called on the control loop
 * @param challenges supplies 16 unpredictable bytes per call
 */
public record NodePorts(
        Clock clock,
        ClusterSecret secret,
        HandshakePolicy policy,
        Supplier<byte[]> challenges,
        TransportMetrics metrics,
        TransportConfig config,
        MemoryBudget memory) {}
