package io.gramme.node.base.metrics;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A declared metric, which has a series for each combination of its labels' values. Thread-safe.
 *
 * @param <S> the type through which a series is recorded
 */
public final class Metric<S> {
    private final MetricsRegistry registry;
    private final Family family;
    private final Function<String, S> seriesByName;

    Metric(MetricsRegistry registry, Family family, Function<String, S> seriesByName) {
        this.registry = registry;
        this.family = family;
        this.seriesByName = seriesByName;
        registry.declare(family);
    }

    /** Returns the series with these values of the labels. This takes a lock, so hot paths keep the result. */
    public S series(String... labels) {
        return seriesByName.apply(family.with(labels));
    }

    /** Returns a series for each value of the only label. */
    public <E extends Enum<E> & Label> LabeledMetrics<E, S> by(Class<E> label) {
        return new LabeledMetrics<>(label, this::series);
    }

    /** Adds a series whose value is computed at each scrape. */
    public void observe(Supplier<Number> value, String... labels) {
        registry.observe(family.with(labels), value);
    }

    /** Removes a series that exists only while its condition holds. */
    public void remove(String... labels) {
        registry.remove(family.with(labels));
    }
}
