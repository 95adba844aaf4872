package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventRouteTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    @Test
    void listsEventsOldestFirstAndResumes() {
        JsonNode events = cluster.admin(0).get("/v1/admin/events").json().path("events");
        assertThat(events.size()).isPositive();
        long first = events.get(0).path("sequence").asLong();
        assertThat(first)
                .as("above every sequence number of the previous process")
                .isGreaterThan(1_000_000_000_000L);
        assertThat(events.findValuesAsText("text")).anyMatch(text -> text.contains("is in force"));
        assertThat(events)
                .allMatch(event ->
                        event.has("routine") == event.path("text").asText().contains("is in force"));
        JsonNode later =
                cluster.admin(0).get("/v1/admin/events?after=" + first).json().path("events");
        assertThat(later.get(0).path("sequence").asLong()).isEqualTo(first + 1);
        assertThat(cluster.admin(0).get("/v1/admin/events?after=x").problemType())
                .isEqualTo("invalid-parameter");
    }

    @Test
    void drainingIsATaskAndFailsReadiness() {
        SimHttpCluster.Port admin = cluster.admin(2);
        SimHttpCluster.Port data = cluster.data(2);
        Response accepted = admin.send("POST", "/v1/admin/drain", "");
        assertThat(accepted.status()).isEqualTo(202);
        assertThat(accepted.header("Location")).startsWith("/v1/admin/tasks/");
        try {
            assertThat(admin.get("/health/ready").status()).isEqualTo(503);
            cluster.await(
                    "client requests are rejected", () -> data.get("/v1/kv/b/k").problemType(), "draining"::equals);
            awaitConditionsOfN3(admin, "[\"draining\"]");
            awaitConditionsOfN3(cluster.admin(0), "[\"draining\"]");
        } finally {
            assertThat(admin.request("POST", "/v1/admin/undrain", Map.of(), new byte[0])
                            .status())
                    .isEqualTo(202);
        }
        assertThat(admin.get("/health/ready").status()).isEqualTo(200);
        awaitConditionsOfN3(cluster.admin(0), "[]");
    }

    /** Waits until a node reports the conditions of n3, which its peers receive by gossip. */
    private void awaitConditionsOfN3(SimHttpCluster.Port admin, String expected) {

        cluster.await(
                "conditions " + expected,
                () -> admin.get("/v1/admin/members").json().path("members"),
                members -> {
                    for (JsonNode member : members) {
                        if (member.path("name").asText().equals("n3")) {
                            return member.path("conditions").toString().equals(expected);
                        }
                    }
                    return false;
                });
    }
}
