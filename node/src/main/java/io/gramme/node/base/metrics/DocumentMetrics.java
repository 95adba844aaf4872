package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;

/** Metrics of the patches that a node coordinates. */
public class DocumentMetrics extends MetricGroup {
    /** Records nothing. */
    public static final DocumentMetrics NONE = new DocumentMetrics();

    private final Histogram batchSizes = registry.numberHistogram(
                    "gramme_document_batch_requests", "Writes of a document that share one commit.")
            .series();
    private final Counter evictions = registry.counter(
                    "gramme_document_receipts_evicted_total",
                    "Receipts that were dropped early because a document had too many; a retry of their patches may count twice.")
            .series();
    private final Counter retries = registry.counter(
                    "gramme_document_repeats_total",
                    "Retried writes of documents that were recognised by their receipt.")
            .series();

    protected DocumentMetrics() {
        this(MetricsRegistry.NONE);
    }

    public DocumentMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /**
     * One record was stored for this many patches.
     *
     * @param evictedReceipts the receipts that it dropped although their patches may still be retried
     */
    public void committed(int patches, int evictedReceipts) {
        batchSizes.record(patches);
        evictions.inc(evictedReceipts);
    }

    /** A retry was recognised by its receipt. */
    public void retryRecognised() {
        retries.inc();
    }
}
