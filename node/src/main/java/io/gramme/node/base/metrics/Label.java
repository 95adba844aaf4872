package io.gramme.node.base.metrics;

/** A value of a metric's label. */
public interface Label {
    /** Returns the label value. It must never change, because dashboards and alerts use it. */
    String text();
}
