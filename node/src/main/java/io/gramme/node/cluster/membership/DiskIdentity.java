package io.gramme.node.cluster.membership;

import io.gramme.ring.NodeId;
import java.nio.ByteBuffer;

/**
 * The identity stored in a data directory. It is made durable before it is announced.
 *
 * @param node the node id, created with the directory and never changed
 * @param bootCounter the number of starts including this one, from 1; also raised when the node detects a restore
 * @param generation counts restores, clones and corruptions, 0..4095; part of every actor
 * @param startNumber the start number, which rises with each start and each new generation. It invalidates earlier
 *     actor markers, because a copy of the disk has them too
 * @param counterRangeEnd the end of the counter range: lower actor numbers may have been used in this generation
 * @param votesAfterEpoch a packed ring epoch. After a restore, the node votes only if a later ring version names it as
 *     a voter. 0 if never restored; {@link #PEER_EPOCH_UNKNOWN} until peers have reported their epochs
 */
public record DiskIdentity(
        NodeId node, long bootCounter, int generation, long startNumber, long counterRangeEnd, long votesAfterEpoch) {
    /** The exclusive upper bound of the generation, which occupies 12 bits of an actor. */
    public static final int GENERATION_LIMIT = 4096;
    /** Higher than every epoch. */
    public static final long PEER_EPOCH_UNKNOWN = Long.MAX_VALUE;
    /** Half of a generation's 40-bit actor numbers; from here on they are running low. */
    static final long ROLLOVER_THRESHOLD = 1L << 39;

    private static final byte VERSION = 1;
    private static final int BYTES = 1 + 6 * Long.BYTES + Integer.BYTES;

    public DiskIdentity {
        if (bootCounter < 1
                || generation < 0
                || generation >= GENERATION_LIMIT
                || startNumber < 0
                || counterRangeEnd < 0
                || votesAfterEpoch < 0) {
            throw new IllegalArgumentException("invalid identity of " + node + ": boot " + bootCounter + ", generation "
                    + generation + ", start number " + startNumber + ", counter range end " + counterRangeEnd
                    + ", votes after "
                    + votesAfterEpoch);
        }
    }

    /** Returns the identity of a new directory at its first start. */
    static DiskIdentity fresh(NodeId node) {
        return new DiskIdentity(node, 1, 0, 0, 0, 0);
    }

    /**
     * Returns the identity for the next start. If the actor numbers are running low, which happens after some hundred
     * starts, a new generation begins.
     */
    DiskIdentity restarted() {
        boolean needsRollover = counterRangeEnd >= ROLLOVER_THRESHOLD && generation + 1 < GENERATION_LIMIT;
        return new DiskIdentity(
                node,
                bootCounter + 1,
                needsRollover ? generation + 1 : generation,
                startNumber + 1,
                needsRollover ? 0 : counterRangeEnd,
                votesAfterEpoch);
    }

    /**
     * Returns the identity after a restore, with counters above all values known to the cluster.
     *
     * @throws IllegalStateException if the generations are exhausted; the node then needs a new index
     */
    DiskIdentity withNewGeneration(long maxBootCounter, long maxGeneration, long newestEpoch) {
        long next = Math.max(generation, maxGeneration) + 1;
        if (next >= GENERATION_LIMIT) {
            throw new IllegalStateException("the " + GENERATION_LIMIT + " generations of node " + node
                    + " are exhausted; replace the node so that it gets a new index");
        }
        long boot = Math.max(bootCounter, maxBootCounter) + 1;
        return new DiskIdentity(node, boot, (int) next, startNumber + 1, 0, Math.max(votesAfterEpoch, newestEpoch));
    }

    /** Records the newest epoch known to the peers. This node may vote again in later epochs. */
    DiskIdentity withPeerEpoch(long newestEpoch) {
        return votesAfterEpoch == PEER_EPOCH_UNKNOWN
                ? new DiskIdentity(node, bootCounter, generation, startNumber, counterRangeEnd, newestEpoch)
                : this;
    }

    /** Whether this node must abstain on the successor of that packed epoch, because it may have voted before. */
    public boolean mustAbstainAfter(long epoch) {
        return epoch <= votesAfterEpoch;
    }

    /** Returns the identity with an extended counter range. */
    public DiskIdentity withCounterRangeEnd(long end) {
        return new DiskIdentity(node, bootCounter, generation, startNumber, end, votesAfterEpoch);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(VERSION)
                .putLong(node.high())
                .putLong(node.low())
                .putLong(bootCounter)
                .putInt(generation)
                .putLong(startNumber)
                .putLong(counterRangeEnd)
                .putLong(votesAfterEpoch)
                .array();
    }

    /** Throws {@link IllegalArgumentException} if the bytes were not produced by {@link #encode}. */
    public static DiskIdentity decode(byte[] bytes) {
        if (bytes.length != BYTES || bytes[0] != VERSION) {
            throw new IllegalArgumentException("not an identity of version " + VERSION);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 1, BYTES - 1);
        NodeId node = new NodeId(in.getLong(), in.getLong());
        return new DiskIdentity(node, in.getLong(), in.getInt(), in.getLong(), in.getLong(), in.getLong());
    }
}
