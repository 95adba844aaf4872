package io.gramme.common.stream;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Parses frames from a connection's bytes, regardless of how they are split into chunks. Not thread-safe. */
public final class FrameReader {
    private static final int LENGTH_BYTES = 4;
    private static final byte[] NOTHING = {};

    private final int maxBytes;
    /** The current chunk, consumed up to {@link #at}, or the start of a frame retained between chunks. */
    private byte[] bytes = NOTHING;

    /** Whether {@link #bytes} is this reader's own buffer rather than a borrowed chunk. */
    private boolean ownsBuffer;

    private int at;
    private int end;
    private boolean broken;

    /** @param maxBytes the maximum size of a frame, excluding its length field */
    public FrameReader(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Supplies the next chunk of input.
     *
     * @param chunk must not be modified until {@link #next} returns {@code null}
     * @param length the number of valid bytes at the start of the chunk
     */
    public void feed(byte[] chunk, int length) {
        if (at == end) {
            bytes = chunk;
            ownsBuffer = false;
            at = 0;
            end = length;
            return;
        }
        if (end + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end + length, 2 * bytes.length));
        }
        System.arraycopy(chunk, 0, bytes, end, length);
        end += length;
    }

    /** The next complete frame, or {@code null} if more input is needed. */
    public @Nullable Frame next() {
        if (broken) {
            return null;
        }
        int left = end - at;
        if (left >= LENGTH_BYTES) {
            int length = number(at, LENGTH_BYTES);
            if (length < 0 || length > maxBytes) {
                return broken("a frame of " + Integer.toUnsignedString(length) + " bytes, at most " + maxBytes);
            }
            if (left - LENGTH_BYTES >= length) {
                Content content = new Content(at + LENGTH_BYTES, at + LENGTH_BYTES + length);
                at = content.end;
                try {
                    return content.frame();
                } catch (Unreadable reason) {
                    return broken(reason.getMessage());
                }
            }
        }
        keepRemaining(left);
        return null;
    }

    private void keepRemaining(int left) {
        if (ownsBuffer && at == 0 && left > 0) {
            return;
        }
        bytes = left == 0 ? NOTHING : Arrays.copyOfRange(bytes, at, end);
        ownsBuffer = true;
        at = 0;
        end = left;
    }

    private Frame broken(String reason) {
        broken = true;
        bytes = NOTHING;
        at = 0;
        end = 0;
        return new Frame.Malformed(reason);
    }

    private int number(int from, int size) {
        int value = 0;
        for (int i = from; i < from + size; i++) {
            value = (value << 8) | (bytes[i] & 0xff);
        }
        return value;
    }

    /** Aborts the parsing of a frame at the first error. */
    private static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1;

        Unreadable(String reason) {
            super(reason, null, false, false);
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }
    }

    /** A cursor over the bytes of one frame. */
    private final class Content {
        private int from;
        private final int end;

        Content(int from, int end) {
            this.from = from;
            this.end = end;
        }

        Frame frame() throws Unreadable {
            int kind = number(1, "its kind");
            int id = number(4, "its id");
            return switch (kind) {
                case FrameWriter.REQUEST ->
                    new Frame.Request(id, method(), text("its target"), fields(), remainingBytes());
                case FrameWriter.RESPONSE ->
                    new Frame.Response(id, number(2, "its status"), fields(), remainingBytes());
                case FrameWriter.CANCEL -> whole(new Frame.Cancel(id));
                case FrameWriter.PING -> whole(new Frame.Ping(id));
                case FrameWriter.PONG -> whole(new Frame.Pong(id));
                case FrameWriter.LIMITS -> whole(new Frame.Limits(number(4, "its requests"), number(4, "its bytes")));
                case FrameWriter.RING_CHANGED -> whole(new Frame.RingChanged(text("its epoch")));
                case FrameWriter.DRAINING -> whole(new Frame.Draining());
                default -> new Frame.Unknown(kind, id);
            };
        }

        private Frame whole(Frame frame) throws Unreadable {
            if (from != end) {
                throw new Unreadable((end - from) + " trailing bytes in a frame without a body");
            }
            return frame;
        }

        private String method() throws Unreadable {
            int code = number(1, "its method");
            if (code < 1 || code > FrameWriter.METHODS.size()) {
                throw new Unreadable("unknown method " + code);
            }
            return FrameWriter.METHODS.get(code - 1);
        }

        private Fields fields() throws Unreadable {
            int count = number(1, "its number of fields");
            Fields fields = new Fields(Math.min(count, (end - from) / 3));
            for (int i = 0; i < count; i++) {
                int code = number(1, "a field's name");
                if (code != 0 && !FieldNames.isKnown(code)) {
                    throw new Unreadable("unknown field " + code);
                }
                String name = code == 0 ? text(number(1, "a name's length"), "a field's name") : FieldNames.name(code);
                fields.add(name, text("a field's value"));
            }
            return fields;
        }

        private String text(String description) throws Unreadable {
            return text(number(2, description), description);
        }

        private String text(int length, String description) throws Unreadable {
            int start = take(length, description);
            return new String(bytes, start, length, StandardCharsets.ISO_8859_1);
        }

        private int number(int size, String description) throws Unreadable {
            return FrameReader.this.number(take(size, description), size);
        }

        private int take(int length, String description) throws Unreadable {
            if (length > end - from) {
                throw new Unreadable("a frame ends before " + description);
            }
            int start = from;
            from += length;
            return start;
        }

        private byte[] remainingBytes() {
            return Arrays.copyOfRange(bytes, from, end);
        }
    }
}
