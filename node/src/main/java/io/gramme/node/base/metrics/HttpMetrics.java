package io.gramme.node.base.metrics;

/** Metrics of the HTTP servers. */
public interface HttpMetrics {
    /** Records nothing. */
    HttpMetrics NONE = new HttpMetrics() {};

    /**
     * A request has completed, or its connection closed first.
     *
     * @param route the route's pattern from a fixed set, such as {@code /v1/kv}; never the requested path
     * @param method the upper-case method, or {@code OTHER} for an unknown one
     * @param status 100 to 599
     * @param nanos the time from the arrival of the headers to the end of the response
     */
    default void responded(String route, String method, int status, long nanos) {}

    /** A connection to the data or the admin port was opened. */
    default void connectionOpened() {}

    /** A connection to the data or the admin port was closed. */
    default void connectionClosed() {}
}
