package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.Checked;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.replication.rebalance.Transfers.Progress;
import java.util.List;

/**
 * The rebalancing progress of a shard's partitions.
 *
 * @param settled whether the shard holds no data that other nodes still need
 * @param checked partitions that this node will own and has completely verified
 * @param owned moving partitions that this node currently owns
 */
record ShardReport(boolean settled, List<Checked> checked, List<Owned> owned, TransferActivity activity) {
    static final ShardReport NOTHING =
            new ShardReport(true, List.of(), List.of(), new TransferActivity(0, 0, List.of(), List.of()));

    /**
     * The data movement of a shard.
     *
     * @param arrivedBytes bytes received by transfers since startup
     * @param comparing partitions that this node keeps and is comparing with other owners
     * @param incoming partitions that are being copied to this node
     * @param retired partitions that moved away from this node
     */
    record TransferActivity(long arrivedBytes, int comparing, List<Progress> incoming, List<Progress> retired) {}

    /** Whether the shard is copying or comparing any partition. */
    boolean isTransferring() {
        return !activity.incoming.isEmpty() || activity.comparing > 0;
    }
}
