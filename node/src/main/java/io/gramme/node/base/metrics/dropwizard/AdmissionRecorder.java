package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.AdmissionMetrics;

/** Records admission control metrics. */
final class AdmissionRecorder implements AdmissionMetrics {
    private final ByLabel<Kind, Counter> inflight;
    private final ByLabel<ShedReason, Counter> shed;
    private final Instruments.SettableGauge limit;

    AdmissionRecorder(Instruments instruments) {
        this.inflight = instruments.counters(Families.INFLIGHT, Kind.class);
        this.shed = instruments.counters(Families.SHED, ShedReason.class);
        this.limit = instruments.settableGauge(Families.INFLIGHT_LIMIT);
    }

    @Override
    public void admitted(Kind kind) {
        inflight.of(kind).inc();
    }

    @Override
    public void ended(Kind kind) {
        inflight.of(kind).dec();
    }

    @Override
    public void shed(ShedReason reason) {
        shed.of(reason).inc();
    }

    @Override
    public void inFlightLimit(int requests) {
        limit.set(requests);
    }
}
