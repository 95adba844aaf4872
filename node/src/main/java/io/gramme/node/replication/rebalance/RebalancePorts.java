package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.transport.Transport;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;

/**
 * The node-level dependencies of rebalancing.
 *
 * @param loops the shards' event loops
 * @param freeBytes passes the free space below the watermark on in the control loop; negative if unknown
 * @param diskShare returns the bytes on disk for each logical byte of this node's log
 */
public record RebalancePorts(
        Clock clock,
        SerialExecutor control,
        Timers timers,
        Transport transport,
        Membership membership,
        ClusterViewPublisher publisher,
        List<SerialExecutor> loops,
        Consumer<LongConsumer> freeBytes,
        DoubleSupplier diskShare) {}
