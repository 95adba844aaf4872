package io.gramme.node.base.metrics.dropwizard;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.gramme.node.base.metrics.Label;
import io.gramme.node.base.metrics.dropwizard.Family.Kind;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Creates and registers the metrics of families. Repeated calls return the same metric. */
final class Instruments {
    private static final long MAX_MICROS = 100_000_000;
    private static final long MAX_NUMBER = 1_000_000;

    private final MetricRegistry registry;

    Instruments(MetricRegistry registry) {
        this.registry = registry;
    }

    /** Returns a counter, which also serves for gauges that change by increments. */
    Counter counter(Family family, String... labels) {
        return (Counter) getOrRegister(family.with(labels), Counter::new);
    }

    /** Returns a gauge that is set in the family's unit. */
    SettableGauge settableGauge(Family family, String... labels) {
        return (SettableGauge) getOrRegister(family.with(labels), () -> new SettableGauge(new AtomicLong(), 1));
    }

    /** Returns a gauge that is set in milliseconds and reported in seconds. */
    SettableGauge millisGauge(Family family, String... labels) {
        return (SettableGauge) getOrRegister(family.with(labels), () -> new SettableGauge(new AtomicLong(), 1_000));
    }

    /** Creates a new cell of a histogram. */
    Distribution.Cell cell(Family family, String... labels) {
        long max = family.kind() == Kind.SECONDS ? MAX_MICROS : MAX_NUMBER;
        return ((Distribution) getOrRegister(family.with(labels), () -> new Distribution(max))).cell();
    }

    /** Returns a counter for each value of a family's only label. */
    <E extends Enum<E> & Label> LabeledMetrics<E, Counter> counters(Family family, Class<E> label) {
        return new LabeledMetrics<>(label, value -> counter(family, value));
    }

    /** Returns a settable gauge for each value of a family's only label. */
    <E extends Enum<E> & Label> LabeledMetrics<E, SettableGauge> settableGauges(Family family, Class<E> label) {
        return new LabeledMetrics<>(label, value -> settableGauge(family, value));
    }

    /** Creates a histogram cell for each value of a family's only label. */
    <E extends Enum<E> & Label> LabeledMetrics<E, Distribution.Cell> cells(Family family, Class<E> label) {
        return new LabeledMetrics<>(label, value -> cell(family, value));
    }

    /** Registers a gauge that is evaluated on each scrape. */
    void gauge(Family family, Supplier<Number> number, String... labels) {
        getOrRegister(family.with(labels), () -> (Gauge<Number>) number::get);
    }

    /** Removes a series that exists only while its condition holds. */
    synchronized void remove(Family family, String... labels) {
        registry.remove(family.with(labels));
    }

    private synchronized Metric getOrRegister(String name, Supplier<Metric> factory) {
        Metric existing = registry.getMetrics().get(name);
        return existing == null ? registry.register(name, factory.get()) : existing;
    }

    /** A settable gauge whose value is reported divided by {@code divisor}. */
    record SettableGauge(AtomicLong value, int divisor) implements Gauge<Number> {
        void set(long number) {
            value.set(number);
        }

        @Override
        public Number getValue() {
            return divisor == 1 ? (Number) value.get() : (Number) (value.get() / (double) divisor);
        }
    }
}
