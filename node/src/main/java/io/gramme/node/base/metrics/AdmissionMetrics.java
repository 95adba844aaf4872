package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.MetricsRegistry.Counter;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import io.gramme.node.base.metrics.MetricsRegistry.Histogram;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Metrics of admission control. */
public class AdmissionMetrics extends MetricGroup {
    /** Records nothing. */
    public static final AdmissionMetrics NONE = new AdmissionMetrics();

    private final Metric<Histogram> loopDelay = registry.secondsHistogram(
            "gramme_event_loop_delay_seconds",
            "Time for which a due task waited for a shard's event loop, sampled ten times a second.",
            "shard");
    private final Metric<Gauge> memoryUsed =
            registry.gauge("gramme_memory_used_bytes", "Reserved part of the memory budget.", "pool");
    private final Metric<Gauge> memoryLimit =
            registry.gauge("gramme_memory_limit_bytes", "Size of the memory budget.", "pool");
    private final Metric<Gauge> readMemory =
            registry.gauge("gramme_read_memory_bytes", "Large values held for reads and unsent responses.");
    private final LabeledMetrics<RequestOrigin, Counter> inflight =
            registry.level("gramme_inflight", "Requests in flight.", "kind").by(RequestOrigin.class);
    private final LabeledMetrics<ShedReason, Counter> shed = registry.counter(
                    "gramme_shed_total",
                    "Requests rejected by admission control: bucket_share if a bucket exceeded its share, slots if a pool was full, queue_delay if they would be late.",
                    "reason")
            .by(ShedReason.class);
    private final Gauge limit = registry.gauge(
                    "gramme_inflight_limit", "Current limit on concurrent requests per shard.")
            .series();

    protected AdmissionMetrics() {
        this(MetricsRegistry.NONE);
    }

    public AdmissionMetrics(MetricsRegistry registry) {
        super(registry);
    }

    /** A request was admitted; exactly one call to {@link #ended} follows. */
    public void admitted(RequestOrigin kind) {
        inflight.of(kind).inc();
    }

    /** An admitted request has completed. */
    public void ended(RequestOrigin kind) {
        inflight.of(kind).dec();
    }

    /** A client request that did not wait for other regions has completed after this time. */
    public void served(long nanos) {}

    /** A request was rejected. */
    public void shed(ShedReason reason) {
        shed.of(reason).inc();
    }

    /** Sets the current limit on concurrent requests per shard. */
    public void setInFlightLimit(int requests) {
        limit.set(requests);
    }

    /** Reports a pool of the memory budget from now on. */
    public void addMemoryPool(MemoryPool pool, long limitBytes, LongSupplier usedBytes) {
        memoryUsed.observe(usedBytes::getAsLong, pool.text());
        memoryLimit.observe(() -> limitBytes, pool.text());
        if (pool == MemoryPool.READS) {
            readMemory.observe(usedBytes::getAsLong);
        }
    }

    /** Returns the recorder of the delays of a shard's event loop, in nanoseconds. */
    public LongConsumer loopDelays(int shard) {
        Histogram delays = loopDelay.series(Integer.toString(shard));
        return nanos -> delays.record(nanos / 1_000);
    }

    /** The origin of a request. */
    public enum RequestOrigin implements Label {
        CLIENT("client"),
        REPLICA("replica"),
        /** A client request that waits for other regions. */
        CROSS_REGION("cross_region");

        private final String text;

        RequestOrigin(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }

    /** The reason for rejecting a request. */
    public enum ShedReason implements Label {
        INFLIGHT("inflight"),
        /** A request would wait too long for the disk, or behind other requests. */
        QUEUE_DELAY("queue_delay"),
        /** Other reads hold the memory for large values. */
        READ_MEMORY("read_memory"),
        DEADLINE("deadline"),
        DRAINING("draining"),
        /** Too many requests are waiting for other regions, which does not indicate local overload. */
        CROSS_REGION("cross_region"),
        /** A body, a record or a peer's message found no room in the memory budget. */
        MEMORY("memory"),
        /** A slow client or peer held memory that others needed. */
        SLOW_CLIENT("slow_client"),
        /** A bucket has used up its share, although the node has room for others. */
        BUCKET_SHARE("bucket_share"),
        /** All slots for lists, finds or feeds are taken. */
        SLOTS("slots");

        private final String text;

        ShedReason(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
