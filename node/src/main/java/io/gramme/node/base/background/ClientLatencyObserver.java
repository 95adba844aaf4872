package io.gramme.node.base.background;

import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.DocumentMetrics;
import io.gramme.node.base.metrics.FeedMetrics;
import io.gramme.node.base.metrics.StrongMetrics;
import io.gramme.node.base.runtime.Clock;
import java.util.function.Consumer;

/** Forwards one loop's coordinator metrics and reports request latencies to the budget four times a second. */
final class ClientLatencyObserver implements CoordinatorMetrics {
    private static final long PUBLISH_NANOS = ForegroundPressure.WINDOW_NANOS / 4;

    private final CoordinatorMetrics delegate;
    private final Clock clock;
    private final Consumer<LatencyWindow> onWindow;
    private LatencyWindow window = new LatencyWindow();
    private long windowStartNanos;

    ClientLatencyObserver(CoordinatorMetrics delegate, Clock clock, Consumer<LatencyWindow> onWindow) {
        this.delegate = delegate;
        this.clock = clock;
        this.onWindow = onWindow;
        this.windowStartNanos = clock.monotonicNanos();
    }

    @Override
    public void finished(Operation operation, Result result, long nanos) {
        delegate.finished(operation, result, nanos);
        window.add(nanos);
        long now = clock.monotonicNanos();
        if (now - windowStartNanos >= PUBLISH_NANOS) {
            onWindow.accept(window);
            window = new LatencyWindow();
            windowStartNanos = now;
        }
    }

    @Override
    public void finishedAcrossRegions(Operation operation, Result result, long nanos) {
        delegate.finishedAcrossRegions(operation, result, nanos);
    }

    @Override
    public void quorumMissed(Operation operation, MissReason miss) {
        delegate.quorumMissed(operation, miss);
    }

    @Override
    public void siblings(int count) {
        delegate.siblings(count);
    }

    @Override
    public void readRepaired(int replicas) {
        delegate.readRepaired(replicas);
    }

    @Override
    public void forwarded() {
        delegate.forwarded();
    }

    @Override
    public void coordinatedByFallback() {
        delegate.coordinatedByFallback();
    }

    @Override
    public void staleRing() {
        delegate.staleRing();
    }

    @Override
    public void retried(boolean live) {
        delegate.retried(live);
    }

    @Override
    public void markerInvalidated() {
        delegate.markerInvalidated();
    }

    @Override
    public void concurrentVersionDropped() {
        delegate.concurrentVersionDropped();
    }

    @Override
    public DocumentMetrics documents() {
        return delegate.documents();
    }

    @Override
    public FeedMetrics feeds() {
        return delegate.feeds();
    }

    @Override
    public StrongMetrics strong() {
        return delegate.strong();
    }
}
