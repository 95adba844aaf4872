package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The parameter {@code oversize}, with which an import restores a key that concurrent writes took beyond a limit. */
@Tag("full")
class OversizePutTest {
    private static final String DOCUMENT = "/v1/kv/posts/42";

    private static String document(int fields) {
        return IntStream.range(0, fields)
                .mapToObj(field -> "\"f" + field + "\":1")
                .collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    void everyNodeStoresADocumentWithTooManyFieldsWhichCanThenBePatchedButNotGrow() {
        SimHttpCluster cluster = SimHttpCluster.start(4);
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
        client.http().expectRejected(400, "invalid-patch", "PUT " + DOCUMENT + " " + document(4_097));
        // One of the four nodes is no owner, and forwards the put.
        for (int node = 0; node < 4; node++) {
            new SimHttpClient(cluster.data(node))
                    .expect(204, "PUT " + DOCUMENT + "?oversize " + document(4_097 + node));
        }

        client.patch(204, DOCUMENT, "{'inc':{'/f1':1}}");
        client.expectRejected(409, "document-too-large", DOCUMENT, "{'inc':{'/new':1}}");
        assertThat(client.http().expect(200, "GET " + DOCUMENT).json()).hasSize(4_100);
        client.http().expectRejected(400, "invalid-patch", "PUT " + DOCUMENT + "?oversize " + document(32_769));
        client.http().expect(204, "PUT " + DOCUMENT + "?oversize " + document(32_768));
    }

    @Test
    void onlyADocumentMayHaveEightTimesTheValueSize() {
        SimHttpClient http = new SimHttpClient(SimHttpCluster.start(3).data(0));
        http.expect(201, json("PUT /v1/buckets/posts {'siblings':'merge','maxValueBytes':100}"));
        http.expect(201, json("PUT /v1/buckets/cart {'maxValueBytes':100}"));
        String value = " " + "1".repeat(800);

        http.expect(413, "PUT " + DOCUMENT + value);
        http.expect(204, "PUT " + DOCUMENT + "?oversize" + value);
        http.expect(413, "PUT " + DOCUMENT + "?oversize" + value + "1");
        http.expect(413, "PUT /v1/kv/cart/42?oversize" + value);
    }

    @Test
    void aKeyMayHaveEightHundredSiblings() {
        SimHttpClient http = new SimHttpClient(
                SimHttpCluster.start(1, Map.of("replication.n", "1")).data(0));
        for (int i = 0; i < 800; i++) {
            if (i == 100) {
                http.expectRejected(409, "too-many-siblings", "PUT /v1/kv/cart/42 x");
            }
            http.expect(204, "PUT /v1/kv/cart/42?oversize " + i);
        }
        http.expectRejected(409, "too-many-siblings", "PUT /v1/kv/cart/42?oversize x");
        assertThat(http.expect(300, "GET /v1/kv/cart/42").json().path("siblings"))
                .hasSize(800);
    }

    @Test
    void needsFeatureLevelFive() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of());
        new SimHttpClient(cluster.data(0)).expectRejected(409, "older-members", "PUT /v1/kv/cart/42?oversize x");
    }
}
