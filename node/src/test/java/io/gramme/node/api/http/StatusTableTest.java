package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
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
    private SimHttp cluster;

    private static Response put(SimHttp.Port port, String target, Map<String, String> headers) {
        return port.request("PUT", target, headers, "v".getBytes(StandardCharsets.UTF_8));
    }

    /** Repeats a request until it returns the expected response. */
    private Response until(Predicate<Response> condition, Supplier<Response> request) {
        return cluster.await("the expected response arrives", request, condition);
    }

    static void assertProblem(Response answer, int status, String type, String outcome) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        assertThat(answer.problem()).as(answer.text()).isEqualTo(type);
        assertThat(answer.json().path("outcome").asText()).as(answer.text()).isEqualTo(outcome);
        if (status == 503) {
            assertThat(answer.header("Retry-After")).as(answer.text()).matches("\\d+");
        }
    }

    @Test
    void namesDeadReplicasAndRejectsStaleReads() {
        cluster = SimHttp.start(3);
        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        SimHttp.Port port = cluster.data(0);
        Response few = until(
                answer -> answer.status() == 503 && answer.problem().equals("not-enough-replicas"),
                () -> put(port, "/v1/kv/t/few", Map.of()));
        assertProblem(few, 503, "not-enough-replicas", "none");
        assertThat(few.json().path("required").asInt()).isEqualTo(2);
        assertThat(few.json().path("received").asInt()).isLessThan(2);
        List<String> missing = new ArrayList<>();
        few.json().path("failed").forEach(node -> missing.add(node.path("node").asText()));
        assertThat(missing).containsExactlyInAnyOrder("n2", "n3");
        Response read = port.get("/v1/kv/t/few");
        assertThat(read.status()).isEqualTo(503);
        Response list = until(answer -> answer.status() == 503, () -> port.get("/v1/kv/t"));
        assertProblem(list, 503, "not-enough-replicas", "none");
        assertThat(cluster.admin(0).get("/health/ready").status()).isEqualTo(200);
        assertThat(until(
                                answer -> answer.status() == 503,
                                () -> cluster.admin(0).get("/health/cluster"))
                        .status())
                .isEqualTo(503);

        Response one = put(port, "/v1/kv/t/stale?w=1", Map.of());
        assertThat(one.status()).isEqualTo(204);
        cluster.nodes().stop(0);
        cluster.startNodes(1, 2);
        Map<String, String> after = Map.of("Gramme-Read-After", one.header("Gramme-Context"));
        Response stale = until(
                answer -> answer.status() == 503 && answer.problem().equals("stale"),
                () -> cluster.data(1).request("GET", "/v1/kv/t/stale?timeout=500ms", after, new byte[0]));
        assertThat(stale.status()).as(stale.text()).isEqualTo(503);
        assertThat(stale.problem()).isEqualTo("stale");
    }

    @Test
    void fallbacksDoNotCountAsRequiredOwners() {
        cluster = SimHttp.start(4);
        String dead = "n4";
        cluster.nodes().stop(3);
        SimHttp.Port port = cluster.data(0);
        String key = keyOf(port, dead);
        Response primaries = until(
                answer -> answer.status() == 503 && answer.problem().equals("primaries-unavailable"),
                () -> put(port, "/v1/kv/t/" + key + "?pw=3", Map.of()));
        assertThat(primaries.status()).as(primaries.text()).isEqualTo(503);
        assertThat(primaries.problem()).as(primaries.text()).isEqualTo("primaries-unavailable");
        Response others = null;
        for (int partition = 0; partition < 16 && (others == null || others.status() != 409); partition++) {
            others = cluster.admin(0).send("POST", "/v1/admin/repair?partition=" + partition, "");
        }
        assertProblem(others, 409, "conflict", "none");
        Response sloppy = put(port, "/v1/kv/t/" + key + "?w=3", Map.of());
        assertThat(sloppy.status()).as("a fallback stands in: " + sloppy.text()).isEqualTo(204);
    }

    private static String keyOf(SimHttp.Port port, String owner) {
        for (int i = 0; ; i++) {
            JsonNode place = port.get("/v1/locate/t/k" + i).json();
            for (JsonNode one : place.path("owners")) {
                if (one.asText().equals(owner)) {
                    return "k" + i;
                }
            }
        }
    }

    /** The write was sent to reachable replicas, which distinguishes this from {@code not-enough-replicas}. */
    @Test
    void reportsAPartialWriteWhenReplicasRejectIt() {
        cluster = SimHttp.start(3);
        SimHttp.Port port = cluster.data(0);

        for (int full = 1; full <= 2; full++) {
            // A node checks its free space at startup.
            cluster.nodes().stop(full);
            cluster.nodes().fillDisk(full);
            cluster.startNodes(full);
        }
        AtomicInteger tries = new AtomicInteger();
        // The coordinator sends nothing until it has reconnected to the replicas.
        Response failed = until(
                answer -> answer.status() == 503 && !answer.problem().equals("not-enough-replicas"),
                () -> put(port, "/v1/kv/t/failed" + tries.incrementAndGet(), Map.of()));
        assertProblem(failed, 503, "quorum-failed", "partial");
        assertThat(failed.json().path("required").asInt()).isEqualTo(2);
        assertThat(failed.json().path("received").asInt()).isEqualTo(1);
        assertThat(failed.json().path("failed").findValuesAsText("node")).containsExactlyInAnyOrder("n2", "n3");
        assertThat(failed.json().path("retryable").asBoolean()).isTrue();
        Response again = put(port, "/v1/kv/t/again", Map.of());
        assertProblem(again, 503, "quorum-failed", "partial");
        Response read = port.get("/v1/kv/t/again?r=1");
        assertThat(read.status()).as("a part was left: " + read.text()).isEqualTo(200);
    }

    @Test
    void reportsAnUnknownOutcomeAfterTheDeadline() {
        cluster = SimHttp.start(3);
        SimHttp.Port port = cluster.data(0);
        Response late = until(
                answer -> answer.status() == 504,
                () -> port.request("PUT", "/v1/kv/t/late?timeout=1ms&w=3", Map.of(), new byte[1 << 20]));
        assertProblem(late, 504, "quorum-timeout", "unknown");
    }

    @Test
    void enforcesTheLimitsOfABucket() {
        cluster = SimHttp.start(3);
        SimHttp.Port port = cluster.data(0);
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
        Response large = until(
                answer -> answer.status() == 413, () -> port.request("PUT", "/v1/kv/small/k", Map.of(), new byte[11]));
        assertProblem(large, 413, "value-too-large", "none");
    }

    @Test
    void aFullDiskRejectsOnlyNewData() {
        cluster = SimHttp.start(1);
        put(cluster.data(0), "/v1/kv/t/before", Map.of());
        cluster.nodes().stop(0);
        cluster.nodes().fillDisk(0);
        cluster.startNodes(0);
        SimHttp.Port port = cluster.data(0);
        Response full = until(answer -> answer.status() == 507, () -> put(port, "/v1/kv/t/full", Map.of()));
        assertProblem(full, 507, "disk-full", "none");
        Response health = until(
                answer -> answer.text().contains("its disk is full: free some space"),
                () -> cluster.admin(0).get("/health/cluster"));
        assertThat(health.text()).contains("degraded");
        assertThat(port.get("/v1/kv/t/before").status()).as("reads go on").isEqualTo(200);
        Response delete = port.send("DELETE", "/v1/kv/t/before?force=true", "");
        assertThat(delete.status()).as("deletes go on").isEqualTo(204);
    }

    @Test
    void aNodeWithoutAClusterReportsStarting() {
        cluster = SimHttp.startFirstOf(3);
        assertProblem(put(cluster.data(0), "/v1/kv/t/k", Map.of()), 503, "starting", "none");
        assertThat(cluster.admin(0).get("/health/ready").status()).isEqualTo(503);
        assertThat(cluster.admin(0).get("/health/live").status()).isEqualTo(200);
        assertProblem(cluster.admin(0).get("/v1/admin/explain/b/k"), 503, "starting", "none");
    }

    @Test
    void aDrainingNodeRejectsWrites() {
        cluster = SimHttp.start(3);
        cluster.node(0).drain();
        Response draining =
                until(answer -> answer.status() == 503, () -> put(cluster.data(0), "/v1/kv/t/draining", Map.of()));
        assertProblem(draining, 503, "draining", "none");
    }
}
