package io.gramme.node.base.metrics;

/** Metrics of hinted handoff. */
public interface HandoffMetrics {
    /** Records nothing. */
    HandoffMetrics NONE = new HandoffMetrics() {};

    /** Hints were stored on this node, or found on disk at startup. */
    default void stored(long hints, long bytes) {}

    /** Hints were delivered and removed. */
    default void replayed(long hints, long bytes) {}

    /** Hints were dropped undelivered. */
    default void dropped(DropReason reason, long hints, long bytes) {}

    /** A hint was rejected, because the store is full of hints that must not be dropped. */
    default void refused() {}

    /** The reason for dropping a hint. */
    enum DropReason implements Label {
        AGE("age"),
        ROOM("room"),
        COVERED("covered"),
        CORRUPT("corrupt");

        private final String text;

        DropReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
