package io.gramme.node.cluster.transport;

import java.util.Arrays;

/** Encodes and decodes messages, for both the sockets and the simulator. Confined to one event loop. */
public interface MessageCodec {
    /** The length reported for a message above {@link WireLimits#MAX_MESSAGE_BYTES}, which is not encoded. */
    int TOO_LARGE = Integer.MAX_VALUE;

    /**
     * Encodes a message at the start of this codec's buffer, where it stays valid until the next call.
     *
     * @return the encoded length in bytes, 1..{@link WireLimits#MAX_MESSAGE_BYTES}, or {@link #TOO_LARGE}
     */
    int encodeToBuffer(Message message);

    /** Returns the buffer with the last result of {@link #encodeToBuffer}. Call it at most once for each result. */
    byte[] buffer();

    /** Encodes a message that is known to fit into a new array. */
    default byte[] encode(Message message) {
        int length = encodeToBuffer(message);
        return Arrays.copyOf(buffer(), length);
    }

    /**
     * Decodes exactly one message that fills the range. Allocates at most a small multiple of the range's length, and
     * keeps no reference to the array.
     *
     * @throws MalformedMessage if the bytes are not exactly one valid message
     */
    Message decode(byte[] bytes, int offset, int length) throws MalformedMessage;

    /** The bytes are not a valid message, because of corruption, a version mismatch or an attack. */
    final class MalformedMessage extends Exception {
        private static final long serialVersionUID = 1L;

        public MalformedMessage(String message) {
            super(message);
        }

        public MalformedMessage(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
