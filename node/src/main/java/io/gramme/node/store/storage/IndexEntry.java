package io.gramme.node.store.storage;

import io.gramme.node.base.runtime.Invariants;
import java.nio.ByteBuffer;

/**
 * The index entry for a key: the location of its newest frame and the record's header. For a removed key it locates the
 * removal frame, which must outlive the key's older frames.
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
    private static final int HASH_AT = 12;
    private static final int HLC_AT = 20;
    private static final int EXPIRY_AT = 28;
    private static final int FLAGS_AT = 36;

    public IndexEntry {
        if ((header.flags() & ~0x7f) != 0) {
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

    /** Writes {@link #BYTES} bytes from {@code at}, big-endian, without moving the buffer's position. */
    public void encode(ByteBuffer into, int at) {
        into.putInt(at, segment);
        into.putInt(at + 4, offset);
        into.putInt(at + 8, length);
        into.putLong(at + HASH_AT, header.versionHash());
        into.putLong(at + HLC_AT, header.hlc());
        into.putLong(at + EXPIRY_AT, header.expiryMillis());
        into.put(at + FLAGS_AT, (byte) (header.flags() | (removed ? REMOVED : 0)));
    }

    /** Reads {@link #BYTES} bytes from {@code at}. */
    public static IndexEntry decode(ByteBuffer from, int at) {
        int flags = from.get(at + FLAGS_AT) & 0xff;
        Header header = new Header(
                from.getLong(at + HASH_AT), flags & ~REMOVED, from.getLong(at + HLC_AT), from.getLong(at + EXPIRY_AT));
        return new IndexEntry(
                from.getInt(at), from.getInt(at + 4), from.getInt(at + 8), header, (flags & REMOVED) != 0);
    }
}
