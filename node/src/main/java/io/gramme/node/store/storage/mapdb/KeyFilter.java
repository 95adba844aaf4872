package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexKey;
import io.gramme.ring.KeyHash;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A blocked Bloom filter over index keys, with 512-bit blocks and 10 bits per key. Each key sets 7 bits in one block,
 * so a query touches one cache line. The false positive rate is about 1 in 70. The filter reuses the ring hash in the
 * index key. A name has no hash and is represented by its section, so that a list can skip the runs that hold nothing
 * of its bucket.
 */
final class KeyFilter {
    private static final int BLOCK_BYTES = 64;
    private static final int BITS_PER_KEY = 10;
    private static final int PROBES = 7;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final ByteBuffer bits;
    private final long blocks;

    private KeyFilter(ByteBuffer bits) {
        this.bits = bits;
        this.blocks = bits.capacity() / BLOCK_BYTES;
    }

    /** The size in bytes of a filter for this many keys: a multiple of 64, at most 1 GiB. */
    static int bytesFor(long keys) {
        long blocks = Math.max(1, (keys * BITS_PER_KEY + BLOCK_BYTES * 8 - 1) / (BLOCK_BYTES * 8));
        return (int) Math.min(blocks * BLOCK_BYTES, 1 << 30);
    }

    /** An empty filter. It is on the heap because it lives only while its sorted run is built. */
    static KeyFilter empty(long keys) {
        return new KeyFilter(ByteBuffer.allocate(bytesFor(keys)));
    }

    /** Wraps the output of {@link #bytes} without copying it. */
    static KeyFilter wrap(ByteBuffer bytes) {
        return new KeyFilter(bytes.slice());
    }

    /**
     * Returns a smaller filter if this one was sized for more than four times its keys, as after a merge that discards
     * most entries. A hash selects its block in proportion to the size, so each block folds into one or two others.
     */
    KeyFilter shrunkTo(long keys) {
        if (bytesFor(keys) > bits.capacity() / 4) {
            return this;
        }
        KeyFilter shrunk = empty(keys);
        for (int word = 0; word < bits.capacity(); word += Long.BYTES) {
            long block = word / BLOCK_BYTES;
            for (long into = block * shrunk.blocks / blocks; into * blocks < (block + 1) * shrunk.blocks; into++) {
                int offset = (int) into * BLOCK_BYTES + word % BLOCK_BYTES;
                shrunk.bits.putLong(offset, shrunk.bits.getLong(offset) | bits.getLong(word));
            }
        }
        return shrunk;
    }

    /** The bits, from position 0. */
    ByteBuffer bytes() {
        return bits.duplicate().clear();
    }

    void add(byte[] indexKey) {
        long mixed = mix(indexKey);
        int blockOffset = blockOffset(mixed);
        long probeBits = mixed * GOLDEN_RATIO;
        for (int i = 0; i < PROBES; i++) {
            int wordOffset = blockOffset + (int) (probeBits & 7) * Long.BYTES;
            bits.putLong(wordOffset, bits.getLong(wordOffset) | (1L << (probeBits >>> 3)));
            probeBits = Long.rotateRight(probeBits, 9);
        }
    }

    /** Returns {@code false} only if the key is definitely absent. */
    boolean mayContain(byte[] indexKey) {
        long mixed = mix(indexKey);
        int blockOffset = blockOffset(mixed);
        long probeBits = mixed * GOLDEN_RATIO;
        for (int i = 0; i < PROBES; i++) {
            if ((bits.getLong(blockOffset + (int) (probeBits & 7) * Long.BYTES) & (1L << (probeBits >>> 3))) == 0) {
                return false;
            }
            probeBits = Long.rotateRight(probeBits, 9);
        }
        return true;
    }

    private int blockOffset(long mixed) {
        return (int) (((mixed >>> 33) * blocks) >>> 31) * BLOCK_BYTES;
    }

    /** Remixes the hash, because its top bits are the partition and vary little within a group. */
    private static long mix(byte[] indexKey) {
        long h = IndexKey.isName(indexKey)
                ? KeyHash.murmur3(Arrays.copyOf(indexKey, IndexKey.sectionBytes(indexKey)))
                : IndexKey.hash(indexKey) + IndexKey.spaceCode(indexKey) * GOLDEN_RATIO;
        h = (h ^ (h >>> 32)) * 0xd6e8feb86659fd93L;
        h = (h ^ (h >>> 32)) * 0xd6e8feb86659fd93L;
        return h ^ (h >>> 32);
    }
}
