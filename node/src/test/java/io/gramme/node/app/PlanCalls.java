package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.Response;
import java.util.Map;

/** An operator's requests to one node's plan routes. Bodies are JSON with single quotes. */
public record PlanCalls(RegionFixture fixture, int node) {
    public Response post(String path, String body) {
        return fixture.http.admin(node).send("POST", "/v1/admin/" + path, body.replace('\'', '"'));
    }

    /** Stages an edit, such as {@code region/add}, and returns the plan. */
    public JsonNode stage(String kind, String body) {
        Response staged = post("plan/" + kind, body);
        assertThat(staged.status()).as(staged.text()).isEqualTo(200);
        return staged.json();
    }

    public Response tryCommit(JsonNode plan) {
        Map<String, String> headers = Map.of("If-Match", '"' + plan.path("etag").asText() + '"');
        return fixture.http.admin(node).request("POST", "/v1/admin/plan/commit", headers, new byte[0]);
    }

    /** Stages an edit and commits the plan, which it returns. */
    public JsonNode commit(String kind, String body) {
        JsonNode plan = stage(kind, body);
        Response committed = tryCommit(plan);
        assertThat(committed.status()).as(committed.text()).isEqualTo(200);
        return plan;
    }

    /** Returns the problem type and the detail of a request that must fail. */
    public String expectProblem(String path, String body) {
        return problem(post(path, body));
    }

    public static String problem(Response response) {
        assertThat(response.status()).as(response.text()).isGreaterThanOrEqualTo(400);
        return response.problemType() + ": " + response.json().path("detail").asText();
    }

    public JsonNode clusterStatus() {
        return fixture.http.admin(node).get("/v1/admin/cluster").json();
    }
}
