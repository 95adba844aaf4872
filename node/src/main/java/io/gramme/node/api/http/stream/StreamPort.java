package io.gramme.node.api.http.stream;

import io.gramme.node.api.http.exchange.Output;

/**
 * The connection that carries a client stream. It passes input to {@link StreamSession#onBytes}, and reports when it is
 * {@linkplain StreamSession#onClosed closed}. Confined to the connection's event loop.
 */
public interface StreamPort extends Output.Socket {
    /** How long the bytes that are being passed to the session have waited in this node. */
    long waitedMillis();

    /** Reports a change without {@code Gramme-Start-By}, which only {@link #waitedMillis} keeps from starting late. */
    default void onChangeWithoutStartTime() {}

    /** Resumes or pauses reading; a pause applies backpressure to the client. Reading is initially on. */
    void setReading(boolean enabled);

    /** Closes the stream in an orderly way, after all output has been written. Further input is discarded. */
    void end();
}
