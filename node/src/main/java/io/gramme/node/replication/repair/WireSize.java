package io.gramme.node.replication.repair;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;

/** Approximate size of a message on the wire, for the budget and for statistics. */
public final class WireSize {
    /** The fixed overhead: numbers, partition, epoch and framing. */
    private static final long OVERHEAD_BYTES = 40;

    private WireSize() {}

    public static long of(Object message) {
        if (message instanceof LeavesRequest leavesRequest) {
            return OVERHEAD_BYTES + leavesRequest.leaves().length;
        } else if (message instanceof TreeNodes nodes) {
            return OVERHEAD_BYTES + nodes.nodes().length;
        } else if (message instanceof LeafKeysRequest keysRequest) {
            return OVERHEAD_BYTES + keysRequest.leaves().length;
        } else if (message instanceof KeyList list) {
            return OVERHEAD_BYTES + 2L * Long.BYTES * list.size();
        } else if (message instanceof RecordsRequest recordsRequest) {
            return OVERHEAD_BYTES + (long) Long.BYTES * recordsRequest.keyHashes().length;
        } else if (message instanceof RecordList list) {
            long bytes = OVERHEAD_BYTES;
            for (KeyedRecord record : list.records()) {
                bytes += record.record().length
                        + record.key().nameField().length
                        + record.key().bucketField().length
                        + 4;
            }
            return bytes;
        } else if (message instanceof ReplicaWrite write) {
            return OVERHEAD_BYTES
                    + write.record().length()
                    + write.key().nameField().length
                    + write.key().bucketField().length;
        }
        return OVERHEAD_BYTES;
    }
}
