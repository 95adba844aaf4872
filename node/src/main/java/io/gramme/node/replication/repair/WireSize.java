package io.gramme.node.replication.repair;

import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.Keyed;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;

/** Approximate size of a message on the wire, for the budget and for statistics. */
public final class WireSize {
    /** The fixed overhead: numbers, partition, epoch and framing. */
    private static final long OTHER_BYTES = 40;

    private WireSize() {}

    public static long of(Object message) {
        if (message instanceof LeavesRequest leavesRequest) {
            return OTHER_BYTES + leavesRequest.leaves().length;
        } else if (message instanceof TreeNodes nodes) {
            return OTHER_BYTES + nodes.nodes().length;
        } else if (message instanceof LeafKeysRequest keysRequest) {
            return OTHER_BYTES + keysRequest.leaves().length;
        } else if (message instanceof KeyList list) {
            return OTHER_BYTES + 2L * Long.BYTES * list.size();
        } else if (message instanceof RecordsRequest recordsRequest) {
            return OTHER_BYTES + (long) Long.BYTES * recordsRequest.keyHashes().length;
        } else if (message instanceof RecordList list) {
            long bytes = OTHER_BYTES;
            for (Keyed each : list.records()) {
                bytes += each.record().length
                        + each.key().nameField().length
                        + each.key().bucketField().length
                        + 4;
            }
            return bytes;
        } else if (message instanceof ReplicaWrite write) {
            return OTHER_BYTES
                    + write.record().length
                    + write.key().nameField().length
                    + write.key().bucketField().length;
        }
        return OTHER_BYTES;
    }
}
