package io.gramme.node.base.background;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.Clock;

/** Forwards one loop's admission metrics and notifies the budget of shed requests, at most four times a second. */
final class LoadSheddingObserver implements AdmissionMetrics {
    private static final long MIN_INTERVAL_NANOS = ForegroundPressure.WINDOW_NANOS / 4;

    private final AdmissionMetrics delegate;
    private final Clock clock;
    private final Runnable onShed;
    private boolean reported;
    private long reportedNanos;

    LoadSheddingObserver(AdmissionMetrics delegate, Clock clock, Runnable onShed) {
        this.delegate = delegate;
        this.clock = clock;
        this.onShed = onShed;
    }

    @Override
    public void shed(ShedReason reason) {
        delegate.shed(reason);
        long now = clock.monotonicNanos();
        boolean overloaded = reason != ShedReason.DRAINING && reason != ShedReason.CROSS_REGION;
        if (overloaded && (!reported || now - reportedNanos >= MIN_INTERVAL_NANOS)) {
            reported = true;
            reportedNanos = now;
            onShed.run();
        }
    }

    @Override
    public void admitted(RequestOrigin kind) {
        delegate.admitted(kind);
    }

    @Override
    public void ended(RequestOrigin kind) {
        delegate.ended(kind);
    }

    @Override
    public void setInFlightLimit(int requests) {
        delegate.setInFlightLimit(requests);
    }
}
