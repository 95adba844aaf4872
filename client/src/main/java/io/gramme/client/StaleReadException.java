package io.gramme.client;

/** Thrown if no reachable replica has the versions that the {@link Session} has already seen (503 stale). */
public final class StaleReadException extends GrammeException {
    private static final long serialVersionUID = 1L;

    StaleReadException(Failure failure) {
        super(failure);
    }
}
