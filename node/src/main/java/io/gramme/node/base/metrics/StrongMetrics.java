package io.gramme.node.base.metrics;

/** Metrics of the agreement on strong keys. */
public interface StrongMetrics {
    /** Records nothing. */
    StrongMetrics NONE = new StrongMetrics() {};

    /** This node began to propose for a partition under a new ballot. */
    default void ballotStarted() {}

    /** A proposer needed an extra round trip, because it had not written the key under its ballot. */
    default void prepared() {}

    /** A proposer sent one record for this many requests. */
    default void proposed(int requests) {}

    /** A proposer wrote an unchanged value again, because it could not confirm that the value was chosen. */
    default void rewritten() {}

    /** A retry got its response from a receipt. */
    default void receiptUsed() {}

    /** The receipts of a key did not reach back to a request. */
    default void requestOlderThanReceipts() {}

    /**
     * This node votes for a partition again, after it had lost data.
     *
     * @param possibleLoss whether too few other owners had kept theirs, so that chosen values may be lost
     */
    default void rejoined(boolean possibleLoss) {}

    /** The numbers of partitions in which this node does not vote, by what their rejoins wait for. */
    default void notVoting(int rejoining, int waitingForOwner, int waitingForRecovery) {}
}
