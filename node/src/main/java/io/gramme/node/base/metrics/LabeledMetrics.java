package io.gramme.node.base.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;

/** Holds one metric for each value of a family's only label. */
public final class LabeledMetrics<E extends Enum<E> & Label, M> {
    private final Map<E, M> metrics;

    public LabeledMetrics(Class<E> label, Function<String, M> factory) {
        this.metrics = new EnumMap<>(label);
        for (E value : label.getEnumConstants()) {
            metrics.put(value, factory.apply(value.text()));
        }
    }

    public M of(E value) {
        M metric = metrics.get(value);
        if (metric == null) {
            throw new IllegalStateException("no metric for " + value);
        }
        return metric;
    }
}
