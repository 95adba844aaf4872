package io.gramme.client;

/** Thrown if the access token is missing or invalid (401), or does not permit the operation (403). */
public final class AuthException extends GrammeException {
    private static final long serialVersionUID = 1L;

    AuthException(Failure failure) {
        super(failure);
    }
}
