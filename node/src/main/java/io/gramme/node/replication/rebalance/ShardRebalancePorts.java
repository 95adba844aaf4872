package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.Transport;
import java.util.function.BooleanSupplier;

/**
 * The dependencies of rebalancing in one shard.
 *
 * @param bootCounter this process's boot counter
 * @param hasHints whether the shard stores any hints
 * @param retentionMillis how long retired data is retained after the owners have it
 */
public record ShardRebalancePorts(
        Clock clock,
        SerialExecutor loop,
        Timers timers,
        Transport transport,
        ClusterViews views,
        Pacing pacing,
        long bootCounter,
        BooleanSupplier hasHints,
        long retentionMillis) {}
