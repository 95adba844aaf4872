package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.jvm.BufferPoolMetricSet;
import com.codahale.metrics.jvm.GarbageCollectorMetricSet;
import com.codahale.metrics.jvm.MemoryUsageGaugeSet;
import com.codahale.metrics.jvm.ThreadStatesGaugeSet;
import io.gramme.node.base.metrics.Metric;
import io.gramme.node.base.metrics.MetricGroup;
import io.gramme.node.base.metrics.MetricsRegistry;
import io.gramme.node.base.metrics.MetricsRegistry.Gauge;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.function.Supplier;

/** Exposes Dropwizard's memory, garbage collection and thread metrics under names with base units. */
final class JvmMetrics extends MetricGroup {
    private final Metric<Gauge> jvmMemoryUsed = registry.gauge("jvm_memory_used_bytes", "Memory in use.", "area");
    private final Metric<Gauge> jvmMemoryCommitted =
            registry.gauge("jvm_memory_committed_bytes", "Memory obtained from the operating system.", "area");
    private final Metric<Gauge> jvmMemoryMax =
            registry.gauge("jvm_memory_max_bytes", "Maximum memory; -1 if unbounded.", "area");
    private final Metric<Gauge> jvmBuffers =
            registry.gauge("jvm_buffer_pool_used_bytes", "Memory used by direct and mapped buffers.", "pool");
    private final Metric<Gauge> jvmGcCount = registry.total("jvm_gc_collections_total", "Garbage collections.", "gc");
    private final Metric<Gauge> jvmGcSeconds =
            registry.total("jvm_gc_seconds_total", "Time spent in garbage collection.", "gc");
    private final Metric<Gauge> jvmThreads = registry.gauge("jvm_threads", "Live threads.");
    private final Metric<Gauge> jvmUptime = registry.gauge("jvm_uptime_seconds", "Time since the process started.");

    JvmMetrics(MetricsRegistry registry) {
        super(registry);
    }

    void register() {
        Map<String, ?> memory = new MemoryUsageGaugeSet().getMetrics();
        for (String area : new String[] {"heap", "non-heap"}) {
            jvmMemoryUsed.observe(number(memory, area + ".used"), area);
            jvmMemoryCommitted.observe(number(memory, area + ".committed"), area);
            jvmMemoryMax.observe(number(memory, area + ".max"), area);
        }
        Map<String, ?> buffers = new BufferPoolMetricSet(ManagementFactory.getPlatformMBeanServer()).getMetrics();
        buffers.keySet().stream().filter(name -> name.endsWith(".used")).forEach(name -> {
            String pool = name.substring(0, name.lastIndexOf('.'));
            jvmBuffers.observe(number(buffers, name), pool);
        });
        Map<String, ?> collections = new GarbageCollectorMetricSet().getMetrics();
        collections.keySet().stream().filter(name -> name.endsWith(".count")).forEach(name -> {
            String gc = name.substring(0, name.lastIndexOf('.'));
            Supplier<Number> millis = number(collections, gc + ".time");
            jvmGcCount.observe(number(collections, name), gc);
            jvmGcSeconds.observe(() -> millis.get().doubleValue() / 1_000, gc);
        });
        jvmThreads.observe(number(new ThreadStatesGaugeSet().getMetrics(), "count"));
        jvmUptime.observe(() -> ManagementFactory.getRuntimeMXBean().getUptime() / 1_000.0);
    }

    private static Supplier<Number> number(Map<String, ?> metrics, String name) {
        return () -> metrics.get(name) instanceof com.codahale.metrics.Gauge<?> gauge
                        && gauge.getValue() instanceof Number number
                ? number
                : -1;
    }
}
