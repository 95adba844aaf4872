package io.gramme.node.store.tree;

/**
 * The cluster's 128-bit secret key for Merkle tree sums. Keyed hashing with SipHash-2-4 (Aumasson and Bernstein, 2012)
 * makes it infeasible to choose keys whose sums cancel out. An unkeyed sum would let a client hide differences from
 * anti-entropy.
 *
 * @param first the first half of the key, little-endian as in the paper
 * @param second the second half
 */
public record TreeKey(long first, long second) {
    /** The SipHash-2-4 of both numbers, as 16 little-endian bytes. */
    public long hash(long keyHash, long versionHash) {
        long v0 = first ^ 0x736f6d6570736575L;
        long v1 = second ^ 0x646f72616e646f6dL;
        long v2 = first ^ 0x6c7967656e657261L;
        long v3 = second ^ 0x7465646279746573L;
        // The last word carries the message's length in its top byte; rounds 0..5 compress, 6..9 finish.
        long lastWord = 16L << 56;
        for (int round = 0; round < 10; round++) {
            long word = round < 2 ? keyHash : round < 4 ? versionHash : lastWord;
            boolean startsWord = round < 6 && (round & 1) == 0;
            if (startsWord) {
                v3 ^= word;
            } else if (round == 6) {
                v2 ^= 0xff;
            }
            v0 += v1;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v0 = Long.rotateLeft(v0, 32);
            v2 += v3;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 += v3;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v2 = Long.rotateLeft(v2, 32);
            if (round < 6 && !startsWord) {
                v0 ^= word;
            }
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return "TreeKey";
    }
}
