package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.logging.Logging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperatorRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @AfterEach
    void resetLogLevel() {
        Logging.setLevel("", LogLevel.WARN);
    }

    private Response post(String action, String body) {
        return cluster.admin(0).send("POST", "/v1/admin/" + action, body);
    }

    private JsonNode awaitTask(Response accepted) {
        assertThat(accepted.status()).as(accepted.text()).isEqualTo(202);
        String location = accepted.header("Location");
        return cluster.await(
                location + " ends",
                () -> cluster.admin(0).get(location).json(),
                task -> !task.path("state").asText().equals("running"));
    }

    @Test
    void takesAndListsASnapshot() {
        cluster.data(0).send("PUT", "/v1/kv/snapped/k", "v");
        JsonNode task = awaitTask(post("snapshot", "{\"name\":\"before-lunch\"}"));
        assertThat(task.path("state").asText()).as(task.toString()).isEqualTo("done");
        assertThat(task.path("unit").asText()).isEqualTo("files");
        assertThat(task.path("progress").asDouble()).isEqualTo(1.0);
        JsonNode list = cluster.admin(0).get("/v1/admin/snapshot").json();
        JsonNode snapshot = list.path("snapshots").get(0);
        assertThat(snapshot.path("name").asText()).isEqualTo("before-lunch");
        assertThat(snapshot.path("complete").asBoolean()).isTrue();
        assertThat(snapshot.path("files").asInt()).isPositive();
        assertThat(cluster.nodes().disk(0).exists(snapshot.path("path").asText().substring(1) + "/SNAPSHOT"))
                .isTrue();
        assertThat(list.path("restore").asText()).contains("gramme snapshot restore");
        JsonNode duplicate = awaitTask(post("snapshot", "{\"name\":\"before-lunch\"}"));
        assertThat(duplicate.path("state").asText()).isEqualTo("failed");
        assertThat(duplicate.path("detail").asText()).contains("already exists");
        assertThat(post("snapshot", "{\"name\":\"../evil\"}").problemType()).isEqualTo("invalid-parameter");
        assertThat(post("snapshot", "[]").problemType()).isEqualTo("invalid-parameter");
        assertThat(awaitTask(post("snapshot", "")).path("subject").asText()).matches("s-\\d{8}-\\d{6}");
    }

    @Test
    void deletesASnapshotAndKeepsTheData() {
        cluster.data(0).send("PUT", "/v1/kv/snapped/kept", "v");
        awaitTask(post("snapshot", "{\"name\":\"old\"}"));
        assertThat(cluster.nodes().disk(0).exists("snapshots/old")).isTrue();

        JsonNode task = awaitTask(cluster.admin(0).send("DELETE", "/v1/admin/snapshot/old", ""));
        assertThat(task.path("state").asText()).as(task.toString()).isEqualTo("done");
        assertThat(cluster.nodes().disk(0).exists("snapshots/old")).isFalse();
        assertThat(cluster.data(0).get("/v1/kv/snapped/kept").text()).isEqualTo("v");
        assertThat(cluster.admin(0).send("DELETE", "/v1/admin/snapshot/old", "").problemType())
                .isEqualTo("no-such-snapshot");
        cluster.await(
                "the audit event",
                () -> cluster.admin(0).get("/v1/admin/audit").text(),
                text -> text.contains("snapshot delete old"));
    }

    @Test
    void compactionCompletesAndReportsTheRemainingSegments() {
        for (int i = 0; i < 20; i++) {
            cluster.data(0)
                    .request(
                            "PUT",
                            "/v1/kv/compacted/k",
                            java.util.Map.of("Gramme-Context", context()),
                            new byte[200_000]);
        }
        JsonNode task = awaitTask(post("compact", ""));
        assertThat(task.path("state").asText()).as(task.toString()).isEqualTo("done");
        assertThat(task.path("detail").asText()).contains("sealed segments");
        assertThat(awaitTask(post("compact", "{}")).path("state").asText())
                .as("once more, with nothing to do")
                .isEqualTo("done");
    }

    private String context() {
        String context = cluster.data(0).get("/v1/kv/compacted/k").header("Gramme-Context");
        return context == null
                ? cluster.data(0).send("PUT", "/v1/kv/compacted/k", "v").header("Gramme-Context")
                : context;
    }

    @Test
    void setsTheLogLevelAndRejectsUnknownOnes() {
        assertThat(awaitTask(post("loglevel", "{\"level\":\"error\"}"))
                        .path("state")
                        .asText())
                .isEqualTo("done");
        assertThat(org.slf4j.LoggerFactory.getLogger("io.gramme").isWarnEnabled())
                .isFalse();
        assertThat(post("loglevel", "{\"level\":\"loud\"}").problemType()).isEqualTo("invalid-parameter");
        assertThat(post("loglevel", "").problemType()).isEqualTo("invalid-parameter");
    }

    @Test
    void reportsTheOriginOfEachSetting() {
        JsonNode settings = cluster.admin(0).get("/v1/admin/config").json().path("settings");
        assertThat(settings.size()).isGreaterThan(30);
        for (JsonNode setting : settings) {
            if (setting.path("key").asText().equals("node.name")) {
                assertThat(setting.path("value").asText()).isEqualTo("n1");
                assertThat(setting.path("origin").asText()).contains("node.name");
            }
        }
    }

    @Test
    void listsTasksAndCannotCancelACompletedOne() {
        String id =
                awaitTask(post("loglevel", "{\"level\":\"warn\"}")).path("id").asText();
        JsonNode tasks = cluster.admin(0).get("/v1/admin/tasks").json().path("tasks");
        assertThat(tasks.findValuesAsText("id")).contains(id);
        Response cancel = cluster.admin(0).send("DELETE", "/v1/admin/tasks/" + id, "");
        assertThat(cancel.status()).isEqualTo(409);
        assertThat(cluster.admin(0).get("/v1/admin/tasks/none").problemType()).isEqualTo("no-such-task");
        assertThat(cluster.admin(0).get("/v1/admin/compact").header("Allow")).isEqualTo("POST");
    }
}
