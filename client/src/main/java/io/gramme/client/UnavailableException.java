package io.gramme.client;

/**
 * Thrown if too few replicas are available (503), or if the node currently cannot serve requests.
 * {@link Failure#required()} and {@link Failure#received()} give the replica counts.
 */
public sealed class UnavailableException extends GrammeException permits RegionNotServingException {
    private static final long serialVersionUID = 1L;

    UnavailableException(Failure failure) {
        super(failure);
    }
}
