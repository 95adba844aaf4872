package io.gramme.client;

/**
 * Thrown if the request is invalid (4xx), for example because of a bad parameter, an excessive size or the context of
 * another key. Retrying does not help.
 *
 * <p>Also thrown if the cluster is too old for collections, documents, change feeds, clear or count. The
 * {@linkplain Failure#type() type} is then {@code older-members}, or {@code no-such-route} or
 * {@code method-not-allowed} from a node of release 0.3.0 or older.
 *
 * <p>A bucket's policy causes the types {@code quota-exceeded}, {@code bucket-closed}, {@code bucket-dropped} and
 * {@code bucket-protected}.
 */
public sealed class InvalidRequestException extends GrammeException
        permits CounterOverflowException, CursorTooOldException, DocumentTooLargeException, WrongTypeException {
    private static final long serialVersionUID = 1L;

    InvalidRequestException(Failure failure) {
        super(failure);
    }
}
