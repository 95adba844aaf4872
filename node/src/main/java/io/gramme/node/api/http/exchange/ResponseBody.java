package io.gramme.node.api.http.exchange;

import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;

/**
 * Bytes for a client, in parts that are freed as {@link Output} sends them. The JSON of a key's siblings can take an
 * eighth of the heap, and G1 may find no room for such an array even if half of the heap is free. Not thread-safe.
 */
public final class ResponseBody extends OutputStream {
    /** G1 can move arrays of this size, and a connection copies only one of them at a time to direct memory. */
    public static final int PART_BYTES = 64 << 10;

    private static final byte[] EMPTY = {};

    private final ArrayDeque<byte[]> fullParts = new ArrayDeque<>(0);
    private byte[] lastPart = EMPTY;
    private int lastPartBytes;
    private int length;

    /** Returns a body with a copy of these bytes. */
    public static ResponseBody of(byte[] bytes, int offset, int count) {
        ResponseBody body = new ResponseBody();
        body.write(bytes, offset, count);
        return body;
    }

    public static ResponseBody of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        for (int done = 0; done < count; ) {
            if (lastPartBytes == PART_BYTES) {
                fullParts.add(lastPart);
                lastPart = new byte[Math.min(count - done, PART_BYTES)];
                lastPartBytes = 0;
            }
            int added = Math.min(count - done, PART_BYTES - lastPartBytes);
            if (lastPartBytes + added > lastPart.length) {
                lastPart = Arrays.copyOf(lastPart, Math.min(PART_BYTES, 2 * lastPartBytes + added));
            }
            System.arraycopy(bytes, offset + done, lastPart, lastPartBytes, added);
            lastPartBytes += added;
            done += added;
        }
        length = Math.addExact(length, count);
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    /** The number of bytes that have not been taken. */
    public int length() {
        return length;
    }

    /** Removes and returns the first part, which is empty if the body is. */
    public byte[] takePart() {
        byte[] part;
        if (fullParts.isEmpty()) {
            part = lastPartBytes == lastPart.length ? lastPart : Arrays.copyOf(lastPart, lastPartBytes);
            lastPart = EMPTY;
            lastPartBytes = 0;
        } else {
            part = Objects.requireNonNull(fullParts.poll());
        }
        length -= part.length;
        return part;
    }

    /** Removes all bytes and returns them in one array, for a body that is known to be small. */
    public byte[] takeAll() {
        if (fullParts.isEmpty()) {
            return takePart();
        }
        byte[] joined = new byte[length];
        while (length > 0) {
            int offset = joined.length - length;
            byte[] part = takePart();
            System.arraycopy(part, 0, joined, offset, part.length);
        }
        return joined;
    }
}
