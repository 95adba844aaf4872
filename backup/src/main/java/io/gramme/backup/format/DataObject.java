package io.gramme.backup.format;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A commit's reference to an object of up to 64 blocks. Each bucket belongs to one of 64 slots, so a restore of one
 * bucket reads one block.
 *
 * @param slots has a bit for each slot that has a block
 * @param lengths the stored sizes of the blocks, in the order of their slots
 */
@SuppressWarnings("ArrayRecordComponent") // a list would multiply the memory that a week of commits needs
public record DataObject(String name, long slots, int[] lengths) {
    static final int SLOTS = Long.SIZE;

    public DataObject {
        if (Long.bitCount(slots) != lengths.length) {
            throw new IllegalArgumentException(name + " does not have one length for each block");
        }
    }

    /** The stored size in bytes. */
    public long size() {
        return offsetOf(lengths.length);
    }

    static int slotOf(byte[] bucket) {
        CRC32C hash = new CRC32C();
        hash.update(bucket);
        return (int) (hash.getValue() % SLOTS);
    }

    /** The index of the block that may contain a bucket, or -1. */
    int blockOf(byte[] bucket) {
        long bit = 1L << slotOf(bucket);
        return (slots & bit) == 0 ? -1 : Long.bitCount(slots & (bit - 1));
    }

    long offsetOf(int block) {
        return Arrays.stream(lengths, 0, block).asLongStream().sum();
    }
}
