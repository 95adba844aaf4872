package io.gramme.client;

/**
 * Thrown if a write that rejects siblings would have created one, or if a write would exceed the sibling limit (409).
 * Read the key, merge its values and write again. {@link Failure#context()} holds the key's context.
 *
 * <p>Also thrown if a write with a context would remove or replace a document's counter that has changed since.
 *
 * <p>Also thrown if a change of a strong key finds a lock under its name, or an acquire finds an ordinary value.
 */
public sealed class ConflictException extends GrammeException permits FencedException, LockHeldException {
    private static final long serialVersionUID = 1L;

    ConflictException(Failure failure) {
        super(failure);
    }
}
