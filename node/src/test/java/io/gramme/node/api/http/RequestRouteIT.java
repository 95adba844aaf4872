package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What three real nodes say of their requests. */
class RequestRouteIT {
    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster();

    private static final Map<String, String> TIMING = Map.of("Gramme-Timing", "1");

    @Test
    void whoAsksIsToldWhereTheTimeWent() throws IOException {
        RawHttp.Answer put = RawHttp.once(NODES.data(), "PUT", "/v1/kv/timing/a", TIMING, new byte[3]);
        assertThat(put.header("Server-Timing"))
                .startsWith("receive;dur=")
                .contains("write;desc=\"n1", "write;desc=\"n2", "write;desc=\"n3", "total;dur=");
        assertThat(RawHttp.get(NODES.data(), "/v1/kv/timing/a").header("Server-Timing"))
                .isNull();
        try (RawStream stream = new RawStream(NODES.data())) {
            Fields asks = new Fields().add("gramme-timing", "1");
            stream.send(new Frame.Request(1, "GET", "/v1/kv/timing/a", asks, new byte[0]));
            assertThat(stream.answer(1).fields().get("server-timing")).contains("read;desc=\"n1\";dur=");
        }
    }

    @Test
    void aHotKeyAndItsBucketAreFoundAtOnce() throws IOException {
        for (int i = 0; i < 50; i++) {
            RawHttp.get(NODES.data(), "/v1/kv/top/hot%00");
            RawHttp.send(NODES.data(), "PUT", "/v1/kv/top/cold" + i, "12345");
        }
        JsonNode keys = RawHttp.get(NODES.admin(), "/v1/admin/top/keys?by=reads&limit=1000")
                .json();
        JsonNode hot = find(keys.path("keys"), "key", "hot\0");
        assertThat(hot.path("bucket").asText()).isEqualTo("top");
        assertThat(hot.path("reads").asInt()).isEqualTo(50);
        JsonNode buckets = RawHttp.get(NODES.admin(), "/v1/admin/top/buckets").json();
        JsonNode top = find(buckets.path("buckets"), "bucket", "top");
        assertThat(top.path("writes").asInt()).isEqualTo(50);
        assertThat(top.path("bytes").asInt()).isEqualTo(250);
        assertThat(buckets.path("requests").asInt()).isGreaterThanOrEqualTo(100);
        assertThat(find(
                        RawHttp.get(NODES.admin(), "/v1/admin/top/buckets?node=n2")
                                .json()
                                .path("buckets"),
                        "bucket",
                        "top"))
                .as("another node's clients never asked for it")
                .isNull();
    }

    @Test
    void aBucketIsComparedWithItsObjectives() throws IOException {
        assertThat(RawHttp.send(
                                NODES.data(),
                                "PUT",
                                "/v1/buckets/promised",
                                "{\"latency\":\"1m\",\"availability\":\"99%\"}")
                        .json()
                        .path("latency")
                        .asText())
                .isEqualTo("60000ms");
        for (int i = 0; i < 10; i++) {
            RawHttp.send(NODES.data(), "PUT", "/v1/kv/promised/k", "v");
        }
        assertThat(RawHttp.send(NODES.data(), "PUT", "/v1/kv/promised/k?w=9", "v")
                        .status())
                .as("a client's mistake")
                .isEqualTo(400);
        RawHttp.get(NODES.data(), "/v1/kv/promised");
        JsonNode all = RawHttp.get(NODES.admin(), "/v1/admin/objectives").json();
        JsonNode answered = find(all.path("objectives"), "bucket", "promised");
        assertThat(answered.path("objective").asText()).isEqualTo("availability");
        assertThat(answered.path("allowed").asDouble()).isEqualTo(0.01);
        assertThat(answered.path("requests").asInt())
                .as("ten puts, a mistake and a list")
                .isEqualTo(12);
        assertThat(answered.path("budgetLeft").asDouble()).isEqualTo(1);
        assertThat(all.path("objectives"))
                .filteredOn(row -> row.path("bucket").asText().equals("promised"))
                .last()
                .satisfies(latency -> {
                    assertThat(latency.path("withinMillis").asInt()).isEqualTo(60_000);
                    assertThat(latency.path("requests").asInt()).as("no list").isEqualTo(11);
                    assertThat(latency.path("missed").asInt()).isZero();
                });
        assertThat(RawHttp.get(NODES.admin(), "/metrics").text())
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

    /** With nodes of its own: only the five slowest of a minute are kept, and other tests' requests may be slower. */
    @Test
    void slowRequestsHaveTheTimesOfTheirReplicas() throws Exception {
        JsonNode all;
        try (LiveCluster own = LiveCluster.start(3, SharedCluster.PATIENT)) {
            RawHttp.Answer put = RawHttp.send(own.dataPort(0), "PUT", "/v1/kv/slow/large?w=3", "x".repeat(900_000));
            assertThat(put.status()).as(put.text()).isEqualTo(204);
            all = RawHttp.get(own.adminPort(0), "/v1/admin/slow?limit=1000").json();
        }
        JsonNode slow = find(all.path("requests"), "bucket", "slow");
        assertThat(slow.path("operation").asText()).isEqualTo("put");
        assertThat(slow.path("status").asInt()).isEqualTo(204);
        assertThat(slow.path("who").asText()).isEqualTo("anyone");
        assertThat(slow.path("bytes").asInt()).isEqualTo(900_000);
        assertThat(slow.path("replicas")).hasSize(3);
        assertThat(slow.path("replicas").get(0).path("millis").asDouble()).isPositive();
        assertThat(slow.path("longest").path("phase").asText()).isNotEmpty();
        assertThat(all.path("fsyncs").get(0).path("millis").asDouble()).isPositive();
    }
}
