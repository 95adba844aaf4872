package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The bucket settings {@code readRegions} and {@code writeRegions}. */
class RegionSettingsTest {
    private static String settingsAt(SimHttpCluster cluster, int node) {
        return DocumentClient.of(cluster, node).read("/v1/buckets/cart");
    }

    @Test
    void theSettingsReachEveryNodeAndSurviveOtherChanges() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        SimHttpClient http = new SimHttpClient(cluster.data(0));

        http.expect(201, json("PATCH /v1/buckets/cart {'readRegions':'Local','writeRegions':'each'}"));
        http.expect(200, json("PATCH /v1/buckets/cart {'expiryEvents':true,'siblings':'lww'}"));
        assertThat(settingsAt(cluster, 2)).contains("'readRegions':'local','writeRegions':'each'");

        assertThat(http.expectRejected(400, "invalid-parameter", json("PATCH /v1/buckets/cart {'readRegions':'eu'}"))
                        .text())
                .contains("readRegions is", "majority");
        http.expect(200, json("PATCH /v1/buckets/cart {'readRegions':null,'writeRegions':'majority'}"));
        assertThat(settingsAt(cluster, 2)).contains("'readRegions':null,'writeRegions':'majority'");
    }

    /** Older nodes cannot decode the settings, even if they name the default. */
    @Test
    void theSettingsAreRejectedUntilTheUpgradeIsFinalized() {
        SimHttpClient http =
                new SimHttpClient(MergeBucketTest.upgradedButNotFinalized(3).data(0));

        for (String setting : List.of("readRegions", "writeRegions")) {
            assertThat(http.expectRejected(
                                    409, "older-members", json("PUT /v1/buckets/cart {'" + setting + "':'local'}"))
                            .text())
                    .contains(setting + " needs feature level 4");
        }
        http.expect(201, json("PUT /v1/buckets/cart {'w':1,'readRegions':null}"));
    }
}
