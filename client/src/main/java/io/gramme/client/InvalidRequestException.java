package io.gramme.client;

/**
 * Thrown if the request is invalid (4xx), for example because of a bad parameter, an excessive size or the context of
 * another key. Retrying does not help.
 */
public final class InvalidRequestException extends GrammeException {
    private static final long serialVersionUID = 1L;

    InvalidRequestException(Failure failure) {
        super(failure);
    }
}
