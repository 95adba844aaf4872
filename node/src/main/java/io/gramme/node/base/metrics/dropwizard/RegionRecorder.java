package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import io.gramme.node.base.metrics.RegionMetrics;
import io.gramme.node.base.metrics.RegionMetrics.RelayOutcome;
import io.gramme.node.base.metrics.RegionMetrics.Traffic;

/** Records the metrics of the replication to other regions. */
final class RegionRecorder implements RegionMetrics {
    private final Instruments instruments;
    private final LabeledMetrics<RelayOutcome, Counter> relays;
    private final LabeledMetrics<Traffic, Counter> bytes;

    RegionRecorder(Instruments instruments) {
        this.instruments = instruments;
        this.relays = instruments.counters(Families.REGION_RELAYS, RelayOutcome.class);
        this.bytes = instruments.counters(Families.REGION_BYTES, Traffic.class);
    }

    @Override
    public void lag(String region, long millis, int partitionsDue) {
        instruments.millisGauge(Families.REGION_LAG, region, region).set(millis);
        instruments.settableGauge(Families.REGION_DUE, region, region).set(partitionsDue);
    }

    @Override
    public void removeRegion(String region) {
        instruments.remove(Families.REGION_LAG, region, region);
        instruments.remove(Families.REGION_DUE, region, region);
    }

    @Override
    public void relayed(RelayOutcome outcome) {
        relays.of(outcome).inc();
    }

    @Override
    public void transferred(Traffic kind, long count) {
        bytes.of(kind).inc(count);
    }
}
