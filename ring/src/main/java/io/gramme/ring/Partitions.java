package io.gramme.ring;

/**
 * Divides the hash space into Q equal partitions, and each partition into Merkle tree leaves.
 *
 * <p>The top log2(Q) bits of a hash select the partition and the following bits select the leaf, so no bit is used
 * twice. A leaf's number is {@code branch * fanout + child}.
 *
 * @param count Q, a power of two from 1 to 4096; fixed at bootstrap
 */
public record Partitions(int count) {
    public static final int MAX = 4096;
    /** Above this number of partitions, a Merkle tree has 32x32 leaves instead of 64x64. */
    private static final int MAX_COUNT_WITH_LARGE_TREES = 1024;

    public Partitions {
        if (count < 1 || count > MAX || Integer.bitCount(count) != 1) {
            throw new IllegalArgumentException("partitions " + count + ", expected a power of two in 1.." + MAX);
        }
    }

    /** The partition of a hash, 0..count-1. */
    public int of(long hash) {
        // Java treats a shift by 64 as a shift by 0, so shift in two steps to handle Q = 1.
        return (int) ((hash >>> 1) >>> (63 - bits()));
    }

    public int of(Key key) {
        return of(key.hash());
    }

    /** The Merkle tree leaf of a hash within its partition, 0..leaves()-1. */
    public int leaf(long hash) {
        return (int) ((hash << bits()) >>> (64 - leafBits()));
    }

    /** The first hash of a partition; hashes are unsigned. */
    public long firstHash(int partition) {
        return bits() == 0 ? 0 : (long) partition << (64 - bits());
    }

    /** The number of leaves per Merkle tree: 4096, or 1024 above 1024 partitions. */
    public int leaves() {
        return 1 << leafBits();
    }

    /** The number of branches per Merkle tree and of leaves per branch: 64, or 32 above 1024 partitions. */
    public int fanout() {
        return 1 << (leafBits() / 2);
    }

    /** log2(Q), 0..12. */
    public int bits() {
        return Integer.numberOfTrailingZeros(count);
    }

    /** The number of hash bits that select the leaf: 12, or 10 above 1024 partitions. */
    public int leafBits() {
        return count > MAX_COUNT_WITH_LARGE_TREES ? 10 : 12;
    }
}
