package io.gramme.client;

/**
 * Thrown if the client's region does not accept requests, because it is still being filled or is leaving the cluster
 * (503). Connect to another region, or name one in {@link GrammeClient.Builder#failover}.
 */
public final class RegionNotServingException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    RegionNotServingException(Failure failure) {
        super(failure);
    }
}
