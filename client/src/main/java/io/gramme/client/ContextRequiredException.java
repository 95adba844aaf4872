package io.gramme.client;

/** Thrown if the bucket requires a causal context and the write did not provide one (428). */
public final class ContextRequiredException extends GrammeException {
    private static final long serialVersionUID = 1L;

    ContextRequiredException(Failure failure) {
        super(failure);
    }
}
