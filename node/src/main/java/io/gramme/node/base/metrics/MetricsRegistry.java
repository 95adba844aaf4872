package io.gramme.node.base.metrics;

import io.gramme.node.base.metrics.Family.Kind;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The port that stores metrics. The first methods declare a metric by its name, its description and the names of its
 * labels. An adapter overrides the others, which identify a series by its full name. Thread-safe.
 */
public interface MetricsRegistry {
    /** Stores nothing. */
    MetricsRegistry NONE = new MetricsRegistry() {};

    /** A number that changes by increments. */
    @FunctionalInterface
    interface Counter {
        void inc(long amount);

        default void inc() {
            inc(1);
        }

        default void dec(long amount) {
            inc(-amount);
        }

        default void dec() {
            inc(-1);
        }
    }

    /** A number that is replaced. */
    @FunctionalInterface
    interface Gauge {
        void set(long value);
    }

    /** A distribution of numbers. */
    @FunctionalInterface
    interface Histogram {
        void record(long value);
    }

    default Metric<Counter> counter(String name, String help, String... labels) {
        return metric(new Family(name, Kind.COUNTER, help, List.of(labels)), this::counterOf);
    }

    /** A counter whose count is kept elsewhere. */
    default Metric<Gauge> total(String name, String help, String... labels) {
        return metric(new Family(name, Kind.COUNTER, help, List.of(labels)), series -> gaugeOf(series, 1));
    }

    /** A gauge that changes by increments. */
    default Metric<Counter> level(String name, String help, String... labels) {
        return metric(new Family(name, Kind.GAUGE, help, List.of(labels)), this::counterOf);
    }

    default Metric<Gauge> gauge(String name, String help, String... labels) {
        return metric(new Family(name, Kind.GAUGE, help, List.of(labels)), series -> gaugeOf(series, 1));
    }

    /** A gauge that is set in thousandths of its unit. */
    default Metric<Gauge> millisGauge(String name, String help, String... labels) {
        return metric(new Family(name, Kind.GAUGE, help, List.of(labels)), series -> gaugeOf(series, 1_000));
    }

    /** A histogram that is recorded in microseconds. */
    default Metric<Histogram> secondsHistogram(String name, String help, String... labels) {
        return metric(
                new Family(name, Kind.SECONDS, help, List.of(labels)), series -> histogramOf(series, Kind.SECONDS));
    }

    default Metric<Histogram> numberHistogram(String name, String help, String... labels) {
        return metric(
                new Family(name, Kind.NUMBERS, help, List.of(labels)), series -> histogramOf(series, Kind.NUMBERS));
    }

    private <S> Metric<S> metric(Family family, Function<String, S> seriesByName) {
        return new Metric<>(this, family, seriesByName);
    }

    default void declare(Family family) {}

    default Counter counterOf(String series) {
        return amount -> {};
    }

    default Gauge gaugeOf(String series, int divisor) {
        return value -> {};
    }

    /** Each call returns a new recorder of the same series, so that event loops do not share cache lines. */
    default Histogram histogramOf(String series, Kind kind) {
        return value -> {};
    }

    default void observe(String series, Supplier<Number> value) {}

    default void remove(String series) {}
}
