package io.gramme.node.replication.repair;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;

/** The dependencies of one shard's anti-entropy. All are confined to the shard's event loop. */
public record ExchangePorts(
        Clock clock,
        Timers timers,
        Transport transport,
        ClusterViews views,
        Background background,
        Randomness randomness,
        AntiEntropyMetrics metrics) {}
