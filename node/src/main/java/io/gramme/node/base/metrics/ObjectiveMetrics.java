package io.gramme.node.base.metrics;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Metrics of the buckets' service level objectives. Thread-safe. */
public interface ObjectiveMetrics {
    /** Records nothing. */
    ObjectiveMetrics NONE = (name, hasOwnObjectives) -> new BucketMetrics() {};

    /**
     * Returns a bucket's metrics; repeated calls return the same ones. Only a limited number of buckets get their own
     * series.
     *
     * @param name the bucket's display name; empty for the buckets that are counted together
     * @param hasOwnObjectives whether the bucket has its own objectives
     */
    BucketMetrics bucket(String name, boolean hasOwnObjectives);

    /** Returns a bucket's display name, which is hexadecimal if the name is not UTF-8. */
    static String labelOf(byte[] bucket) {
        String text = new String(bucket, StandardCharsets.UTF_8);
        return text.indexOf('\uFFFD') < 0 ? text : "0x" + HexFormat.of().formatHex(bucket);
    }

    /** The metrics of one bucket. */
    interface BucketMetrics {
        /**
         * Sets the bucket's objectives.
         *
         * @param availability the required share of requests that are served
         * @param latencyRatio the required share of served requests that take at most {@code seconds}
         */
        default void objectives(double availability, double latencyRatio, double seconds) {}

        /** Counts a request towards an objective. */
        default void counted(Objective objective, boolean missed) {}
    }

    /** A kind of service level objective. */
    enum Objective implements Label {
        /** Requests are served without a server error. */
        AVAILABILITY("availability"),
        /** Responses arrive in time. */
        LATENCY("latency");

        private final String text;

        Objective(String text) {
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }
    }
}
