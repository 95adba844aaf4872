package io.gramme.node.api.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.RawHttp;
import io.gramme.node.api.http.SharedCluster;
import io.gramme.node.app.Awaiting;
import io.gramme.node.app.Node;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.ring.NodeId;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One admin port is enough for all nodes: what names another node is done there, not here. */
class AdminForwarderIT {
    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster();

    private static int admin(int node) {
        return NODES.cluster().adminPort(node);
    }

    @Test
    void drainingByNameDrainsThatNodeAndNotTheOneThatIsAsked() throws Exception {
        RawHttp.Answer accepted = RawHttp.send(admin(0), "POST", "/v1/admin/drain?node=n2", "");
        try {
            assertThat(accepted.status()).isEqualTo(202);
            assertThat(accepted.header("Gramme-Node")).isEqualTo("n2");
            String task = accepted.header("Location");
            assertThat(task).startsWith("/v1/admin/tasks/").endsWith("?node=n2");
            assertThat(RawHttp.get(admin(0), task).json().path("kind").asText()).isEqualTo("drain");
            assertThat(RawHttp.get(admin(0), "/health/ready").status()).isEqualTo(200);
            assertThat(RawHttp.get(admin(1), "/health/ready").status()).isEqualTo(503);
            RawHttp.Answer ready = RawHttp.get(admin(0), "/health/ready?node=n2");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("undrain");
        } finally {
            assertThat(RawHttp.send(admin(2), "POST", "/v1/admin/undrain?node=n2", "")
                            .status())
                    .isEqualTo(202);
        }
        Awaiting.until(
                "n2 is ready",
                Duration.ofSeconds(20),
                () -> RawHttp.get(admin(1), "/health/ready").status(),
                status -> status == 200);
    }

    private static long sequence(RawHttp.Answer events) {
        return events.json().path("events").get(0).path("sequence").asLong();
    }

    @Test
    void everyKindOfRouteAnswersForTheNodeThatIsNamed() throws IOException {
        for (int node = 0; node < 3; node++) {
            String name = "n" + (node + 1);
            RawHttp.Answer cluster = RawHttp.get(admin(0), "/v1/admin/cluster?node=" + name);
            assertThat(cluster.json().path("node").asText()).isEqualTo(name);
            assertThat(cluster.header("Gramme-Node")).isEqualTo(name);
            assertThat(cluster.header("Gramme-Ring-Epoch")).isNotEmpty();
            JsonNode settings = RawHttp.get(admin(0), "/v1/admin/config?node=" + name)
                    .json()
                    .path("settings");
            assertThat(settings.toString()).contains("\"value\":\"" + name + "\"");
            RawHttp.Answer metrics = RawHttp.get(admin(0), "/metrics?node=" + name);
            assertThat(metrics.header("Content-Type")).startsWith("text/plain");
            assertThat(metrics.text()).contains("gramme_storage_bytes");
            assertThat(RawHttp.get(admin(0), "/version?node=" + name).status()).isEqualTo(200);
            String events = "/v1/admin/events?node=" + name;
            long first = sequence(RawHttp.get(admin(0), events));
            assertThat(sequence(RawHttp.get(admin(0), events + "&after=" + first)))
                    .isEqualTo(first + 1)
                    .isEqualTo(sequence(RawHttp.get(admin(node), "/v1/admin/events?after=" + first)));
        }
    }

    @Test
    void statusesAndProblemsOfTheOtherNodeComeBackAsTheyAre() throws IOException {
        RawHttp.Answer missing = RawHttp.get(admin(0), "/v1/admin/tasks/none?node=n3");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.problem()).isEqualTo("no-such-task");
        assertThat(missing.json().path("requestId").asText())
                .as("one name in the logs of both")
                .isEqualTo(missing.header("Gramme-Request-Id"));
        assertThat(RawHttp.once(admin(0), "BREW", "/v1/admin/drain?node=n3", Map.of(), new byte[0])
                        .status())
                .isEqualTo(405);
        assertThat(RawHttp.send(admin(0), "POST", "/v1/admin/snapshot?node=n3", "{\"name\":\"../x\"}")
                        .problem())
                .isEqualTo("invalid-parameter");
        assertThat(RawHttp.send(admin(0), "POST", "/v1/admin/repair?partition=9999&node=n3", "")
                        .problem())
                .isEqualTo("invalid-parameter");
    }

    @Test
    void aNameThatNobodyHasIsToldWithThoseThatThereAre() throws IOException {
        RawHttp.Answer answer = RawHttp.send(admin(0), "POST", "/v1/admin/drain?node=n9", "");
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.problem()).isEqualTo("no-such-member");
        assertThat(answer.text()).contains("n1, n2, n3");
        assertThat(RawHttp.get(admin(0), "/v1/admin/hints?node=n1&node=n2").problem())
                .isEqualTo("invalid-parameter");
        assertThat(RawHttp.get(admin(0), "/v1/admin/hints?node=").problem()).isEqualTo("invalid-parameter");
    }

    /** A node of an older release does not know what only administrators may read. */
    @Test
    void whatAProcessDoesInsideIsToldToNoReaderThatAnOlderReleaseLetsAsk() throws Exception {
        assertThat(RawHttp.get(admin(0), "/v1/admin/threads?node=n2").status()).isEqualTo(200);
        for (String target : List.of("/v1/admin/threads", "/v1/admin/log?x=1")) {
            ForwardedAdminReply answer = askedByAnOlderRelease(target);
            assertThat(new String(answer.head(), StandardCharsets.UTF_8)).contains("\"status\":403");
            assertThat(new String(answer.body(), StandardCharsets.UTF_8)).contains("forbidden");
        }
    }

    /** It lets any token ask for metrics, and does not say which buckets that one may read. */
    @Test
    void metricsNameNoBucketToAnOlderRelease() throws Exception {
        RawHttp.send(NODES.cluster().dataPort(1), "PUT", "/v1/kv/named/k", "v");
        assertThat(RawHttp.get(admin(0), "/metrics?node=n2").text()).contains("bucket=\"named\"");
        assertThat(new String(askedByAnOlderRelease("/metrics").body(), StandardCharsets.UTF_8))
                .contains("bucket=\"other\"")
                .doesNotContain("named");
        assertThat(new String(askedByAnOlderRelease("/v1/admin/config").head(), StandardCharsets.UTF_8))
                .contains("\"status\":200");
    }

    private static ForwardedAdminReply askedByAnOlderRelease(String target) throws Exception {
        Node asker = NODES.cluster().node(0);
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().set("Gramme-Asked-By", "reader");
        ForwardedAdminRequest ask =
                new ForwardedAdminRequest(new ForwardedCall.Head("GET", target, headers).encoded(), new byte[0]);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        NodeId n2 = NODES.cluster().node(1).views(0).current().self();
        asker.control().execute(() -> asker.transport(0).request(n2, ask, 5_000, outcome::complete));
        return (ForwardedAdminReply) outcome.get(10, TimeUnit.SECONDS);
    }

    @Test
    void aStreamIsRefusedByName() throws IOException {
        RawHttp.Answer answer = RawHttp.once(
                admin(0), "GET", "/v1/admin/events?node=n2", Map.of("Accept", "text/event-stream"), new byte[0]);
        assertThat(answer.status()).isEqualTo(406);
        assertThat(answer.problem()).isEqualTo("not-acceptable");
    }
}
