package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.BackgroundMetrics;

/** Records background budget metrics. */
final class BackgroundRecorder implements BackgroundMetrics {
    private final LabeledMetrics<Task, Counter> bytes;
    private final LabeledMetrics<Task, Distribution.Cell> waits;
    private final Instruments.SettableGauge budget;

    BackgroundRecorder(Instruments instruments) {
        this.bytes = instruments.counters(Families.BACKGROUND_BYTES, Task.class);
        this.waits = instruments.cells(Families.BACKGROUND_WAIT, Task.class);
        this.budget = instruments.settableGauge(Families.BACKGROUND_BUDGET);
    }

    @Override
    public void granted(Task task, long grantedBytes, long waitedNanos) {
        bytes.of(task).inc(grantedBytes);
        waits.of(task).record(waitedNanos / 1_000);
    }

    @Override
    public void budget(long bytesPerSecond) {
        budget.set(bytesPerSecond);
    }
}
