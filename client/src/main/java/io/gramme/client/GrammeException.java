package io.gramme.client;

/**
 * The base class of all request failures. The subclass identifies the cause, and {@link #outcome()} reports whether a
 * write may have been applied.
 */
public abstract sealed class GrammeException extends RuntimeException
        permits AuthException,
                ConflictException,
                ContextRequiredException,
                InvalidRequestException,
                OverloadedException,
                PreconditionFailedException,
                QuorumTimeoutException,
                SiblingsException,
                StaleReadException,
                TransportException,
                UnavailableException {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    GrammeException(Failure failure) {
        super(failure.message());
        this.failure = failure;
    }

    /** Returns the details of the failure. */
    public Failure failure() {
        return failure;
    }

    /** Returns the possible effect of all attempts together. */
    public Outcome outcome() {
        return failure.outcome();
    }

    /** Returns whether the same request may succeed later. */
    public boolean retryable() {
        return failure.retryable();
    }

    /** Returns the server's identifier for the last attempt, or {@code -} if there is none. */
    public String requestId() {
        return failure.requestId();
    }
}
