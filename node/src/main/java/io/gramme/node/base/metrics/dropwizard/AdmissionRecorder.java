package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Records admission control metrics. */
final class AdmissionRecorder implements AdmissionMetrics {
    private final LabeledMetrics<RequestOrigin, Counter> inflight;
    private final LabeledMetrics<ShedReason, Counter> shed;
    private final Instruments.SettableGauge limit;
    private final Instruments instruments;

    AdmissionRecorder(Instruments instruments) {
        this.inflight = instruments.counters(Families.INFLIGHT, RequestOrigin.class);
        this.shed = instruments.counters(Families.SHED, ShedReason.class);
        this.limit = instruments.settableGauge(Families.INFLIGHT_LIMIT);
        this.instruments = instruments;
    }

    @Override
    public void admitted(RequestOrigin kind) {
        inflight.of(kind).inc();
    }

    @Override
    public void ended(RequestOrigin kind) {
        inflight.of(kind).dec();
    }

    @Override
    public void shed(ShedReason reason) {
        shed.of(reason).inc();
    }

    @Override
    public void setInFlightLimit(int requests) {
        limit.set(requests);
    }

    @Override
    public LongConsumer loopDelays(int shard) {
        Distribution.Cell delays = instruments.cell(Families.LOOP_DELAY, Integer.toString(shard));
        return nanos -> delays.record(nanos / 1_000);
    }

    @Override
    public void addMemoryPool(MemoryPool pool, long limitBytes, LongSupplier usedBytes) {
        instruments.gauge(Families.MEMORY_USED, usedBytes::getAsLong, pool.text());
        instruments.gauge(Families.MEMORY_LIMIT, () -> limitBytes, pool.text());
        if (pool == MemoryPool.READS) {
            instruments.gauge(Families.READ_MEMORY, usedBytes::getAsLong);
        }
    }
}
