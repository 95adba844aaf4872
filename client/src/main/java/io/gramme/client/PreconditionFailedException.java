package io.gramme.client;

/** Thrown if {@code create} found an existing value, or if an ETag did not match (412). */
public final class PreconditionFailedException extends GrammeException {
    private static final long serialVersionUID = 1L;

    PreconditionFailedException(Failure failure) {
        super(failure);
    }
}
