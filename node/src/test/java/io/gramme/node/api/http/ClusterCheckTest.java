package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The header {@code Gramme-Cluster}, with which a client names the cluster that it means. */
class ClusterCheckTest {
    private static final String CLUSTER = "Gramme-Cluster";

    @Test
    void servesOnlyRequestsForItsOwnCluster() {
        SimHttpClient http = new SimHttpClient(SimHttpCluster.start(3).data(0));
        String id = http.expect(200, "GET /v1/ring").header(CLUSTER);

        Response refusal = http.expect(421, "PUT /v1/kv/b/k v", CLUSTER, "another");
        assertThat(refusal.json().path("type").asText()).endsWith("/wrong-cluster");
        assertThat(refusal.json().path("retryable").asBoolean()).isTrue();
        assertThat(refusal.json().toString()).doesNotContain(id);
        http.expect(404, "GET /v1/kv/b/k?r=3", CLUSTER, id);

        http.expect(421, "OPTIONS /v1/ring", CLUSTER, "another");
        assertThat(http.expect(204, "OPTIONS /v1/ring", CLUSTER, id).header(CLUSTER))
                .isEqualTo(id);
    }
}
