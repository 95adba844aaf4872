package io.gramme.client;

/**
 * Thrown if a patch would take a counter beyond ±2<sup>59</sup> (409 {@code counter-overflow}).
 */
public final class CounterOverflowException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    CounterOverflowException(Failure failure) {
        super(failure);
    }
}
