package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.app.Await;
import io.gramme.node.app.LiveCluster;
import io.gramme.node.base.traces.Collector;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The spans that a real node exports to a collector. */
class TracedNodeIT {
    private static Collector collector;
    private static LiveCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        collector = new Collector();
        cluster = LiveCluster.start(
                1,
                Map.of(
                        "traces.exporter", "zipkin",
                        "traces.endpoint", collector.url("").toString(),
                        "traces.ratio", "0"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        collector.close();
    }

    private static String traceparent(int traceNumber) {
        return "00-" + traceId(traceNumber) + "-00f067aa0ba902b7-01";
    }

    private static String traceId(int number) {
        return "4bf92f3577b34da6a3ce929d0e0e473" + number;
    }

    /** Waits until a trace has the given number of spans, and returns them by name. */
    private static Map<String, JsonNode> awaitSpans(int traceNumber, int count) throws Exception {
        Map<String, JsonNode> spans = new HashMap<>();
        Await.until(
                "the spans of trace " + traceNumber,
                ClusterExtension.WAIT,
                () -> {
                    spans.clear();
                    for (String body : collector.bodies()) {
                        assertThat(body).startsWith("POST /api/v2/spans\n");
                        for (JsonNode span : new ObjectMapper().readTree(body.substring(body.indexOf('\n')))) {
                            if (span.path("traceId").asText().equals(traceId(traceNumber))) {
                                spans.put(span.path("name").asText(), span);
                            }
                        }
                    }
                    return spans.size();
                },
                size -> size >= count);
        return spans;
    }

    private static Response send(int traceNumber, String method, String target, String body) throws Exception {
        Map<String, String> headers = Map.of("traceparent", traceparent(traceNumber), "Gramme-Timing", "1");
        return RawHttp.once(cluster.dataPort(0), method, target, headers, body.getBytes());
    }

    @Test
    void aPutHasCoordinatorReplicaAndFsyncSpans() throws Exception {
        Response put = send(1, "PUT", "/v1/kv/carts/anna?w=1", "apples");
        assertThat(put.status()).isEqualTo(204);
        Map<String, JsonNode> spans = awaitSpans(1, 4);
        assertThat(spans).containsOnlyKeys("PUT /v1/kv/{bucket}/{key}", "put carts", "write n1", "fsync");
        JsonNode request = spans.get("PUT /v1/kv/{bucket}/{key}");
        assertThat(request.path("parentId").asText()).isEqualTo("00f067aa0ba902b7");
        assertThat(request.path("tags").path("http.response.status_code").asText())
                .isEqualTo("204");
        assertThat(request.path("tags").path("network.protocol.name").asText()).isEqualTo("http");
        assertThat(spans.get("put carts").path("parentId")).isEqualTo(request.path("id"));
        assertThat(spans.get("write n1").path("parentId"))
                .isEqualTo(spans.get("put carts").path("id"));
        assertThat(spans.get("fsync").path("parentId"))
                .isEqualTo(spans.get("write n1").path("id"));
        assertThat(put.header("Server-Timing"))
                .endsWith("traceparent;desc=\"00-" + traceId(1) + "-"
                        + request.path("id").asText() + "-01\"");
        assertThat(String.join("", collector.bodies())).doesNotContain("anna", "apples");
    }

    @Test
    void aFailedRequestHasErrorSpansWithItsCause() throws Exception {
        Response put = send(2, "PUT", "/v1/kv/carts/anna?w=2", "apples");
        assertThat(put.status()).isEqualTo(503);
        String cause = put.json().path("detail").asText();
        assertThat(cause).isNotBlank();
        Map<String, JsonNode> spans = awaitSpans(2, 2);
        for (String name : new String[] {"PUT /v1/kv/{bucket}/{key}", "put carts"}) {
            assertThat(spans.get(name).path("tags").path("error").asText()).isEqualTo(cause);
        }
        send(3, "GET", "/v1/kv/carts/absent?r=1", "");
        assertThat(awaitSpans(3, 3).get("get carts").path("tags").has("error"))
                .as("not-found is not an error")
                .isFalse();
    }

    @Test
    void requestsOfAStreamAndOfABatchAreTracedToo() throws Exception {
        try (RawStream stream = new RawStream(cluster.dataPort(0))) {
            Fields fields = new Fields().add("traceparent", traceparent(4));
            stream.send(new Frame.Request(1, "GET", "/v1/kv/carts/anna?r=1", fields, new byte[0]));
            stream.awaitResponse(1);
        }
        assertThat(awaitSpans(4, 3)
                        .get("GET /v1/kv/{bucket}/{key}")
                        .path("tags")
                        .path("network.protocol.name")
                        .asText())
                .isEqualTo("gramme");
        String batch = "[{\"op\":\"put\",\"bucket\":\"a\",\"key\":\"k\",\"text\":\"1\",\"w\":1},"
                + "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\",\"r\":1}]";
        send(5, "POST", "/v1/batch", batch);
        Map<String, JsonNode> spans = awaitSpans(5, 5);
        assertThat(spans).containsKeys("POST /v1/batch", "put a", "get b", "write n1", "read n1");
        assertThat(spans.get("put a").path("parentId"))
                .isEqualTo(spans.get("POST /v1/batch").path("id"));
    }
}
