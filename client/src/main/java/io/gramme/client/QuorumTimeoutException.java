package io.gramme.client;

/** Thrown if the server (504) or the client timed out before a quorum responded. A write may have succeeded. */
public final class QuorumTimeoutException extends GrammeException {
    private static final long serialVersionUID = 1L;

    QuorumTimeoutException(Failure failure) {
        super(failure);
    }
}
