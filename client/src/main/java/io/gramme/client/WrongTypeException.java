package io.gramme.client;

/**
 * Thrown if an operation does not fit the field, such as an increment of a string, or if a patch is sent to a bucket
 * without {@code siblings: merge} (409 {@code wrong-type}). The message names the path or the bucket.
 */
public final class WrongTypeException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    WrongTypeException(Failure failure) {
        super(failure);
    }
}
