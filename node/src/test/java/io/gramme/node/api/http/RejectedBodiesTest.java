package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A body that is too large or malformed is rejected with the problem and the remedy. */
class RejectedBodiesTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(1);

    private static String send(SimHttpCluster.Port port, String method, String target, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return port.request(method, target, Map.of(), bytes).text();
    }

    @Test
    void namesTheBucketTheSizeTheLimitAndItsSetting() {
        SimHttpCluster.Port port = cluster.data(0);
        assertThat(send(port, "PUT", "/v1/kv/b/k", "x".repeat(1_048_577)))
                .contains(
                        "the value has 1048577 bytes, but the bucket b accepts at most 1048576 (the node's limits.maxValue)");
        send(port, "PUT", "/v1/buckets/small", "{\"maxValueBytes\":2}");
        cluster.run(Duration.ofSeconds(1));
        String detail = "the value has 3 bytes, but the bucket small accepts at most 2 (its maxValueBytes)";
        assertThat(send(port, "PUT", "/v1/kv/small/k", "abc")).contains(detail);
        String batch = "[{\"op\":\"put\",\"bucket\":\"small\",\"key\":\"k\",\"text\":\"abc\"}]";
        assertThat(send(port, "POST", "/v1/batch", batch)).contains(detail);
        assertThat(send(port, "POST", "/v1/batch", " ".repeat(16_777_217)))
                .contains("the batch has 16777217 bytes, but a batch may have at most 16777216");
    }

    @Test
    void explainsInvalidJson() {
        String body = "{\"r\":NaN}";
        String detail = "column 6: JSON has no NaN";
        assertThat(send(cluster.data(0), "POST", "/v1/batch", body)).contains(detail);
        assertThat(send(cluster.data(0), "PUT", "/v1/buckets/b", body)).contains(detail);
        assertThat(send(cluster.admin(0), "POST", "/v1/admin/plan/weight", body))
                .contains(detail);
        assertThat(send(cluster.admin(0), "POST", "/v1/admin/compact", body)).contains(detail);
    }
}
