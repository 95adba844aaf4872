package io.gramme.node.api.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.cluster.topology.PlanResult;
import org.junit.jupiter.api.Test;

class VoterTimeoutProblemTest {
    @Test
    void hasACodeAndTheWordThatReleasedClisSearchFor() {
        for (boolean mayTakeEffect : new boolean[] {true, false}) {
            Problem problem = PlanRoutes.problem(new PlanResult.Unknown(mayTakeEffect));
            JsonNode document = problem.document("admin", "/v1/admin/plan/commit", "1");
            assertThat(document.path("type").asText()).endsWith("/quorum-timeout");
            assertThat(document.path("code").asText()).isEqualTo("no-voter-majority");
            assertThat(document.path("detail").asText()).contains("deciders");
        }
    }

    @Test
    void otherProblemsOmitTheCode() {
        Problem problem = PlanRoutes.problem(new PlanResult.NothingStaged());
        assertThat(problem.document("admin", "/v1/admin/plan", "1").has("code")).isFalse();
    }
}
