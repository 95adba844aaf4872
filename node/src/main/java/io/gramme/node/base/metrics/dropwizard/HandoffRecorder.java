package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.HandoffMetrics;

/** Records hinted handoff metrics. */
final class HandoffRecorder implements HandoffMetrics {
    private final Counter pending;
    private final Counter pendingBytes;
    private final Counter replayed;
    private final LabeledMetrics<DropReason, Counter> dropped;
    private final Counter refused;

    HandoffRecorder(Instruments instruments) {
        this.pending = instruments.counter(Families.HINTS_PENDING);
        this.pendingBytes = instruments.counter(Families.HINTS_BYTES);
        this.replayed = instruments.counter(Families.HINTS_REPLAYED);
        this.dropped = instruments.counters(Families.HINTS_DROPPED, DropReason.class);
        this.refused = instruments.counter(Families.HINTS_REFUSED);
    }

    @Override
    public void stored(long hints, long bytes) {
        pending.inc(hints);
        pendingBytes.inc(bytes);
    }

    @Override
    public void replayed(long hints, long bytes) {
        replayed.inc(hints);
        pending.dec(hints);
        pendingBytes.dec(bytes);
    }

    @Override
    public void dropped(DropReason reason, long hints, long bytes) {
        dropped.of(reason).inc(hints);
        pending.dec(hints);
        pendingBytes.dec(bytes);
    }

    @Override
    public void refused() {
        refused.inc();
    }
}
