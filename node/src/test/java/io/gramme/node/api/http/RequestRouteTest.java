package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Request timing, hot keys, objectives and slow requests. */
class RequestRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private static final Map<String, String> TIMING = Map.of("Gramme-Timing", "1");

    @Test
    void reportsServerTimingOnRequest() {
        Response put = cluster.data(0).request("PUT", "/v1/kv/timing/a", TIMING, new byte[3]);
        assertThat(put.header("Server-Timing"))
                .startsWith("receive;dur=")
                .contains("write;desc=\"n1", "write;desc=\"n2", "write;desc=\"n3", "total;dur=");
        assertThat(cluster.data(0).get("/v1/kv/timing/a").header("Server-Timing"))
                .isNull();
        SimStream stream = cluster.stream(0, null);
        Fields timingHeader = new Fields().add("gramme-timing", "1");
        stream.send(new Frame.Request(1, "GET", "/v1/kv/timing/a", timingHeader, new byte[0]));
        assertThat(stream.awaitResponse(1).fields().get("server-timing")).contains("read;desc=\"n1\";dur=");
    }

    @Test
    void reportsHotKeysAndBuckets() {
        for (int i = 0; i < 50; i++) {
            cluster.data(0).get("/v1/kv/top/hot%00");
            cluster.data(0).send("PUT", "/v1/kv/top/cold" + i, "12345");
        }
        JsonNode keys =
                cluster.admin(0).get("/v1/admin/top/keys?by=reads&limit=1000").json();
        JsonNode hot = find(keys.path("keys"), "key", "hot\0");
        assertThat(hot.path("bucket").asText()).isEqualTo("top");
        assertThat(hot.path("reads").asInt()).isEqualTo(50);
        JsonNode buckets = cluster.admin(0).get("/v1/admin/top/buckets").json();
        JsonNode topBucket = find(buckets.path("buckets"), "bucket", "top");
        assertThat(topBucket.path("writes").asInt()).isEqualTo(50);
        assertThat(topBucket.path("bytes").asInt()).isEqualTo(250);
        assertThat(buckets.path("requests").asInt()).isGreaterThanOrEqualTo(100);
        assertThat(find(
                        cluster.admin(0)
                                .get("/v1/admin/top/buckets?node=n2")
                                .json()
                                .path("buckets"),
                        "bucket",
                        "top"))
                .as("another node's clients never requested it")
                .isNull();
    }

    @Test
    void aBucketIsComparedWithItsObjectives() {
        assertThat(cluster.data(0)
                        .send("PUT", "/v1/buckets/promised", "{\"latency\":\"1m\",\"availability\":\"99%\"}")
                        .json()
                        .path("latency")
                        .asText())
                .isEqualTo("60000ms");
        for (int i = 0; i < 10; i++) {
            cluster.data(0).send("PUT", "/v1/kv/promised/k", "v");
        }
        assertThat(cluster.data(0).send("PUT", "/v1/kv/promised/k?w=9", "v").status())
                .as("a client error")
                .isEqualTo(400);
        cluster.data(0).get("/v1/kv/promised");
        JsonNode report = cluster.admin(0).get("/v1/admin/objectives").json();
        JsonNode availability = find(report.path("objectives"), "bucket", "promised");
        assertThat(availability.path("objective").asText()).isEqualTo("availability");
        assertThat(availability.path("allowed").asDouble()).isEqualTo(0.01);
        assertThat(availability.path("requests").asInt())
                .as("ten puts, a client error and a list")
                .isEqualTo(12);
        assertThat(availability.path("budgetLeft").asDouble()).isEqualTo(1);
        assertThat(report.path("objectives"))
                .filteredOn(row -> row.path("bucket").asText().equals("promised"))
                .last()
                .satisfies(latency -> {
                    assertThat(latency.path("withinMillis").asInt()).isEqualTo(60_000);
                    assertThat(latency.path("requests").asInt()).as("no list").isEqualTo(11);
                    assertThat(latency.path("missed").asInt()).isZero();
                });
        assertThat(cluster.admin(0).get("/metrics").text())
                .contains("gramme_objective_requests_total{bucket=\"promised\",objective=\"availability\"} 12")
                .contains("gramme_objective_seconds{bucket=\"promised\"} 60");
    }

    private static JsonNode find(JsonNode rows, String field, String value) {
        for (JsonNode row : rows) {
            if (row.path(field).asText().equals(value)) {
                return row;
            }
        }
        return null;
    }

    @Test
    void slowRequestsHaveTheTimesOfTheirReplicas() {
        cluster.nodes().slowDownFsyncs(0, Duration.ofMillis(5));
        Response put = cluster.data(0).send("PUT", "/v1/kv/slow/large?w=3", "x".repeat(900_000));
        assertThat(put.status()).as(put.text()).isEqualTo(204);
        JsonNode report = cluster.admin(0).get("/v1/admin/slow?limit=1000").json();
        JsonNode slow = find(report.path("requests"), "bucket", "slow");
        assertThat(slow.path("operation").asText()).isEqualTo("put");
        assertThat(slow.path("status").asInt()).isEqualTo(204);
        assertThat(slow.path("who").asText()).isEqualTo("anyone");
        assertThat(slow.path("bytes").asInt()).isEqualTo(900_000);
        assertThat(slow.path("replicas")).hasSize(3);
        assertThat(slow.path("replicas").get(0).path("millis").asDouble()).isPositive();
        assertThat(slow.path("longest").path("phase").asText()).isNotEmpty();
        assertThat(report.path("fsyncs").get(0).path("millis").asDouble()).isPositive();
    }
}
