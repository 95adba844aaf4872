package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;

/** Metrics of the replication to other regions. Callable from any event loop. */
public class RegionMetrics extends MetricGroup {
    /** Records nothing. */
    public static final RegionMetrics NONE = new RegionMetrics();

    // Both labels name the receiving region. A Prometheus target's own label "region" replaces the first.
    private final Metric<Gauge> regionLag = registry.millisGauge(
            "gramme_region_lag_seconds",
            "Age of the oldest write of this node that another region may lack.",
            "region",
            "to_region");
    private final Metric<Gauge> regionDue = registry.gauge(
            "gramme_region_partitions_due",
            "Partitions that this node must push to another region.",
            "region",
            "to_region");
    private final LabeledMetrics<RelayOutcome, Counter> relays = registry.counter(
                    "gramme_region_relays_total",
                    "Writes relayed to another region; push rounds deliver the missed ones.",
                    "outcome")
            .by(RelayOutcome.class);
    private final LabeledMetrics<Traffic, Counter> bytes = registry.counter(
                    "gramme_region_bytes_total",
                    "Bytes of the records that this node relayed or pushed to other regions, and of its comparisons with them.",
                    "kind")
            .by(Traffic.class);

    protected RegionMetrics() {
        this(MetricsRegistry.NONE);
    }

    public RegionMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** Sets this node's lag towards a region. */
    public void lag(String region, long millis, int partitionsDue) {
        regionLag.series(region, region).set(millis);
        regionDue.series(region, region).set(partitionsDue);
    }

    /** Removes the series of a region that was removed or renamed. */
    public void removeRegion(String region) {
        regionLag.remove(region, region);
        regionDue.remove(region, region);
    }

    /** A relay has ended. */
    public void relayed(RelayOutcome outcome) {
        relays.of(outcome).inc();
    }

    /** Bytes that this node exchanged with other regions for its own relays and rounds. */
    public void transferred(Traffic kind, long bytes) {
        this.bytes.of(kind).inc(bytes);
    }

    /** The result of a relay. */
    public enum RelayOutcome implements Label {
        STORED("stored"),
        /** The relay failed or was not sent, so a push round will deliver the write. */
        MISSED("missed");

        private final String text;

        RelayOutcome(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The purpose of traffic between regions. */
    public enum Traffic implements Label {
        RELAY("relay"),
        /** The Merkle tree nodes, key lists and outlines of push rounds. */
        COMPARE("compare"),
        /** The records of push rounds. */
        PUSH("push");

        private final String text;

        Traffic(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
