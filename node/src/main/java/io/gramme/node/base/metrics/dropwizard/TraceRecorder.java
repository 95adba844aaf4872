package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.TraceMetrics;

/** Records span export metrics. */
final class TraceRecorder implements TraceMetrics {
    private final Counter sent;
    private final Counter dropped;

    TraceRecorder(Instruments instruments) {
        this.sent = instruments.counter(Families.SPANS_SENT);
        this.dropped = instruments.counter(Families.SPANS_DROPPED);
    }

    @Override
    public void sent(int spans) {
        sent.inc(spans);
    }

    @Override
    public void dropped(int spans) {
        dropped.inc(spans);
    }
}
