package io.gramme.node.cluster.transport.wire;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Splits a byte stream into frames. Each byte is copied once, into a buffer that holds at most one frame plus one read,
 * and frames are delivered in place. Not thread-safe.
 */
final class FrameReader {
    private static final int INITIAL_BYTES = 16 * 1024;

    private final CRC32C crc = new CRC32C();
    private byte[] buffer = new byte[INITIAL_BYTES];
    private int start;
    private int end;
    private int maxBodyBytes;

    /** @param maxBodyBytes the maximum body size, until {@link #setMaxBodyBytes} changes it */
    FrameReader(int maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    /** Sets the maximum body size, starting with the next frame. */
    void setMaxBodyBytes(int maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    /**
     * Consumes bytes and delivers the frames that they complete.
     *
     * @throws PeerProtocolException if a length or checksum is invalid; the rest of the stream cannot be trusted
     */
    void feed(Pipe.Incoming bytes, Sink sink) throws PeerProtocolException {
        int consumed = 0;
        while (consumed < bytes.length()) {
            ensureCapacity();
            int count = Math.min(buffer.length - end, bytes.length() - consumed);
            bytes.copy(consumed, consumed + count, buffer, end);
            consumed += count;
            end += count;
            if (!deliverFrames(sink)) {
                return;
            }
        }
    }

    private void ensureCapacity() {
        int needed = end - start >= FrameKind.HEADER_BYTES
                ? FrameKind.HEADER_BYTES + FrameBatch.readInt(buffer, start)
                : INITIAL_BYTES;
        if (start > 0) {
            System.arraycopy(buffer, start, buffer, 0, end - start);
            end -= start;
            start = 0;
        }
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(needed, buffer.length * 2));
        }
    }

    private boolean deliverFrames(Sink sink) throws PeerProtocolException {
        while (end - start >= FrameKind.HEADER_BYTES) {
            int length = FrameBatch.readInt(buffer, start);
            if (length < 1 || length > maxBodyBytes) {
                throw new PeerProtocolException(
                        "frame of " + Integer.toUnsignedString(length) + " bytes, allowed 1.." + maxBodyBytes);
            }
            int bodyStart = start + FrameKind.HEADER_BYTES;
            if (end - bodyStart < length) {
                break;
            }
            crc.reset();
            crc.update(buffer, bodyStart, length);
            if ((int) crc.getValue() != FrameBatch.readInt(buffer, start + 4)) {
                throw new PeerProtocolException("frame checksum mismatch");
            }
            start = bodyStart + length;
            if (!sink.onFrame(buffer, bodyStart, length)) {
                return false;
            }
        }
        if (start == end) {
            start = 0;
            end = 0;
        }
        return true;
    }

    /** Receives one frame's body in place, starting with its kind. The range is valid only during the call. */
    @FunctionalInterface
    interface Sink {
        /** @return whether to continue; {@code false} drops the rest of the stream */
        boolean onFrame(byte[] bytes, int offset, int length) throws PeerProtocolException;
    }

    /** The stream violates the peer protocol. */
    static final class PeerProtocolException extends Exception {
        private static final long serialVersionUID = 1L;

        PeerProtocolException(String message) {
            super(message, null, false, false);
        }
    }
}
