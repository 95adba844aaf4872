package io.gramme.node.api.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import io.gramme.node.api.http.SimHttpCluster;
import io.gramme.node.app.Node;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.ring.NodeId;
import io.vertx.core.MultiMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An admin request that names another node is executed on that node. */
class AdminForwarderTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    private SimHttpCluster.Port admin(int node) {
        return cluster.admin(node);
    }

    @Test
    void drainsTheNamedNodeAndNotTheReceivingOne() {
        Response accepted = admin(0).send("POST", "/v1/admin/drain?node=n2", "");
        try {
            assertThat(accepted.status()).isEqualTo(202);
            assertThat(accepted.header("Gramme-Node")).isEqualTo("n2");
            String taskUrl = accepted.header("Location");
            assertThat(taskUrl).startsWith("/v1/admin/tasks/").endsWith("?node=n2");
            assertThat(admin(0).get(taskUrl).json().path("kind").asText()).isEqualTo("drain");
            assertThat(admin(0).get("/health/ready").status()).isEqualTo(200);
            assertThat(admin(1).get("/health/ready").status()).isEqualTo(503);
            Response ready = admin(0).get("/health/ready?node=n2");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("undrain");
        } finally {
            assertThat(admin(2).send("POST", "/v1/admin/undrain?node=n2", "").status())
                    .isEqualTo(202);
        }
        cluster.await("n2 is ready", () -> admin(1).get("/health/ready").status(), status -> status == 200);
    }

    private static long firstSequence(Response events) {
        return events.json().path("events").get(0).path("sequence").asLong();
    }

    @Test
    void forwardsEveryKindOfRoute() {
        for (int node = 0; node < 3; node++) {
            String name = "n" + (node + 1);
            Response clusterResponse = admin(0).get("/v1/admin/cluster?node=" + name);
            assertThat(clusterResponse.json().path("node").asText()).isEqualTo(name);
            assertThat(clusterResponse.header("Gramme-Node")).isEqualTo(name);
            assertThat(clusterResponse.header("Gramme-Ring-Epoch")).isNotEmpty();
            JsonNode settings =
                    admin(0).get("/v1/admin/config?node=" + name).json().path("settings");
            assertThat(settings.toString()).contains("\"value\":\"" + name + "\"");
            Response metrics = admin(0).get("/metrics?node=" + name);
            assertThat(metrics.header("Content-Type")).startsWith("text/plain");
            assertThat(metrics.text()).contains("gramme_storage_bytes");
            assertThat(admin(0).get("/version?node=" + name).status()).isEqualTo(200);
            String eventsUrl = "/v1/admin/events?node=" + name;
            long first = firstSequence(admin(0).get(eventsUrl));
            assertThat(firstSequence(admin(0).get(eventsUrl + "&after=" + first)))
                    .isEqualTo(first + 1)
                    .isEqualTo(firstSequence(admin(node).get("/v1/admin/events?after=" + first)));
        }
    }

    @Test
    void relaysStatusesAndProblemsUnchanged() {
        Response missing = admin(0).get("/v1/admin/tasks/none?node=n3");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.problemType()).isEqualTo("no-such-task");
        assertThat(missing.json().path("requestId").asText())
                .as("both nodes log the same request id")
                .isEqualTo(missing.header("Gramme-Request-Id"));
        assertThat(admin(0).request("BREW", "/v1/admin/drain?node=n3", Map.of(), new byte[0])
                        .status())
                .isEqualTo(405);
        assertThat(admin(0).send("POST", "/v1/admin/snapshot?node=n3", "{\"name\":\"../x\"}")
                        .problemType())
                .isEqualTo("invalid-parameter");
        assertThat(admin(0).send("POST", "/v1/admin/repair?partition=9999&node=n3", "")
                        .problemType())
                .isEqualTo("invalid-parameter");
    }

    @Test
    void listsTheMembersWhenTheNameIsUnknown() {
        Response response = admin(0).send("POST", "/v1/admin/drain?node=n9", "");
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.problemType()).isEqualTo("no-such-member");
        assertThat(response.text()).contains("n1, n2, n3");
        assertThat(admin(0).get("/v1/admin/hints?node=n1&node=n2").problemType())
                .isEqualTo("invalid-parameter");
        assertThat(admin(0).get("/v1/admin/hints?node=").problemType()).isEqualTo("invalid-parameter");
    }

    /** A node of an older release has no record of which routes need admin permission. */
    @Test
    void deniesLogsAndThreadsToReadersOfAnOlderRelease() {
        assertThat(admin(0).get("/v1/admin/threads?node=n2").status()).isEqualTo(200);
        for (String target : List.of("/v1/admin/threads", "/v1/admin/log?x=1")) {
            ForwardedAdminReply reply = forwardFromOlderRelease(target);
            assertThat(new String(reply.head(), StandardCharsets.UTF_8)).contains("\"status\":403");
            assertThat(new String(reply.body(), StandardCharsets.UTF_8)).contains("forbidden");
        }
    }

    /** An older release lets any token read metrics, and does not forward its permissions. */
    @Test
    void redactsBucketsInMetricsForAnOlderRelease() {
        cluster.data(1).send("PUT", "/v1/kv/named/k", "v");
        assertThat(admin(0).get("/metrics?node=n2").text()).contains("bucket=\"named\"");
        assertThat(new String(forwardFromOlderRelease("/metrics").body(), StandardCharsets.UTF_8))
                .contains("bucket=\"other\"")
                .doesNotContain("named");
        assertThat(new String(forwardFromOlderRelease("/v1/admin/config").head(), StandardCharsets.UTF_8))
                .contains("\"status\":200");
    }

    private ForwardedAdminReply forwardFromOlderRelease(String target) {
        Node sender = cluster.node(0);
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().set("Gramme-Asked-By", "reader");
        ForwardedAdminRequest request = new ForwardedAdminRequest(
                new ForwardedCall.ForwardedRequestHead("GET", target, headers).encode(), new byte[0]);
        CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
        NodeId n2 = cluster.node(1).views(0).current().self();
        sender.control().execute(() -> sender.transport(0).request(n2, request, 5_000, outcome::complete));
        cluster.runUntil("n2 responds", outcome::isDone);
        return (ForwardedAdminReply) outcome.join();
    }

    @Test
    void doesNotForwardAnEventStream() {
        Response response =
                admin(0).request("GET", "/v1/admin/events?node=n2", Map.of("Accept", "text/event-stream"), new byte[0]);
        assertThat(response.status()).isEqualTo(406);
        assertThat(response.problemType()).isEqualTo("not-acceptable");
    }
}
