package io.gramme.client.transport;

/** A request that got no response. {@link #sent()} reports whether it may have reached the node. */
public final class WireException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean sent;
    private final boolean timeout;

    /**
     * Creates an exception.
     *
     * @param sent false only if the request cannot have reached the node, as with a refused connection
     * @param timeout whether the cause was a timeout rather than a connection failure
     */
    public WireException(String message, boolean sent, boolean timeout) {
        super(message);
        this.sent = sent;
        this.timeout = timeout;
    }

    public boolean sent() {
        return sent;
    }

    public boolean timeout() {
        return timeout;
    }
}
