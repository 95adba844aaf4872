package io.gramme.common.stream;

import java.util.Arrays;
import java.util.List;

/** Encodes frames into an internal buffer until they are {@linkplain #drain taken}. Not thread-safe. */
public final class FrameWriter {
    /** A method's wire code is its one-based position in this list. */
    static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS");

    static final int REQUEST = 1;
    static final int RESPONSE = 2;
    static final int CANCEL = 3;
    static final int PING = 4;
    static final int PONG = 5;
    static final int LIMITS = 6;
    static final int RING_CHANGED = 7;
    static final int DRAINING = 8;

    private static final int MAX_TEXT_LENGTH = 0xffff;
    private static final int MAX_NAME_LENGTH = 0xff;
    private static final int MAX_FIELDS = 0xff;
    private static final int RETAINED_BYTES = 1 << 16;

    private final int retainedBytes;
    private byte[] bytes = new byte[0];
    private int end;

    public FrameWriter() {
        this(RETAINED_BYTES);
    }

    /** @param retainedBytes the largest buffer, in bytes, to retain for reuse; typically the size of one batch */
    public FrameWriter(int retainedBytes) {
        this.retainedBytes = retainedBytes;
    }

    /**
     * Appends a frame.
     *
     * @throws IllegalArgumentException if the frame cannot be encoded: an unknown method, a string of more than 65535
     *     characters or outside ISO 8859-1, or more than 255 fields
     */
    public void write(Frame frame) {
        write(frame, 0);
    }

    /** Appends the start of a frame. The caller must drain this writer, and then send the rest of the frame's body. */
    public void write(Frame frame, int remainingBytes) {
        int start = end;
        end += 4;
        boolean complete = false;
        try {
            ensureCapacity(0);
            putContent(frame);
            complete = true;
        } finally {
            if (!complete) {
                // Roll back, even after OutOfMemoryError, or the next frame would be read as part of this one.
                end = start;
            }
        }
        int length = end - start - 4 + remainingBytes;
        for (int i = 0; i < 4; i++) {
            bytes[start + i] = (byte) (length >>> (24 - 8 * i));
        }
    }

    private void putContent(Frame frame) {
        if (frame instanceof Frame.Request request) {
            putHeader(REQUEST, request.id());
            int method = METHODS.indexOf(request.method()) + 1;
            if (method == 0) {
                throw new IllegalArgumentException("unsupported method: " + request.method());
            }
            put(method);
            putText(request.target());
            putFields(request.fields());
            put(request.body());
        } else if (frame instanceof Frame.Response response) {
            putHeader(RESPONSE, response.id());
            putShort(response.status());
            putFields(response.fields());
            put(response.body());
        } else if (frame instanceof Frame.Cancel cancel) {
            putHeader(CANCEL, cancel.id());
        } else if (frame instanceof Frame.Ping ping) {
            putHeader(PING, ping.id());
        } else if (frame instanceof Frame.Pong pong) {
            putHeader(PONG, pong.id());
        } else if (frame instanceof Frame.Limits limits) {
            putHeader(LIMITS, 0);
            putInt(limits.maxRequests());
            putInt(limits.bytes());
        } else if (frame instanceof Frame.RingChanged ring) {
            putHeader(RING_CHANGED, 0);
            putText(ring.epoch());
        } else if (frame instanceof Frame.Draining) {
            putHeader(DRAINING, 0);
        } else {
            throw new IllegalArgumentException("this kind of frame cannot be sent: " + frame);
        }
    }

    private void putHeader(int kind, int id) {
        put(kind);
        putInt(id);
    }

    private void putFields(Fields fields) {
        if (fields.size() > MAX_FIELDS) {
            throw new IllegalArgumentException(fields.size() + " header fields, at most " + MAX_FIELDS);
        }
        put(fields.size());
        fields.forEach((name, value) -> {
            int code = FieldNames.code(name);
            put(code);
            if (code == 0) {
                if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
                    throw new IllegalArgumentException("a header field name is empty or too long: " + name);
                }
                put(name.length());
                putLatin1(name);
            }
            putText(value);
        });
    }

    private void putText(String text) {
        if (text.length() > MAX_TEXT_LENGTH) {
            throw new IllegalArgumentException(
                    "a string of " + text.length() + " characters, at most " + MAX_TEXT_LENGTH);
        }
        putShort(text.length());
        putLatin1(text);
    }

    private void putLatin1(String text) {
        int length = text.length();
        ensureCapacity(length);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c > 0xff) {
                throw new IllegalArgumentException("a header field contains a character outside ISO 8859-1: " + c);
            }
            bytes[end++] = (byte) c;
        }
    }

    private void put(int value) {
        ensureCapacity(1);
        bytes[end++] = (byte) value;
    }

    private void putShort(int value) {
        put(value >>> 8);
        put(value);
    }

    private void putInt(int value) {
        putShort(value >>> 16);
        putShort(value);
    }

    private void put(byte[] source) {
        ensureCapacity(source.length);
        System.arraycopy(source, 0, bytes, end, source.length);
        end += source.length;
    }

    private void ensureCapacity(int extraBytes) {
        if (end + extraBytes > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end + extraBytes, Math.max(512, 2 * bytes.length)));
        }
    }

    /** The number of buffered bytes. */
    public int length() {
        return end;
    }

    /** Returns a copy of the buffered frames and clears the buffer. */
    public byte[] drain() {
        byte[] copy = Arrays.copyOf(bytes, end);
        reset();
        return copy;
    }

    /** Passes the buffer to the sink without copying, then clears it. The sink must not retain it. */
    public void drainTo(FrameSink sink) {
        sink.accept(bytes, end);
        reset();
    }

    private void reset() {
        end = 0;
        if (bytes.length > retainedBytes) {
            bytes = new byte[0];
        }
    }

    /** Sends or copies encoded frames. */
    @FunctionalInterface
    public interface FrameSink {
        void accept(byte[] frames, int length);
    }
}
