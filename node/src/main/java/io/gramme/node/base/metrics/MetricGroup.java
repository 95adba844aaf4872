package io.gramme.node.base.metrics;

/**
 * The metrics of one subsystem. This class only makes the registry available to the initializers of fields, so that a
 * metric's name, description and field are one declaration. The simulator overrides methods to observe events.
 */
public abstract class MetricGroup {
    protected final MetricsRegistry registry;

    protected MetricGroup(MetricsRegistry registry) {
        this.registry = registry;
    }
}
