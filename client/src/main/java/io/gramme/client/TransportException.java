package io.gramme.client;

/** Thrown if no valid response arrived, for example because the connection was refused, reset or closed. */
public final class TransportException extends GrammeException {
    private static final long serialVersionUID = 1L;

    TransportException(Failure failure) {
        super(failure);
    }
}
