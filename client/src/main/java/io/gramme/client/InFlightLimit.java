package io.gramme.client;

/**
 * The number of requests that a client may have in flight to one node. It adapts like TCP's congestion window (RFC
 * 5681): it shrinks by a quarter when the node sheds load, and grows by one for each window of completed requests. The
 * excess then waits in the client, so an overloaded node spends its time on requests and not on rejections. Guarded by
 * its {@link Node}.
 */
final class InFlightLimit {
    /** So few requests overload no node. */
    static final int MIN_REQUESTS = 16;

    private static final double DECREASE = 0.75;

    /** After so long without a rejection the limit is outdated, and a client with few requests would keep it for hours. */
    private static final long EXPIRY_NANOS = 30_000_000_000L;

    private final int maxRequests;
    private double requests;
    private long decreasedNanos;

    InFlightLimit(int maxRequests) {
        this.maxRequests = maxRequests;
        this.requests = maxRequests;
    }

    int requests() {
        return (int) requests;
    }

    void onCompleted(long nowNanos) {
        boolean isOutdated = nowNanos - decreasedNanos >= EXPIRY_NANOS;
        requests = isOutdated ? maxRequests : Math.min(maxRequests, requests + 1 / requests);
    }

    /** Ignores a request that was sent before the last decrease, because that decrease has had no effect on it. */
    void onOverloaded(long startNanos, long nowNanos) {
        if (requests == maxRequests || startNanos - decreasedNanos >= 0) {
            decreasedNanos = nowNanos;
            requests = Math.max(Math.min(MIN_REQUESTS, maxRequests), requests * DECREASE);
        }
    }
}
