package io.gramme.node.base.metrics;

import java.util.List;

/**
 * The definition of a metric: its name, type, description and labels.
 *
 * @param name the Prometheus name, including its base unit
 * @param help a one-sentence description
 * @param labels the label names, in the order of their values
 */
public record Family(String name, Kind kind, String help, List<String> labels) {
    private static final List<Long> MICROS_BOUNDS = List.of(
            100L,
            250L,
            500L,
            1_000L,
            2_500L,
            5_000L,
            10_000L,
            25_000L,
            50_000L,
            100_000L,
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            5_000_000L,
            10_000_000L);
    private static final List<Long> NUMBER_BOUNDS = List.of(0L, 1L, 2L, 3L, 5L, 10L, 25L, 50L, 100L, 250L, 1_000L);

    /** The type of a metric. */
    public enum Kind {
        COUNTER("counter", 1),
        GAUGE("gauge", 1),
        /** A histogram recorded in microseconds and reported in seconds. */
        SECONDS("histogram", 1e-6),
        /** A histogram of small whole numbers. */
        NUMBERS("histogram", 1);

        private final String type;
        private final double scale;

        Kind(String type, double scale) {
            this.type = type;
            this.scale = scale;
        }

        /** Prometheus type. */
        public String type() {
            return type;
        }

        /** Returns the factor that converts a recorded value to the base unit. */
        public double scale() {
            return scale;
        }

        /** Upper bounds of a histogram's buckets, in recorded units, ascending. */
        public List<Long> bounds() {
            return switch (this) {
                case COUNTER, GAUGE -> List.of();
                case SECONDS -> MICROS_BOUNDS;
                case NUMBERS -> NUMBER_BOUNDS;
            };
        }
    }

    /** Returns the series name with these label values, as used by both Prometheus and the registry. */
    public String with(String... values) {
        if (values.length != labels.size()) {
            throw new IllegalArgumentException(name + " has labels " + labels);
        }
        if (values.length == 0) {
            return name;
        }
        StringBuilder out = new StringBuilder(name);
        for (int i = 0; i < values.length; i++) {
            out.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
            out.append(values[i].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
            out.append('"');
        }
        return out.append('}').toString();
    }
}
