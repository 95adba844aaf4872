package io.gramme.node.cluster.transport.wire;

/** A byte stream to a peer. No call blocks, or throws because of a network fault. Confined to one event loop. */
public interface Pipe {
    /** Starts reading. Call once, immediately after the pipe is created. */
    void open(Events events);

    /** Queues a copy of the bytes for sending. Ignored after {@link #close()}. */
    void write(byte[] bytes, int length);

    /** Whether the write queue is over its limit. If so, {@link Events#onDrained()} follows. */
    boolean isFull();

    /** Stops reading, which applies backpressure to the peer. */
    void pause();

    void resume();

    /** Closes the stream after the queued writes. {@link Events#onClosed()} follows. */
    void close();

    /** The remote address, for logs. */
    String remote();

    /** The remote IP address, without the port. */
    String remoteHost();

    /**
     * The channel binding, which a man in the middle cannot reproduce: the SHA-256 of the acceptor's certificate
     * ("tls-server-end-point", RFC 5929). Empty for a plaintext stream and until the TLS handshake completes, which
     * happens before the first byte arrives.
     */
    byte[] tlsChannelBinding();

    /** A pipe's events, delivered on its event loop. */
    interface Events {
        void onBytes(Incoming bytes);

        /** The stream failed for a reason other than the network. {@link #onClosed()} follows. */
        void onBroken(String reason);

        /** {@link #isFull()} has become false. */
        void onDrained();

        /** Either side has closed the stream. This is the last event. */
        void onClosed();
    }

    /** Received bytes, valid only during the event. */
    interface Incoming {
        int length();

        /** Copies the bytes from..to-1 into an array. */
        void copy(int from, int to, byte[] target, int offset);
    }
}
