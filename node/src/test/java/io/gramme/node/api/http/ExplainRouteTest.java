package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExplainRouteTest {
    private final SimHttp cluster = SimHttp.start(3);

    @Test
    void showsEveryReplicaWithItsDotsAndVersions() {
        cluster.data(0).send("PUT", "/v1/kv/explained/k", "one");
        cluster.data(0)
                .request("PUT", "/v1/kv/explained/k?w=3", Map.of("Content-Type", "text/plain"), "two!".getBytes());
        Response answer = cluster.admin(0).get("/v1/admin/explain/explained/k");
        assertThat(answer.status()).isEqualTo(200);
        JsonNode json = answer.json();
        assertThat(json.path("replicas")).hasSize(3);
        for (JsonNode replica : json.path("replicas")) {
            assertThat(replica.path("role").asText()).isEqualTo("owner");
            assertThat(replica.path("status").asText()).isEqualTo("held");
            assertThat(replica.path("record").path("siblings")).hasSize(2);
            assertThat(replica.path("record").path("vector").size()
                            + replica.path("record").path("isolated").size())
                    .isPositive();
        }
        JsonNode second = json.path("replicas").get(0).path("record").path("siblings");
        assertThat(second.findValuesAsText("contentType")).containsExactly("text/plain");
        assertThat(second.findValuesAsText("size")).containsExactlyInAnyOrder("3", "4");
        assertThat(json.path("agreement").asText()).isEqualTo("same");
    }

    @Test
    void reportsAbsentKeysAndRejectsInvalidOnes() {
        JsonNode json = cluster.admin(0)
                .get("/v1/admin/explain/explained/never%2Fthere%FF")
                .json();
        assertThat(json.path("keyBase64").asText()).isNotEmpty();
        assertThat(json.path("replicas").findValuesAsText("status")).containsOnly("absent");
        assertThat(cluster.admin(0).get("/v1/admin/explain/explained").problem())
                .isEqualTo("invalid-parameter");
        assertThat(cluster.admin(0).get("/v1/admin/explain/b/k?x=1").problem()).isEqualTo("invalid-parameter");
        Response wrong = cluster.admin(0).send("POST", "/v1/admin/explain/b/k", "");
        assertThat(wrong.status()).isEqualTo(405);
        assertThat(wrong.header("Allow")).isEqualTo("GET, HEAD");
    }

    @Test
    void reportsThePartitionsLastRepair() {
        cluster.data(0).send("PUT", "/v1/kv/explained/repaired", "v");
        String path = "/v1/admin/explain/explained/repaired";
        int partition = cluster.admin(0).get(path).json().path("partition").asInt();
        Response repair = cluster.admin(0).send("POST", "/v1/admin/repair?partition=" + partition, "");
        assertThat(repair.status()).isEqualTo(202);
        cluster.await(
                "the account shows the repair",
                () -> cluster.admin(0).get(path).json().path("replicas"),
                replicas -> replicas.findValuesAsText("lastRepair").stream().anyMatch(time -> time.startsWith("20")));
    }
}
