package io.gramme.client;

/**
 * Thrown if a write that rejects siblings would have created one, or if a write would exceed the sibling limit (409).
 * Read the key, merge its values and write again. {@link Failure#context()} holds the key's context.
 */
public final class ConflictException extends GrammeException {
    private static final long serialVersionUID = 1L;

    ConflictException(Failure failure) {
        super(failure);
    }
}
