package io.gramme.node.replication.restore;

import java.nio.ByteBuffer;

/**
 * Encodes the ring term in which a disk was restored. It is appended to the untrusted partitions as an entry for a
 * nonexistent partition, so that older releases skip it.
 */
final class RestoredTerm {
    private static final short NO_PARTITION = -1;
    private static final int BYTES = 8;

    private RestoredTerm() {}

    /** @param term 0 for a disk that was not restored or is trusted again */
    static byte[] encode(int term) {
        return term == 0
                ? new byte[0]
                : ByteBuffer.allocate(BYTES)
                        .putShort(NO_PARTITION)
                        .put((byte) 1)
                        .put((byte) 2)
                        .putInt(term)
                        .array();
    }

    /** Returns the term in a cell's content, or 0 if there is none. */
    static int decode(byte[] encoded) {
        int offset = encoded.length - BYTES;
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        return offset >= 0 && bytes.getShort(offset) == NO_PARTITION ? bytes.getInt(offset + 4) : 0;
    }
}
