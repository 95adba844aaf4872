package io.gramme.node.cluster.transport;

import io.gramme.ring.Partitions;
import java.util.BitSet;

/** The messages of secondary indexes: scans of the owners, and the replication of the definitions. */
public sealed interface FindMessage extends Message {
    /**
     * Requests the next entries of a secondary index in several partitions. The reply is {@link AdminMessage.ScanReply}.
     *
     * @param partition selects the shard that collects the entries of the receiver's shards
     * @param partitions must not be modified
     * @param replicaSetVersion the newest version among the partitions' replica sets
     * @param nowMillis the coordinator's wall clock; entries that have expired by then are left out
     */
    record ScanTerms(
            int partition,
            BitSet partitions,
            ReplicaSetVersion replicaSetVersion,
            long indexId,
            Bounds bounds,
            int limit,
            long nowMillis)
            implements FindMessage, Request {
        public static final int MAX_LIMIT = 1_024;

        public ScanTerms {
            WireLimits.checkPartition(partition);
            if (partitions.isEmpty() || partitions.length() > Partitions.MAX || limit < 1 || limit > MAX_LIMIT) {
                throw new IllegalArgumentException("a scan of " + partitions + " with the limit " + limit);
            }
        }
    }

    /**
     * @param from inclusive
     * @param to exclusive
     */
    @SuppressWarnings("ArrayRecordComponent") // messages are never compared
    record Bounds(byte[] from, byte[] to, boolean reverse) {
        public static final int MAX_BYTES = 2_048;
    }

    /** The sender's definitions, which are opaque to the transport. The reply is {@link IndexesReply}. */
    record IndexesPush(byte[] body) implements FindMessage, MapMessage.Push {}

    /** The receiver's definitions, merged with the sender's. */
    record IndexesReply(byte[] body) implements FindMessage, MapMessage.PushReply {}
}
