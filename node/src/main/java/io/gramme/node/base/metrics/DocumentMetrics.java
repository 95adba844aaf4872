package io.gramme.node.base.metrics;

/** Metrics of the patches that a node coordinates. */
public interface DocumentMetrics {
    /** Records nothing. */
    DocumentMetrics NONE = new DocumentMetrics() {};

    /**
     * One record was stored for this many patches.
     *
     * @param evictedReceipts the receipts that it dropped although their patches may still be retried
     */
    default void committed(int patches, int evictedReceipts) {}

    /** A retry was recognised by its receipt. */
    default void retryRecognised() {}
}
