package io.gramme.node.store.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The port for the compression of a packed segment's blocks. An empty dictionary means none. Thread-safe. */
public interface BlockCodec {
    /** Returns a dictionary for blocks like the samples, which is empty if they have nothing to learn from. */
    byte[] train(List<byte[]> samples, int maxBytes);

    /** Compresses each block on its own. A result may be longer than its block. */
    List<byte[]> compress(List<byte[]> blocks, byte[] dictionary) throws IOException;

    /** @throws IOException if the dictionary is invalid */
    Decoder decoder(byte[] dictionary) throws IOException;

    /** Holds a dictionary in native memory. Thread-safe, but it must not be closed while it is in use. */
    interface Decoder extends AutoCloseable {
        /** Returns whether the input is valid and has filled the rest of the block exactly. Both have arrays. */
        boolean decode(ByteBuffer input, ByteBuffer block);

        @Override
        void close();
    }
}
