package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The headers {@code Gramme-Time} and {@code Gramme-Start-By}, with which clients hedge writes. */
class StartByTest {
    private static final String START_BY = "Gramme-Start-By";
    private static final String TIME = "Gramme-Time";
    private static final String[] PATCH_TYPE = {"Content-Type", "application/vnd.gramme.patch+json"};

    @Test
    void everyNodeRefusesAWriteFromItsStartTimeOn() {
        // One of the four nodes is no owner, and forwards the writes.
        SimHttpCluster cluster = SimHttpCluster.start(4);
        DocumentClient.of(cluster, 0).withMergeBucket();
        for (int node = 0; node < 4; node++) {
            SimHttpClient http = new SimHttpClient(cluster.data(node));
            String now = http.expect(204, "PUT /v1/kv/b/other v").header(TIME);

            for (String write : new String[] {
                "PUT /v1/kv/b/k v", "DELETE /v1/kv/b/other?force", "PUT /v1/items/b/k/s v", "PUT /v1/kv/posts/1 {}"
            }) {
                Response refusal = http.expect(408, write, START_BY, now);
                assertThat(refusal.json().path("type").asText()).endsWith("/attempt-expired");
                assertThat(refusal.json().path("retryable").asBoolean()).isTrue();
                assertThat(refusal.json().path("outcome").asText()).isEqualTo("none");
            }
            http.expect(404, "GET /v1/kv/b/k?r=3");
            http.expect(204, "PUT /v1/kv/b/in-time v", START_BY, Long.toString(Long.parseLong(now) + 60_000));
        }
    }

    @Test
    void rejectsAnInvalidStartTimeAndHonoursAValidOneOnEveryRoute() {
        SimHttpClient http =
                new SimHttpClient(SimHttpCluster.start(3).withStrongKeys().data(0));

        for (String invalid : new String[] {"soon", "0", "-1", "1.5", "99999999999999999999"}) {
            http.expectRejected(400, "invalid-parameter", "PUT /v1/kv/b/k v", START_BY, invalid);
        }
        String batch = json("POST /v1/batch {'operations':[{'op':'put','bucket':'b','key':'k','value':'v'}]}");
        for (String request : new String[] {"PUT /v1/strong/b/k v", "POST /v1/locks/b/k", "POST /v1/clear/b", batch}) {
            http.expect(408, request, START_BY, "1");
        }
    }

    @Test
    void onlyAPatchWithASenderInvitesHedgesOfADocument() {
        SimHttpClient http =
                DocumentClient.of(SimHttpCluster.start(3), 0).withMergeBucket().http();
        String patch = json("PATCH /v1/kv/posts/1 {'inc':{'/views':1}}");

        assertThat(http.expect(204, "PUT /v1/kv/posts/1 {}").header(TIME)).isNull();
        assertThat(http.expect(204, patch, PATCH_TYPE[0], PATCH_TYPE[1], "Idempotency-Key", "a")
                        .header(TIME))
                .isNull();
        assertThat(http.expect(204, patch, PATCH_TYPE[0], PATCH_TYPE[1], "Gramme-Sequence", "a:1")
                        .header(TIME))
                .matches("[0-9]{13}");
    }

    @Test
    void noWriteInvitesHedgesWhileAMemberMayRunAnOlderRelease() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(5), 3, Map.of());

        assertThat(new SimHttpClient(cluster.data(0))
                        .expect(204, "PUT /v1/kv/b/k v")
                        .header(TIME))
                .isNull();
    }
}
