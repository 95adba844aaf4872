package io.gramme.node.base.metrics;

/** Metrics of the peer transport. */
public interface TransportMetrics {
    /** Records nothing. */
    TransportMetrics NONE = new TransportMetrics() {};

    /** A connection completed its handshake. */
    default void connectionOpened() {}

    /** An established connection was closed. */
    default void connectionClosed() {}

    /**
     * A handshake failed.
     *
     * @param reason the reason, in lower case with underscores
     */
    default void handshakeRefused(String reason) {}

    /** A connection was closed because of garbage, a bad checksum or a protocol violation. */
    default void streamBroken() {}

    /** An intact frame contained a message that could not be decoded. */
    default void messageMalformed() {}

    /** A request was not sent, because the peer's queue is full. */
    default void requestOverloaded() {}

    /** A batch of frames was written. */
    default void written(int bytes) {}

    /** Bytes were read from a connection. */
    default void read(int bytes) {}

    /** An oversized datagram was dropped. */
    default void datagramDropped() {}
}
