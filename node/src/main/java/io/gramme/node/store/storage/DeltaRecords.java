package io.gramme.node.store.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys and entries of an {@link IndexDelta}, packed into large arrays and addressed by numbers. With an object per
 * key, the garbage collector would take a third of a bulk load's time, to follow the references that each insert moves.
 *
 * <p>A record is the key's length in two bytes, the entry and the key. It has its delta's thread rule.
 */
final class DeltaRecords {
    private static final int OFFSET_BITS = 15;
    private static final int CHUNK_BYTES = 1 << OFFSET_BITS;
    private static final int KEY_OFFSET = Character.BYTES + IndexEntry.BYTES;

    private byte[][] chunks = new byte[4][];
    private int chunkCount;
    private int usedBytes;

    /** Returns the record's address. */
    int add(byte[] key, IndexEntry entry) {
        int bytes = KEY_OFFSET + key.length;
        if (chunkCount == 0 || usedBytes + bytes > chunks[chunkCount - 1].length) {
            chunks = chunkCount < chunks.length ? chunks : Arrays.copyOf(chunks, 2 * chunkCount);
            // Most deltas of an idle node stay small.
            chunks[chunkCount] = new byte[Math.max(bytes, chunkCount < 4 ? CHUNK_BYTES / 8 : CHUNK_BYTES)];
            chunkCount++;
            usedBytes = 0;
        }
        int address = Math.multiplyExact(chunkCount - 1, CHUNK_BYTES) + usedBytes;
        ByteBuffer.wrap(chunk(address)).putChar(usedBytes, (char) key.length).put(usedBytes + KEY_OFFSET, key);
        setEntry(address, entry);
        usedBytes += bytes;
        return address;
    }

    void setEntry(int address, IndexEntry entry) {
        entry.encode(ByteBuffer.wrap(chunk(address)), offset(address) + Character.BYTES);
    }

    IndexEntry entry(int address) {
        return IndexEntry.decode(ByteBuffer.wrap(chunk(address)), offset(address) + Character.BYTES);
    }

    byte[] key(int address) {
        return Arrays.copyOfRange(chunk(address), offset(address) + KEY_OFFSET, keyEnd(address));
    }

    int compareKey(int address, byte[] key) {
        return Arrays.compareUnsigned(
                chunk(address), offset(address) + KEY_OFFSET, keyEnd(address), key, 0, key.length);
    }

    /** The {@link IndexKey#longPrefix} of the record's key. */
    long prefix(int address) {
        return IndexKey.longPrefix(chunk(address), offset(address) + KEY_OFFSET, keyEnd(address));
    }

    private byte[] chunk(int address) {
        return chunks[address >>> OFFSET_BITS];
    }

    private static int offset(int address) {
        return address & (CHUNK_BYTES - 1);
    }

    private int keyEnd(int address) {
        byte[] chunk = chunk(address);
        int offset = offset(address);
        return offset + KEY_OFFSET + ((chunk[offset] & 0xff) << 8 | (chunk[offset + 1] & 0xff));
    }
}
