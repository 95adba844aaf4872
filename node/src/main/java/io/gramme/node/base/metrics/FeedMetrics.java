package io.gramme.node.base.metrics;

/** Metrics of the change feeds that a node serves. */
public interface FeedMetrics {
    /** Records nothing. */
    FeedMetrics NONE = new FeedMetrics() {};

    default void opened() {}

    default void closed() {}

    /** A member reported this many frames. */
    default void noticesReceived(int notices) {}

    /** A page was sent. */
    default void delivered(int events, long lagMillis) {}

    default void cursorTooOld() {}
}
