package io.gramme.common.stream;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Parses frames from a connection's bytes, regardless of how they are split into chunks. Not thread-safe. */
public final class FrameReader {
    private static final int LENGTH_BYTES = 4;
    private static final int ID_BYTES = 4;
    private static final int HEADER_BYTES = LENGTH_BYTES + 1 + ID_BYTES;
    private static final byte[] NO_BYTES = {};

    private final int maxBytes;
    /** The current chunk, consumed up to {@link #position}, or the start of a frame retained between chunks. */
    private byte[] bytes = NO_BYTES;

    /** Whether {@link #bytes} is this reader's own buffer rather than a borrowed chunk. */
    private boolean ownsBuffer;

    private int position;
    private int end;
    private boolean failed;

    /** The bytes of a skipped frame that have not arrived yet. */
    private int bytesToSkip;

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
        if (position == end) {
            bytes = chunk;
            ownsBuffer = false;
            position = Math.min(bytesToSkip, length);
            bytesToSkip -= position;
            end = length;
            return;
        }
        if (end + length > bytes.length) {
            // Doubling beyond the frame's end would allocate up to twice its size.
            long usefulBytes = (long) position + LENGTH_BYTES + incompleteLength() + length;
            bytes = Arrays.copyOf(bytes, (int) Math.max(end + length, Math.min(2L * bytes.length, usefulBytes)));
        }
        System.arraycopy(chunk, 0, bytes, end, length);
        end += length;
    }

    /** The next complete frame, or {@code null} if more input is needed. */
    public @Nullable Frame next() {
        if (failed) {
            return null;
        }
        int remaining = end - position;
        if (remaining >= LENGTH_BYTES) {
            int length = intAt(position, LENGTH_BYTES);
            if (length < 0 || length > maxBytes) {
                return fail("a frame of " + Integer.toUnsignedString(length) + " bytes, at most " + maxBytes);
            }
            if (remaining - LENGTH_BYTES >= length) {
                FrameCursor cursor = new FrameCursor(position + LENGTH_BYTES, position + LENGTH_BYTES + length);
                position = cursor.end;
                try {
                    return cursor.readFrame();
                } catch (MalformedFrameException e) {
                    return fail(e.getMessage());
                }
            }
        }
        retainRemaining(remaining);
        return null;
    }

    /** After {@link #next} has returned {@code null}: the length of the incomplete frame, or 0 until its id is known. */
    public int incompleteLength() {
        return end - position < HEADER_BYTES ? 0 : intAt(position, LENGTH_BYTES);
    }

    /** After {@link #next} has returned {@code null}: whether the input so far ends within a frame. */
    public boolean isInFrame() {
        return position < end || bytesToSkip > 0;
    }

    /** Like {@link #incompleteLength}: the target of an incomplete request, or as much of it as has arrived. */
    public String incompleteTarget() {
        int from = position + HEADER_BYTES + 1 + Short.BYTES;
        return from > end
                ? ""
                : new String(
                        bytes,
                        from,
                        Math.min(intAt(from - Short.BYTES, Short.BYTES), end - from),
                        StandardCharsets.ISO_8859_1);
    }

    /** Discards the incomplete frame, including its bytes that arrive later, and returns its id. */
    public int skipIncomplete() {
        int id = intAt(position + HEADER_BYTES - ID_BYTES, ID_BYTES);
        bytesToSkip = LENGTH_BYTES + incompleteLength() - (end - position);
        position = end;
        retainRemaining(0);
        return id;
    }

    private void retainRemaining(int remaining) {
        if (ownsBuffer && position == 0 && remaining > 0) {
            return;
        }
        bytes = remaining == 0 ? NO_BYTES : Arrays.copyOfRange(bytes, position, end);
        ownsBuffer = true;
        position = 0;
        end = remaining;
    }

    private Frame fail(String reason) {
        failed = true;
        bytes = NO_BYTES;
        position = 0;
        end = 0;
        return new Frame.Malformed(reason);
    }

    private int intAt(int from, int size) {
        int value = 0;
        for (int i = from; i < from + size; i++) {
            value = (value << 8) | (bytes[i] & 0xff);
        }
        return value;
    }

    /** Aborts the parsing of a frame at the first error. */
    private static final class MalformedFrameException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedFrameException(String reason) {
            super(reason, null, false, false);
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }
    }

    /** A cursor over the bytes of one frame. */
    private final class FrameCursor {
        private int position;
        private final int end;

        FrameCursor(int position, int end) {
            this.position = position;
            this.end = end;
        }

        Frame readFrame() throws MalformedFrameException {
            int kind = readInt(1, "its kind");
            int id = readInt(4, "its id");
            return switch (kind) {
                case FrameWriter.REQUEST ->
                    new Frame.Request(id, readMethod(), readText("its target"), readFields(), remainingBytes());
                case FrameWriter.RESPONSE ->
                    new Frame.Response(id, readInt(2, "its status"), readFields(), remainingBytes());
                case FrameWriter.CANCEL -> requireEnd(new Frame.Cancel(id));
                case FrameWriter.PING -> requireEnd(new Frame.Ping(id));
                case FrameWriter.PONG -> requireEnd(new Frame.Pong(id));
                case FrameWriter.LIMITS ->
                    requireEnd(new Frame.Limits(readInt(4, "its requests"), readInt(4, "its bytes")));
                case FrameWriter.RING_CHANGED -> requireEnd(new Frame.RingChanged(readText("its epoch")));
                case FrameWriter.DRAINING -> requireEnd(new Frame.Draining());
                default -> new Frame.Unknown(kind, id);
            };
        }

        private Frame requireEnd(Frame frame) throws MalformedFrameException {
            if (position != end) {
                throw new MalformedFrameException((end - position) + " trailing bytes in a frame without a body");
            }
            return frame;
        }

        private String readMethod() throws MalformedFrameException {
            int code = readInt(1, "its method");
            if (code < 1 || code > FrameWriter.METHODS.size()) {
                throw new MalformedFrameException("unknown method " + code);
            }
            return FrameWriter.METHODS.get(code - 1);
        }

        private Fields readFields() throws MalformedFrameException {
            int count = readInt(1, "its number of fields");
            Fields fields = new Fields(Math.min(count, (end - position) / 3));
            for (int i = 0; i < count; i++) {
                int code = readInt(1, "a field's name");
                if (code != 0 && !FieldNames.isKnown(code)) {
                    throw new MalformedFrameException("unknown field " + code);
                }
                String name =
                        code == 0 ? readText(readInt(1, "a name's length"), "a field's name") : FieldNames.name(code);
                fields.add(name, readText("a field's value"));
            }
            return fields;
        }

        private String readText(String description) throws MalformedFrameException {
            return readText(readInt(2, description), description);
        }

        private String readText(int length, String description) throws MalformedFrameException {
            int start = advance(length, description);
            return new String(bytes, start, length, StandardCharsets.ISO_8859_1);
        }

        private int readInt(int size, String description) throws MalformedFrameException {
            return FrameReader.this.intAt(advance(size, description), size);
        }

        private int advance(int length, String description) throws MalformedFrameException {
            if (length > end - position) {
                throw new MalformedFrameException("a frame ends before " + description);
            }
            int start = position;
            position += length;
            return start;
        }

        private byte[] remainingBytes() {
            return Arrays.copyOfRange(bytes, position, end);
        }
    }
}
