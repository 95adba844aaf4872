package io.gramme.node.transport.wire;

import io.gramme.node.metrics.TransportMetrics;
import io.gramme.node.runtime.Clock;
import io.gramme.node.transport.ClusterSecret;
import io.gramme.node.transport.HandshakePolicy;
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
        TransportConfig config) {}
