package io.gramme.node.cluster.transport;

import io.gramme.ring.Key;

/**
 * Messages between a coordinator and the gateway of another region, which is an owner of the partition there. In each
 * request, {@code setVersion} is the version of the receiving region's replica sets.
 */
public sealed interface RelayMessage extends Message {
    /**
     * Asks the gateway to replicate a record in its region. The reply is {@link RelayAck}.
     *
     * @param record the encoded record, opaque to the transport
     */
    record Relay(int partition, ReplicaSetVersion replicaSetVersion, RequestedQuorum quorum, Key key, byte[] record)
            implements RelayMessage, Request {
        public Relay {
            WireLimits.checkPartition(partition);
        }
    }

    /** @param stored whether W replicas hold the record; otherwise some still may */
    record RelayAck(boolean stored) implements RelayMessage, Reply {}

    /**
     * Asks the gateway to read a key from a quorum of its region. The reply is {@link RegionCopy}.
     *
     * @param consistent whether R owners must store the result before the gateway replies
     * @param knownHash the version hash of the sender's record, or 0 if it has none
     * @param readAfter the encoded context that the sender is looking for; empty for none
     */
    record RelayRead(
            int partition,
            ReplicaSetVersion replicaSetVersion,
            RequestedQuorum quorum,
            boolean consistent,
            long knownHash,
            Key key,
            byte[] readAfter)
            implements RelayMessage, Request {
        public RelayRead {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * The result of a region's quorum read.
     *
     * @param record the encoded record if the status is {@link CopyStatus#DIFFERENT}; otherwise empty
     */
    record RegionCopy(CopyStatus status, byte[] record) implements RelayMessage, Reply {
        public RegionCopy {
            if ((status == CopyStatus.DIFFERENT) != (record.length > 0)) {
                throw new IllegalArgumentException("a record of " + record.length + " bytes with status " + status);
            }
        }
    }

    /** How a region's record compares with the sender's. The codes must never change. */
    enum CopyStatus {
        /** The region has the same versions. */
        SAME(0),
        /** The region has other versions, which the reply contains. */
        DIFFERENT(1),
        /** The region has no record of the key. */
        ABSENT(2),
        /** The read did not reach its quorum. */
        QUORUM_MISSED(3);

        private final int code;

        CopyStatus(int code) {
            this.code = code;
        }

        /** The wire code, 0..255. */
        public int code() {
            return code;
        }
    }
}
