package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The bucket setting {@code expiryEvents}. */
class ExpiryEventsSettingTest {
    private static String settingsAt(SimHttpCluster cluster, int node) {
        return DocumentClient.of(cluster, node).read("/v1/buckets/offers");
    }

    @Test
    void theSettingReachesEveryNodeAndSurvivesOtherChanges() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        SimHttpClient http = new SimHttpClient(cluster.data(0));

        http.expect(201, json("PATCH /v1/buckets/offers {'expiryEvents':'Yes'}"));
        http.expect(200, json("PATCH /v1/buckets/offers {'ttl':'1s','siblings':'lww'}"));
        assertThat(settingsAt(cluster, 2)).contains("'expiryEvents':true", "'ttl':'1000ms'");

        assertThat(http.expectRejected(
                                400, "invalid-parameter", json("PATCH /v1/buckets/offers {'expiryEvents':'soon'}"))
                        .text())
                .contains("expected true or false");
        http.expect(200, json("PATCH /v1/buckets/offers {'expiryEvents':null}"));
        assertThat(settingsAt(cluster, 2)).contains("'expiryEvents':null", "'ttl':'1000ms'");
    }

    /** Older nodes cannot decode the setting, even if it is false. */
    @Test
    void theSettingIsRejectedUntilTheUpgradeIsFinalized() {
        SimHttpCluster cluster = MergeBucketTest.upgradedButNotFinalized(3);
        SimHttpClient http = new SimHttpClient(cluster.data(0));

        for (String value : List.of("true", "false")) {
            String line = json("PUT /v1/buckets/offers {'w':1,'expiryEvents':" + value + "}");
            assertThat(http.expectRejected(409, "older-members", line).text())
                    .contains("expiryEvents needs feature level 4", "gramme cluster upgrade");
        }
        assertThat(settingsAt(cluster, 0)).contains("'w':null");
        http.expect(201, json("PUT /v1/buckets/offers {'w':1,'expiryEvents':null}"));

        new SimHttpClient(cluster.admin(0)).expect(200, "POST /v1/admin/upgrade");
        http.expect(200, json("PATCH /v1/buckets/offers {'expiryEvents':true}"));
    }
}
