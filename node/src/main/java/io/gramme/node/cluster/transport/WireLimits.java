package io.gramme.node.cluster.transport;

import io.gramme.ring.Member;
import io.gramme.ring.Partitions;

/** Size limits for all traffic between nodes. A message that exceeds one cannot be sent or decoded. */
public final class WireLimits {
    /** The largest TCP frame, including its header. Larger messages are split. */
    public static final int MAX_FRAME_BYTES = 64 * 1024;
    /** The largest opaque body (record, forwarded operation, ring or state). Fits any record that a node can store. */
    public static final int MAX_BODY_BYTES = 33 * 1024 * 1024;

    /** The largest body that releases before 0.6 accept. A response that can be split stays within it. */
    public static final int MAX_PORTABLE_BODY_BYTES = 17 * 1024 * 1024;
    /** The largest encoded message: a body plus its key and fields. */
    public static final int MAX_MESSAGE_BYTES = MAX_BODY_BYTES + 4 * 1024;
    /**
     * The largest datagram on the wire: gossip's 1,200 bytes plus the encryption overhead. It fits the minimum IPv6 MTU
     * (1,280 bytes, less 48 for headers) without fragmentation.
     */
    public static final int MAX_DATAGRAM_BYTES = 1200 + EncryptedDatagrams.OVERHEAD_BYTES;
    /** The maximum number of owners for one hint: a partition's current and target replica sets. */
    public static final int MAX_HINTED_FOR = 64;
    /** The largest time budget of a request. */
    public static final int MAX_BUDGET_MILLIS = 10 * 60 * 1000;

    private WireLimits() {}

    /** The time to add to a timeout, so that a large message can cross a link of 1 MB/s. */
    public static int transferMillis(long bytes) {
        return (int) (bytes >> 10);
    }

    static int checkPartition(int partition) {
        if (partition < 0 || partition >= Partitions.MAX) {
            throw new IllegalArgumentException("partition " + partition + ", allowed 0.." + (Partitions.MAX - 1));
        }
        return partition;
    }

    static void checkHintedFor(int[] owners) {
        if (owners.length > MAX_HINTED_FOR) {
            throw new IllegalArgumentException("hint for too many owners: " + owners.length);
        }
        for (int owner : owners) {
            if (owner < 0 || owner >= Member.MAX_INDICES) {
                throw new IllegalArgumentException("hint for invalid node index " + owner);
            }
        }
    }
}
