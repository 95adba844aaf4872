package io.gramme.client;

/**
 * Thrown if a write would grow a document beyond 4,096 fields and elements, or beyond the bucket's {@code
 * maxValueBytes} (409 {@code document-too-large}). Removals and increments of existing counters still succeed.
 */
public final class DocumentTooLargeException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    DocumentTooLargeException(Failure failure) {
        super(failure);
    }
}
