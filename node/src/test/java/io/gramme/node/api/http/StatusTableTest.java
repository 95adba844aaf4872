package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * The error statuses that need a fault, such as dead nodes or full disks. {@link ContractTest}, {@link KvRouteTest},
 * {@link TokensIT} and {@link ConnectionLimitIT} cover the others.
 */
class StatusTableTest {
    private SimHttpCluster cluster;

    private static Response put(SimHttpCluster.Port port, String target, Map<String, String> headers) {
        return port.request("PUT", target, headers, "v".getBytes(StandardCharsets.UTF_8));
    }

    /** Repeats a request until it returns the expected response. */
    private Response awaitResponse(Predicate<Response> condition, Supplier<Response> request) {
        return cluster.await("the expected response arrives", request, condition);
    }

    static void assertProblem(Response response, int status, String type, String outcome) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.problemType()).as(response.text()).isEqualTo(type);
        assertThat(response.json().path("outcome").asText()).as(response.text()).isEqualTo(outcome);
        if (status == 503) {
            assertThat(response.header("Retry-After")).as(response.text()).matches("\\d+");
        }
    }

    @Test
    void reportsDeadReplicasAndRejectsStaleReads() {
        cluster = SimHttpCluster.start(3);
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        SimHttpCluster.Port port = cluster.data(0);
        Response rejected = awaitResponse(
                response -> response.status() == 503 && response.problemType().equals("not-enough-replicas"),
                () -> put(port, "/v1/kv/t/few", Map.of()));
        assertProblem(rejected, 503, "not-enough-replicas", "none");
        assertThat(rejected.json().path("required").asInt()).isEqualTo(2);
        assertThat(rejected.json().path("received").asInt()).isLessThan(2);
        List<String> missing = new ArrayList<>();
        rejected.json()
                .path("failed")
                .forEach(node -> missing.add(node.path("node").asText()));
        assertThat(missing).containsExactlyInAnyOrder("n2", "n3");
        Response read = port.get("/v1/kv/t/few");
        assertThat(read.status()).isEqualTo(503);
        Response list = awaitResponse(listing -> listing.status() == 503, () -> port.get("/v1/kv/t"));
        assertProblem(list, 503, "not-enough-replicas", "none");
        assertThat(cluster.admin(0).get("/health/ready").status()).isEqualTo(200);
        assertThat(awaitResponse(
                                health -> health.status() == 503,
                                () -> cluster.admin(0).get("/health/cluster"))
                        .status())
                .isEqualTo(503);

        Response written = put(port, "/v1/kv/t/stale?w=1", Map.of());
        assertThat(written.status()).isEqualTo(204);
        cluster.nodes().stop(0);
        cluster.startNodes(1, 2);
        Map<String, String> readAfter = Map.of("Gramme-Read-After", written.header("Gramme-Context"));
        Response stale = awaitResponse(
                attempt -> attempt.status() == 503 && attempt.problemType().equals("stale"),
                () -> cluster.data(1).request("GET", "/v1/kv/t/stale?timeout=500ms", readAfter, new byte[0]));
        assertThat(stale.status()).as(stale.text()).isEqualTo(503);
        assertThat(stale.problemType()).isEqualTo("stale");
    }

    @Test
    void fallbacksDoNotCountAsRequiredOwners() {
        cluster = SimHttpCluster.start(4);
        String dead = "n4";
        cluster.nodes().stop(3);
        SimHttpCluster.Port port = cluster.data(0);
        String key = keyOwnedBy(port, dead);
        Response noOwners = awaitResponse(
                response -> response.status() == 503 && response.problemType().equals("primaries-unavailable"),
                () -> put(port, "/v1/kv/t/" + key + "?pw=3", Map.of()));
        assertThat(noOwners.status()).as(noOwners.text()).isEqualTo(503);
        assertThat(noOwners.problemType()).as(noOwners.text()).isEqualTo("primaries-unavailable");
        Response repair = null;
        for (int partition = 0; partition < 16 && (repair == null || repair.status() != 409); partition++) {
            repair = cluster.admin(0).send("POST", "/v1/admin/repair?partition=" + partition, "");
        }
        assertProblem(repair, 409, "conflict", "none");
        Response sloppy = put(port, "/v1/kv/t/" + key + "?w=3", Map.of());
        assertThat(sloppy.status())
                .as("a fallback replaces the owner: " + sloppy.text())
                .isEqualTo(204);
    }

    private static String keyOwnedBy(SimHttpCluster.Port port, String owner) {
        for (int i = 0; ; i++) {
            JsonNode location = port.get("/v1/locate/t/k" + i).json();
            for (JsonNode candidate : location.path("owners")) {
                if (candidate.asText().equals(owner)) {
                    return "k" + i;
                }
            }
        }
    }

    /** The write was sent to reachable replicas, which distinguishes this from {@code not-enough-replicas}. */
    @Test
    void reportsAPartialWriteWhenReplicasRejectIt() {
        cluster = SimHttpCluster.start(3);
        SimHttpCluster.Port port = cluster.data(0);

        for (int replica = 1; replica <= 2; replica++) {
            // A node checks its free space at startup.
            cluster.nodes().stop(replica);
            cluster.nodes().fillDisk(replica);
            cluster.startNodes(replica);
        }
        AtomicInteger attempts = new AtomicInteger();
        // The coordinator sends nothing until it has reconnected to the replicas.
        Response failed = awaitResponse(
                response -> response.status() == 503 && !response.problemType().equals("not-enough-replicas"),
                () -> put(port, "/v1/kv/t/failed" + attempts.incrementAndGet(), Map.of()));
        assertProblem(failed, 503, "quorum-failed", "partial");
        assertThat(failed.json().path("required").asInt()).isEqualTo(2);
        assertThat(failed.json().path("received").asInt()).isEqualTo(1);
        assertThat(failed.json().path("failed").findValuesAsText("node")).containsExactlyInAnyOrder("n2", "n3");
        assertThat(failed.json().path("retryable").asBoolean()).isTrue();
        Response again = put(port, "/v1/kv/t/again", Map.of());
        assertProblem(again, 503, "quorum-failed", "partial");
        Response read = port.get("/v1/kv/t/again?r=1");
        assertThat(read.status())
                .as("the partial write is readable: " + read.text())
                .isEqualTo(200);
    }

    @Test
    void reportsAnUnknownOutcomeAfterTheDeadline() {
        cluster = SimHttpCluster.start(3);
        SimHttpCluster.Port port = cluster.data(0);
        cluster.nodes().slowDownFsyncs(0, Duration.ofMillis(500));
        Response late = put(port, "/v1/kv/t/late?timeout=100ms&w=3", Map.of());
        assertProblem(late, 504, "quorum-timeout", "unknown");
    }

    @Test
    void enforcesTheLimitsOfABucket() {
        cluster = SimHttpCluster.start(3);
        SimHttpCluster.Port port = cluster.data(0);
        Response last = null;
        for (int i = 0; i <= 100; i++) {
            last = port.request("PUT", "/v1/kv/t/many", Map.of(), ("v" + i).getBytes());
        }
        assertProblem(last, 409, "too-many-siblings", "none");
        assertThat(last.header("Gramme-Context")).isNotEmpty();
        port.request("PUT", "/v1/buckets/strict", Map.of(), "{\"requireContext\":true}".getBytes());
        Response first = port.request("PUT", "/v1/kv/strict/k?returnbody=true", Map.of(), "v".getBytes());
        Response second =
                first.status() == 428 ? first : port.request("PUT", "/v1/kv/strict/k", Map.of(), "w".getBytes());
        assertProblem(second, 428, "context-required", "none");
        port.request("PUT", "/v1/buckets/small", Map.of(), "{\"maxValueBytes\":10}".getBytes());
        Response large = awaitResponse(
                response -> response.status() == 413,
                () -> port.request("PUT", "/v1/kv/small/k", Map.of(), new byte[11]));
        assertProblem(large, 413, "value-too-large", "none");
    }

    @Test
    void aFullDiskRejectsOnlyNewData() {
        cluster = SimHttpCluster.start(1);
        put(cluster.data(0), "/v1/kv/t/before", Map.of());
        cluster.nodes().stop(0);
        cluster.nodes().fillDisk(0);
        cluster.startNodes(0);
        SimHttpCluster.Port port = cluster.data(0);
        Response full = awaitResponse(response -> response.status() == 507, () -> put(port, "/v1/kv/t/full", Map.of()));
        assertProblem(full, 507, "disk-full", "none");
        Response health = awaitResponse(
                report -> report.text().contains("its disk is full: free some space"),
                () -> cluster.admin(0).get("/health/cluster"));
        assertThat(health.text()).contains("degraded");
        assertThat(port.get("/v1/kv/t/before").status())
                .as("reads still succeed")
                .isEqualTo(200);
        Response delete = port.send("DELETE", "/v1/kv/t/before?force=true", "");
        assertThat(delete.status()).as("deletes still succeed").isEqualTo(204);
    }

    @Test
    void aNodeWithoutAClusterReportsStarting() {
        cluster = SimHttpCluster.startFirstOf(3);
        assertProblem(put(cluster.data(0), "/v1/kv/t/k", Map.of()), 503, "starting", "none");
        assertThat(cluster.admin(0).get("/health/ready").status()).isEqualTo(503);
        assertThat(cluster.admin(0).get("/health/live").status()).isEqualTo(200);
        assertProblem(cluster.admin(0).get("/v1/admin/explain/b/k"), 503, "starting", "none");
    }

    @Test
    void aDrainingNodeRejectsWrites() {
        cluster = SimHttpCluster.start(3);
        cluster.node(0).drain();
        Response draining = awaitResponse(
                response -> response.status() == 503, () -> put(cluster.data(0), "/v1/kv/t/draining", Map.of()));
        assertProblem(draining, 503, "draining", "none");
    }
}
