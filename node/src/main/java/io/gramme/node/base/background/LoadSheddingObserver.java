package io.gramme.node.base.background;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.Clock;

/** Forwards one loop's admission metrics and notifies the budget of shed requests, at most four times a second. */
final class LoadSheddingObserver implements AdmissionMetrics {
    private static final long AT_MOST_EVERY_NANOS = ForegroundPressure.WINDOW_NANOS / 4;

    private final AdmissionMetrics behind;
    private final Clock clock;
    private final Runnable onShed;
    private boolean reported;
    private long toldNanos;

    LoadSheddingObserver(AdmissionMetrics behind, Clock clock, Runnable onShed) {
        this.behind = behind;
        this.clock = clock;
        this.onShed = onShed;
    }

    @Override
    public void shed(Shed reason) {
        behind.shed(reason);
        long now = clock.monotonicNanos();
        boolean overloaded = reason != Shed.DRAINING && reason != Shed.CROSS_REGION;
        if (overloaded && (!reported || now - toldNanos >= AT_MOST_EVERY_NANOS)) {
            reported = true;
            toldNanos = now;
            onShed.run();
        }
    }

    @Override
    public void admitted(Kind kind) {
        behind.admitted(kind);
    }

    @Override
    public void ended(Kind kind) {
        behind.ended(kind);
    }

    @Override
    public void limit(int requests) {
        behind.limit(requests);
    }
}
