package io.gramme.client.transport;

import io.gramme.client.tls.TlsFault;
import java.net.URI;
import java.util.Optional;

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

    /** Describes the failure of a connection. {@code written} is whether any of the request may have been written. */
    static WireException of(URI node, Throwable cause, boolean written) {
        Optional<TlsFault> fault = TlsFault.of(cause);
        // The node rejects a client certificate only after the client has started to send.
        boolean sent = written && fault.orElse(TlsFault.OTHER) == TlsFault.OTHER;
        String description = fault.filter(tlsFault -> tlsFault != TlsFault.OTHER)
                .map(TlsFault::words)
                .orElse(String.valueOf(cause.getMessage()));
        WireException failure = new WireException(node + ": " + description, sent, false);
        if (fault.isPresent()) {
            // The cause lets callers classify the failure with TlsFault.of.
            failure.initCause(cause);
        }
        return failure;
    }

    public boolean sent() {
        return sent;
    }

    public boolean timeout() {
        return timeout;
    }
}
