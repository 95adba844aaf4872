package io.gramme.node.base.runtime.sim;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * A file's bytes as slices of arrays that are never written again; holes read as zeros. Copies share the arrays, so a
 * crash image costs one map entry per slice and no bytes.
 */
final class FileContent {
    /** A slice of an array that is never written again. */
    record Slice(byte[] bytes, int from, int length) {
        static Slice of(byte[] bytes) {
            return new Slice(bytes, 0, bytes.length);
        }

        Slice subSlice(int start, int sliceLength) {
            return new Slice(bytes, from + start, sliceLength);
        }
    }

    private final TreeMap<Long, Slice> slices;
    private long length;

    FileContent() {
        this.slices = new TreeMap<>();
    }

    private FileContent(FileContent other) {
        this.slices = new TreeMap<>(other.slices);
        this.length = other.length;
    }

    FileContent copy() {
        return new FileContent(this);
    }

    long length() {
        return length;
    }

    /** Writes a slice at an offset, over any existing bytes, and extends the length to its end. */
    void write(long offset, Slice slice) {
        if (slice.length() == 0) {
            return;
        }
        long end = offset + slice.length();
        if (offset < length) {
            cutHole(offset, end);
        }
        slices.put(offset, slice);
        length = Math.max(length, end);
    }

    /** Sets the length, by appending zeros or by truncating. */
    void resize(long newLength) {
        if (newLength < length) {
            cutHole(newLength, length);
        }
        length = newLength;
    }

    private void cutHole(long from, long to) {
        Map.Entry<Long, Slice> before = slices.lowerEntry(from);
        if (before != null) {
            long start = before.getKey();
            Slice slice = before.getValue();
            long end = start + slice.length();
            if (end > from) {
                slices.put(start, slice.subSlice(0, (int) (from - start)));
            }
            if (end > to) {
                slices.put(to, slice.subSlice((int) (to - start), (int) (end - to)));
            }
        }
        Map.Entry<Long, Slice> last = slices.lowerEntry(to);
        if (last != null && last.getKey() >= from) {
            Slice slice = last.getValue();
            long end = last.getKey() + slice.length();
            if (end > to) {
                slices.put(to, slice.subSlice((int) (to - last.getKey()), (int) (end - to)));
            }
        }
        slices.subMap(from, to).clear();
    }

    /** Fills the buffer from a position up to the length; returns the bytes read. */
    int read(long position, ByteBuffer target) {
        int readLength = (int) Math.max(0, Math.min(target.remaining(), length - position));
        long cursor = position;
        long end = position + readLength;
        Map.Entry<Long, Slice> entry = slices.floorEntry(position);
        if (entry == null || entry.getKey() + entry.getValue().length() <= position) {
            entry = slices.higherEntry(position);
        }
        while (cursor < end) {
            if (entry == null || entry.getKey() >= end) {
                putZeros(target, end - cursor);
                return readLength;
            }
            putZeros(target, entry.getKey() - cursor);
            cursor = Math.max(cursor, entry.getKey());
            Slice slice = entry.getValue();
            int skip = (int) (cursor - entry.getKey());
            int count = (int) Math.min(slice.length() - skip, end - cursor);
            target.put(slice.bytes(), slice.from() + skip, count);
            cursor += count;
            entry = slices.higherEntry(entry.getKey());
        }
        return readLength;
    }

    private static void putZeros(ByteBuffer target, long count) {
        for (long i = 0; i < count; i++) {
            target.put((byte) 0);
        }
    }

    /**
     * A read-only view of a range, which must lie inside the length. Joins the slices once if the range spans several.
     */
    ByteBuffer view(long position, int viewLength) {
        Map.Entry<Long, Slice> entry = slices.floorEntry(position);
        if (entry == null
                || position + viewLength > entry.getKey() + entry.getValue().length()) {
            mergeSlices();
            entry = Map.entry(
                    0L,
                    slices.isEmpty()
                            ? Slice.of(new byte[0])
                            : slices.firstEntry().getValue());
        }
        Slice slice = entry.getValue();
        int start = slice.from() + (int) (position - entry.getKey());
        return ByteBuffer.wrap(slice.bytes(), start, viewLength).slice().asReadOnlyBuffer();
    }

    private void mergeSlices() {
        byte[] merged = new byte[Math.toIntExact(length)];
        read(0, ByteBuffer.wrap(merged));
        slices.clear();
        if (merged.length > 0) {
            slices.put(0L, Slice.of(merged));
        }
    }

    /** Inverts one bit; the offset lies inside the length. */
    void flipBit(long offset, int bit) {
        ByteBuffer singleByte = ByteBuffer.allocate(1);
        read(offset, singleByte);
        byte[] flipped = {(byte) (singleByte.get(0) ^ (1 << bit))};
        write(offset, Slice.of(flipped));
    }
}
