package io.gramme.node.base.metrics;

/** Metrics of anti-entropy. */
public interface AntiEntropyMetrics {
    /** Records nothing. */
    AntiEntropyMetrics NONE = new AntiEntropyMetrics() {};

    /**
     * An exchange with a peer has ended.
     *
     * @param nanos its duration
     */
    default void exchanged(Outcome outcome, long nanos) {}

    /** Keys whose records differed and were merged. */
    default void repaired(long keys) {}

    /** Bytes sent for comparison and repair. */
    default void sent(long bytes) {}

    /** Merkle tree leaves did not match the store and were corrected. */
    default void leavesCorrected(int leaves) {}

    /** A check for corrupt records found an unreadable one. */
    default void corruptRecordFound() {}

    /**
     * An unreadable record was restored from the other owners.
     *
     * @param lossless whether all of its versions were recovered
     */
    default void recordRestored(boolean lossless) {}

    /** Adjusts the number of untrusted partitions by a delta. */
    default void addUntrusted(int delta) {}

    /** Adjusts the number of (partition, peer) pairs that are due for an exchange ahead of schedule. */
    default void addDue(int delta) {}

    /** The metrics of the replication to other regions. */
    default RegionMetrics regions() {
        return RegionMetrics.NONE;
    }

    /** The result of an exchange. */
    enum Outcome implements Label {
        EQUAL("equal"),
        REPAIRED("repaired"),
        FAILED("failed"),
        /** The exchange did not start, because the peer is comparing the partition with another owner. */
        POSTPONED("postponed");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
