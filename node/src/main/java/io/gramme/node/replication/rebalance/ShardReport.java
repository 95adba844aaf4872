package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
import io.gramme.node.replication.rebalance.TransferStatus.Progress;
import java.util.List;

/**
 * The rebalancing progress of a shard's partitions.
 *
 * @param settled whether the shard holds no data that other nodes still need
 * @param verified partitions that this node will own and has completely verified
 * @param sourceStates moving partitions that this node currently owns
 */
record ShardReport(
        boolean settled, List<VerifiedCopy> verified, List<SourceState> sourceStates, TransferActivity activity) {
    static final ShardReport EMPTY =
            new ShardReport(true, List.of(), List.of(), new TransferActivity(0, 0, List.of(), List.of()));

    /**
     * The data movement of a shard.
     *
     * @param receivedBytes bytes received by transfers since startup
     * @param comparing partitions that this node keeps and is comparing with other owners
     * @param incoming partitions that are being copied to this node
     * @param retired partitions that moved away from this node
     */
    record TransferActivity(long receivedBytes, int comparing, List<Progress> incoming, List<Progress> retired) {}

    /** Whether the shard is copying or comparing any partition. */
    boolean isTransferring() {
        return !activity.incoming.isEmpty() || activity.comparing > 0;
    }
}
