package io.gramme.node.api.http.stream;

import java.util.List;

/**
 * The connection that carries a client stream. It passes input to {@link StreamSession#onBytes}, and reports when it
 * becomes {@linkplain StreamSession#onWritable writable} again and when it is {@linkplain StreamSession#onClosed
 * closed}. Confined to the connection's event loop.
 */
public interface StreamPort {
    /** Sends the first {@code length} bytes. The caller may reuse the array after the call. */
    void send(byte[] bytes, int length);

    /** Sends several arrays, with no other output between them. */
    default void send(List<byte[]> parts) {
        parts.forEach(part -> send(part, part.length));
    }

    /** Returns the number of bytes still buffered because the client has not read them. */
    long unsentBytes();

    /** Resumes or pauses reading; a pause applies backpressure to the client. Reading is initially on. */
    void setReading(boolean enabled);

    /** Closes the stream once pending output has been delivered. Further input is discarded. */
    void end();

    /** Closes the stream immediately. */
    void close();
}
