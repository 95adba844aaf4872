package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.Family;
import io.gramme.node.base.metrics.MetricsRegistry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Keeps each series in a Dropwizard registry. Repeated calls use the same series. Thread-safe. */
final class DropwizardRegistry implements MetricsRegistry {
    private static final long MAX_MICROS = 100_000_000;
    private static final long MAX_NUMBER = 1_000_000;

    private final MetricRegistry registry;
    private final Map<String, Family> families = new TreeMap<>();

    DropwizardRegistry(MetricRegistry registry) {
        this.registry = registry;
    }

    @Override
    public synchronized void declare(Family family) {
        families.put(family.name(), family);
    }

    /** The declared metrics, ordered by name. */
    synchronized List<Family> families() {
        return List.copyOf(families.values());
    }

    @Override
    public Counter counterOf(String series) {
        return ((com.codahale.metrics.Counter) getOrRegister(series, com.codahale.metrics.Counter::new))::inc;
    }

    @Override
    public Gauge gaugeOf(String series, int divisor) {
        return ((StoredGauge) getOrRegister(series, () -> new StoredGauge(new AtomicLong(), divisor))).value::set;
    }

    @Override
    public Histogram histogramOf(String series, Family.Kind kind) {
        long max = kind == Family.Kind.SECONDS ? MAX_MICROS : MAX_NUMBER;
        return ((Distribution) getOrRegister(series, () -> new Distribution(max))).cell()::record;
    }

    @Override
    public void observe(String series, Supplier<Number> value) {
        getOrRegister(series, () -> (com.codahale.metrics.Gauge<Number>) value::get);
    }

    @Override
    public synchronized void remove(String series) {
        registry.remove(series);
    }

    private synchronized Object getOrRegister(String name, Supplier<com.codahale.metrics.Metric> factory) {
        Object existing = registry.getMetrics().get(name);
        return existing == null ? registry.register(name, factory.get()) : existing;
    }

    /** A gauge whose value is reported divided by {@code divisor}. */
    private record StoredGauge(AtomicLong value, int divisor) implements com.codahale.metrics.Gauge<Number> {
        @Override
        public Number getValue() {
            return divisor == 1 ? (Number) value.get() : (Number) (value.get() / (double) divisor);
        }
    }
}
