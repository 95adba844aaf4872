package io.gramme.node.store.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The sums and counts of some Merkle tree nodes, as an exchange sends them: the root, all branches, or the leaves of
 * one branch. The arrays are shared and must not be modified.
 *
 * @param sums the keyed sums mod 2^64
 * @param counts the number of keys in each sum, mod 2^32, which reveals a change that was applied twice
 */
public record MerkleSums(long[] sums, int[] counts) {
    /** Encoded bytes of one node. */
    public static final int NODE_BYTES = Long.BYTES + Integer.BYTES;

    public MerkleSums {
        if (sums.length != counts.length) {
            throw new IllegalArgumentException(sums.length + " sums but " + counts.length + " counts");
        }
    }

    public int size() {
        return sums.length;
    }

    /** Positions at which the other side differs, ascending. Both sides must have the same number of nodes. */
    public int[] differences(MerkleSums other) {
        if (other.size() != size()) {
            throw new IllegalArgumentException(size() + " nodes cannot be compared with " + other.size());
        }
        int[] positions = new int[size()];
        int count = 0;
        for (int i = 0; i < size(); i++) {
            if (sums[i] != other.sums[i] || counts[i] != other.counts[i]) {
                positions[count++] = i;
            }
        }
        return Arrays.copyOf(positions, count);
    }

    /** Returns {@link #NODE_BYTES} for each node, big-endian: sum, count. */
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(size() * NODE_BYTES);
        for (int i = 0; i < size(); i++) {
            bytes.putLong(sums[i]).putInt(counts[i]);
        }
        return bytes.array();
    }

    /** The inverse of {@link #encode}. */
    public static MerkleSums decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes), bytes.length / NODE_BYTES);
    }

    /** Reads that many nodes. */
    static MerkleSums decode(ByteBuffer from, int nodes) {
        long[] sums = new long[nodes];
        int[] counts = new int[nodes];
        for (int i = 0; i < nodes; i++) {
            sums[i] = from.getLong();
            counts[i] = from.getInt();
        }
        return new MerkleSums(sums, counts);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MerkleSums that && Arrays.equals(sums, that.sums) && Arrays.equals(counts, that.counts);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sums) * 31 + Arrays.hashCode(counts);
    }

    @Override
    public String toString() {
        return "Sums[" + size() + " nodes]";
    }
}
