package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.DocumentMetrics;

/** Records the metrics of documents. */
final class DocumentRecorder implements DocumentMetrics {
    private final Distribution.Cell batchSizes;
    private final Counter evictions;
    private final Counter retries;

    DocumentRecorder(Instruments instruments) {
        this.batchSizes = instruments.cell(Families.DOCUMENT_BATCH);
        this.evictions = instruments.counter(Families.DOCUMENT_EVICTIONS);
        this.retries = instruments.counter(Families.DOCUMENT_RETRIES);
    }

    @Override
    public void committed(int patches, int evictedReceipts) {
        batchSizes.record(patches);
        evictions.inc(evictedReceipts);
    }

    @Override
    public void retryRecognised() {
        retries.inc();
    }
}
