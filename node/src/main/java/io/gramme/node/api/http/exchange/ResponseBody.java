package io.gramme.node.api.http.exchange;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A response's body in parts. The JSON of a key's siblings can take an eighth of the heap, and G1 may find no room for
 * such an array even if half of the heap is free.
 */
public final class ResponseBody extends OutputStream {
    private static final int MAX_JOINED_BYTES = 8 << 20;

    /** G1 cannot move an array of half a region or more. */
    private static final int MAX_PART_BYTES = 64 << 10;

    private final List<byte[]> parts = new ArrayList<>(1);
    private int length;

    /** Wraps the array without copying it. */
    static ResponseBody of(byte[] bytes) {
        return new ResponseBody().add(bytes);
    }

    private ResponseBody add(byte[] part) {
        parts.add(part);
        length = Math.addExact(length, part.length);
        return this;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        for (int from = offset; from < offset + count; from += MAX_PART_BYTES) {
            add(Arrays.copyOfRange(bytes, from, Math.min(from + MAX_PART_BYTES, offset + count)));
        }
    }

    @Override
    public void write(int value) {
        add(new byte[] {(byte) value});
    }

    public int length() {
        return length;
    }

    public List<byte[]> parts() {
        return parts;
    }

    void sendTo(Call call, int status) {
        if (parts.size() == 1 || length <= MAX_JOINED_BYTES) {
            call.respond(status, join());
        } else {
            call.respondInParts(status, this);
        }
    }

    byte[] join() {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        byte[] joined = new byte[length];
        int offset = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, joined, offset, part.length);
            offset += part.length;
        }
        return joined;
    }
}
