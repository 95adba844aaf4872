package io.gramme.node.base.background;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.Clock;
import java.util.Set;
import java.util.function.Consumer;

/** Forwards one loop's admission metrics, and reports its load to the budget up to four times a second. */
final class LoadObserver extends AdmissionMetrics {
    private static final long REPORT_NANOS = 250_000_000L;

    /** One bucket must not be able to slow down the maintenance of all others. */
    private static final Set<ShedReason> NOT_OVERLOAD =
            Set.of(ShedReason.DRAINING, ShedReason.CROSS_REGION, ShedReason.BUCKET_SHARE, ShedReason.SLOTS);

    private final AdmissionMetrics delegate;
    private final Clock clock;
    private final Consumer<Report> onReport;
    private LatencyWindow latencies = new LatencyWindow();
    private boolean overloaded;
    private long nextReportNanos;

    private long busyNanos = -1;

    /**
     * The time since the previous report.
     *
     * @param overloaded whether any request was shed because of overload
     * @param busyFraction the part of the time for which the loop had work; 1 if that is unknown
     */
    record Report(LatencyWindow latencies, boolean overloaded, double busyFraction) {}

    LoadObserver(AdmissionMetrics delegate, Clock clock, Consumer<Report> onReport) {
        this.delegate = delegate;
        this.clock = clock;
        this.onReport = onReport;
        this.nextReportNanos = clock.monotonicNanos();
    }

    @Override
    public void shed(ShedReason reason) {
        delegate.shed(reason);
        if (!NOT_OVERLOAD.contains(reason)) {
            overloaded = true;
            reportIfDue();
        }
    }

    @Override
    public void admitted(RequestOrigin kind) {
        delegate.admitted(kind);
        reportIfDue();
    }

    private void reportIfDue() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - nextReportNanos >= 0) {
            long busyBefore = busyNanos;
            busyNanos = clock.threadBusyNanos();
            double elapsedNanos = (double) (nowNanos - nextReportNanos + REPORT_NANOS);
            double busyFraction = busyBefore < 0 || busyNanos < 0 ? 1 : (busyNanos - busyBefore) / elapsedNanos;
            nextReportNanos = nowNanos + REPORT_NANOS;
            onReport.accept(new Report(latencies, overloaded, busyFraction));
            latencies = new LatencyWindow();
            overloaded = false;
        }
    }

    @Override
    public void served(long nanos) {
        delegate.served(nanos);
        latencies.add(nanos);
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
