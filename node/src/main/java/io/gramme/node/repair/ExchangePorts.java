package io.gramme.node.repair;

import io.gramme.node.background.Background;
import io.gramme.node.membership.ClusterViews;
import io.gramme.node.metrics.AntiEntropyMetrics;
import io.gramme.node.runtime.Clock;
import io.gramme.node.runtime.Randomness;
import io.gramme.node.runtime.Timers;
import io.gramme.node.transport.Transport;

/** The dependencies of one shard's anti-entropy. All are confined to the shard's event loop. */
public record ExchangePorts(
        Clock clock,
        Timers timers,
        Transport transport,
        ClusterViews views,
        Background background,
        Randomness randomness,
        AntiEntropyMetrics metrics) {}
