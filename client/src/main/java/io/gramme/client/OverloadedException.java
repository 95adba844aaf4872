package io.gramme.client;

/**
 * Thrown if the node or the client's own queue is at capacity, or if the access token has exceeded its rate limit. The
 * rejected attempt had no effect. {@link Failure#retryAfter()} may suggest how long to wait.
 */
public final class OverloadedException extends GrammeException {
    private static final long serialVersionUID = 1L;

    OverloadedException(Failure failure) {
        super(failure);
    }
}
