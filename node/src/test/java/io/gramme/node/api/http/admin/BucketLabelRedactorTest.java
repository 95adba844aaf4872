package io.gramme.node.api.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BucketLabelRedactorTest {
    @Test
    void mergesAllBucketLabelsAndKeepsOtherMetrics() {
        String metrics = """
                # TYPE gramme_objective_requests_total counter
                gramme_objective_requests_total{bucket="a\\"} 1\rsecret",objective="latency"} 5
                gramme_objective_requests_total{bucket="other",objective="latency"} 7
                gramme_objective_requests_total{bucket="other",objective="availability"} 8
                # TYPE gramme_objective_ratio gauge
                gramme_objective_ratio{bucket="a",objective="latency"} 0.95
                gramme_objective_ratio{bucket="b",objective="latency"} 0.999
                gramme_objective_ratio{bucket="c",objective="latency"} 0.999
                gramme_http_seconds_bucket{op="get",le="0.1"} 3
                """;
        assertThat(BucketLabelRedactor.redact(metrics)).isEqualTo("""
                # TYPE gramme_objective_requests_total counter
                gramme_objective_requests_total{bucket="other",objective="latency"} 12
                gramme_objective_requests_total{bucket="other",objective="availability"} 8
                # TYPE gramme_objective_ratio gauge
                gramme_objective_ratio{bucket="other",objective="latency"} 0.999
                gramme_http_seconds_bucket{op="get",le="0.1"} 3
                """);
    }
}
