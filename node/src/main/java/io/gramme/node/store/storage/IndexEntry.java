package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.nio.ByteBuffer;

/**
 * The index entry for a key: the location of its newest frame and the record's header. For a removed key it locates the
 * removal frame, which must outlive the key's older frames.
 *
 * <p>From feature level 8, the encoded length of a small frame may have its highest bit set. The next 13 bits then hold
 * the {@linkplain Header#bookkeepingBytes size of the record's bookkeeping}, and the other 18 the length.
 *
 * @param segment the number of the log segment
 * @param offset the frame's byte offset in the segment
 * @param length the frame's length in bytes
 * @param header the record's header; all zero for a removal
 * @param removed whether the key was removed
 */
public record IndexEntry(int segment, int offset, int length, Header header, boolean removed) {
    /** The fixed size of an encoded entry. */
    public static final int BYTES = 37;

    private static final Header NO_HEADER = new Header(0, 0, 0, 0);
    private static final int REMOVED = 0x80;
    private static final int SHORT_LENGTH_BITS = 18;
    private static final int HASH_OFFSET = 12;
    private static final int HLC_OFFSET = 20;
    private static final int EXPIRY_OFFSET = 28;
    private static final int FLAGS_OFFSET = 36;

    public IndexEntry {
        checkFits(header, length);
    }

    /** Stops the node unless an entry can hold the header of a frame of this length. */
    public static void checkFits(Header header, int length) {
        int bookkeepingBits =
                length >>> SHORT_LENGTH_BITS == 0 ? Header.ONLY_BOOKKEEPING << Header.BOOKKEEPING_SHIFT : 0;
        if ((header.flags() & ~(Header.FLAG_BITS | bookkeepingBits)) != 0) {
            throw new Invariants.BrokenInvariant("header flags " + header.flags() + " do not fit the index");
        }
    }

    /** An entry of a key that exists. */
    public static IndexEntry live(int segment, int offset, int length, Header header) {
        return new IndexEntry(segment, offset, length, header, false);
    }

    /** An entry for a key that was removed by the frame at this location. */
    public static IndexEntry removal(int segment, int offset, int length) {
        return new IndexEntry(segment, offset, length, NO_HEADER, true);
    }

    /** Whether the entry points to that frame. */
    public boolean pointsTo(int frameSegment, int frameOffset) {
        return segment == frameSegment && offset == frameOffset;
    }

    /** Returns this entry with a new location, after its frame was copied. */
    public IndexEntry movedTo(int newSegment, int newOffset) {
        return new IndexEntry(newSegment, newOffset, length, header, removed);
    }

    /** Writes {@link #BYTES} bytes from {@code position}, big-endian, without moving the buffer's position. */
    public void encode(ByteBuffer into, int position) {
        into.putInt(position, segment);
        into.putInt(position + 4, offset);
        int bookkeeping = header.bookkeepingBytes();
        into.putInt(
                position + 8,
                bookkeeping == 0 ? length : Integer.MIN_VALUE | bookkeeping << SHORT_LENGTH_BITS | length);
        into.putLong(position + HASH_OFFSET, header.versionHash());
        into.putLong(position + HLC_OFFSET, header.hlc());
        into.putLong(position + EXPIRY_OFFSET, header.expiryMillis());
        into.put(position + FLAGS_OFFSET, (byte) (header.flags() | (removed ? REMOVED : 0)));
    }

    /** Reads {@link #BYTES} bytes from {@code position}. */
    public static IndexEntry decode(ByteBuffer from, int position) {
        int flags = from.get(position + FLAGS_OFFSET) & 0xff;
        int length = from.getInt(position + 8);
        if (length < 0) {
            flags |= (length >>> SHORT_LENGTH_BITS & Header.ONLY_BOOKKEEPING) << Header.BOOKKEEPING_SHIFT;
            length &= (1 << SHORT_LENGTH_BITS) - 1;
        }
        Header header = new Header(
                from.getLong(position + HASH_OFFSET),
                flags & ~REMOVED,
                from.getLong(position + HLC_OFFSET),
                from.getLong(position + EXPIRY_OFFSET));
        return new IndexEntry(from.getInt(position), from.getInt(position + 4), length, header, (flags & REMOVED) != 0);
    }
}
