package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.base.metrics.Family;

/** Generates {@code docs/reference/metrics.md} from the families; a test checks that the file is up to date. */
public final class MetricsReference {
    private static final String HEADER = """
            # Metrics

            This page is generated from the code (`MetricsReference`); do not edit it by hand.

            `GET /metrics` on the admin port returns the Prometheus text format. All values use base units (seconds,
            bytes), and only `gramme_failing_key` has a label that contains a key.
            Objective metrics have a `bucket` label for the first 50 buckets
            that receive requests, and for 50 more that have their own objectives; the rest are counted as `other`.
            Bucket names are hidden from an access token that may not read all buckets. Histograms can be aggregated
            across nodes:

            ```
            histogram_quantile(0.99, sum by (le) (rate(gramme_coordinator_seconds_bucket{op="get"}[1m])))
            ```

            A value within 1 % of a histogram bound may be counted on either side of it; `_sum` and `_count` are exact.

            | name | type | labels | meaning |
            |---|---|---|---|
            """;

    private MetricsReference() {}

    /** Returns the page as Markdown. */
    public static String markdown() {
        StringBuilder out = new StringBuilder(HEADER);
        for (Family family : DropwizardMetrics.families()) {
            String labels = family.labels().isEmpty() ? "" : "`" + String.join("`, `", family.labels()) + "`";
            out.append("| `").append(family.name()).append("` | ");
            out.append(family.kind().type()).append(" | ").append(labels).append(" | ");
            out.append(family.help()).append(" |\n");
        }
        return out.toString();
    }
}
