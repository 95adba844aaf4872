package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexEntry;
import java.nio.ByteBuffer;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;

/**
 * Serializes the entries of a table node, and stores only once each byte that is equal in all of them. Not thread-safe.
 *
 * <p>The column begins with a big-endian mask of five bytes, whose bit {@code i} is set if the {@linkplain
 * IndexEntry#encode encoded entries} differ at position {@code i}. The constant bytes follow, and then the varying
 * bytes of each entry. All entries of a node therefore have the same width, and a lookup reads only its own.
 */
final class MaskedEntryColumn extends ColumnSerializer<IndexEntry> {
    private static final int MASK_BYTES = 5;
    private static final long ALL_POSITIONS = (1L << IndexEntry.BYTES) - 1;

    private final byte[] entryBytes = new byte[IndexEntry.BYTES];
    private final ByteBuffer entryBuffer = ByteBuffer.wrap(entryBytes);

    @Override
    public void valueArraySerialize(DataOutput2 out, Object values) {
        Object[] entries = (Object[]) values;
        byte[] encoded = new byte[entries.length * IndexEntry.BYTES];
        ByteBuffer buffer = ByteBuffer.wrap(encoded);
        for (int i = 0; i < entries.length; i++) {
            ((IndexEntry) entries[i]).encode(buffer, i * IndexEntry.BYTES);
        }
        long varying = varyingPositions(encoded);
        out.ensureAvail(MASK_BYTES + encoded.length);
        ByteBuffer.wrap(out.buf, out.pos, MASK_BYTES)
                .put((byte) (varying >>> Integer.SIZE))
                .putInt((int) varying);
        out.pos += MASK_BYTES;
        write(out, encoded, 0, varying ^ ALL_POSITIONS);
        for (int start = 0; start < encoded.length; start += IndexEntry.BYTES) {
            write(out, encoded, start, varying);
        }
    }

    private static long varyingPositions(byte[] encoded) {
        long varying = 0;
        for (int position = 0; position < IndexEntry.BYTES; position++) {
            int other = position + IndexEntry.BYTES;
            while (other < encoded.length && encoded[other] == encoded[position]) {
                other += IndexEntry.BYTES;
            }
            if (other < encoded.length) {
                varying |= 1L << position;
            }
        }
        return varying;
    }

    /** Appends the given positions of the entry that begins at {@code start}. */
    private static void write(DataOutput2 out, byte[] encoded, int start, long positions) {
        for (long rest = positions; rest != 0; rest &= rest - 1) {
            out.buf[out.pos++] = encoded[start + Long.numberOfTrailingZeros(rest)];
        }
    }

    @Override
    public Object valueArrayDeserialize(DataInput2 in, int count) {
        long varying = readConstants(in);
        IndexEntry[] entries = new IndexEntry[count];
        for (int i = 0; i < count; i++) {
            entries[i] = readEntry(in, varying, i);
        }
        return entries;
    }

    @Override
    public IndexEntry valueArrayBinaryGet(DataInput2 in, int count, int index) {
        return readEntry(in, readConstants(in), index);
    }

    /** Copies the node's constant bytes to {@link #entryBytes}, and returns the mask. */
    private long readConstants(DataInput2 in) {
        ByteBuffer page = bufferOf(in);
        int offset = in.getPos();
        long varying = (long) page.get(offset) << Integer.SIZE | Integer.toUnsignedLong(page.getInt(offset + 1));
        read(page, offset + MASK_BYTES, varying ^ ALL_POSITIONS);
        return varying;
    }

    private IndexEntry readEntry(DataInput2 in, long varying, int index) {
        int width = Long.bitCount(varying);
        int firstEntryOffset = in.getPos() + MASK_BYTES + IndexEntry.BYTES - width;
        read(bufferOf(in), firstEntryOffset + index * width, varying);
        return IndexEntry.decode(entryBuffer, 0);
    }

    /** Copies consecutive bytes of the page to the given positions of {@link #entryBytes}. */
    private void read(ByteBuffer page, int offset, long positions) {
        int next = offset;
        for (long rest = positions; rest != 0; rest &= rest - 1) {
            entryBytes[Long.numberOfTrailingZeros(rest)] = page.get(next++);
        }
    }
}
