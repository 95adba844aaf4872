package io.gramme.node.base.metrics;

/** Metrics of the replication to other regions. Callable from any event loop. */
public interface RegionMetrics {
    /** Records nothing. */
    RegionMetrics NONE = new RegionMetrics() {};

    /** Sets this node's lag towards a region. */
    default void lag(String region, long millis, int partitionsDue) {}

    /** Removes the series of a region that was removed or renamed. */
    default void removeRegion(String region) {}

    /** A relay has ended. */
    default void relayed(RelayOutcome outcome) {}

    /** Bytes that this node exchanged with other regions for its own relays and rounds. */
    default void transferred(Traffic kind, long bytes) {}

    /** The result of a relay. */
    enum RelayOutcome implements Label {
        STORED("stored"),
        /** The relay failed or was not sent, so a push round will deliver the write. */
        MISSED("missed");

        private final String text;

        RelayOutcome(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The purpose of traffic between regions. */
    enum Traffic implements Label {
        RELAY("relay"),
        /** The Merkle tree nodes, key lists and outlines of push rounds. */
        COMPARE("compare"),
        /** The records of push rounds. */
        PUSH("push");

        private final String text;

        Traffic(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
