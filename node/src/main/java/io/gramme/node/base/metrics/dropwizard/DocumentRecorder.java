package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.DocumentMetrics;

/** Records the metrics of documents. */
final class DocumentRecorder implements DocumentMetrics {
    private final Distribution.Cell batch;
    private final Counter evictions;
    private final Counter repeats;

    DocumentRecorder(Instruments instruments) {
        this.batch = instruments.cell(Families.DOCUMENT_BATCH);
        this.evictions = instruments.counter(Families.DOCUMENT_EVICTIONS);
        this.repeats = instruments.counter(Families.DOCUMENT_REPEATS);
    }

    @Override
    public void committed(int patches, int evicted) {
        batch.record(patches);
        evictions.inc(evicted);
    }

    @Override
    public void repeated() {
        repeats.inc();
    }
}
