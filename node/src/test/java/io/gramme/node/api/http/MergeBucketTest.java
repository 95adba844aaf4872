package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.INCREMENT_VIEWS;
import static io.gramme.node.api.http.DocumentClient.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bucket setting {@code siblings: merge}. */
class MergeBucketTest {
    private static final String KEY = "/v1/kv/posts/42";

    private static List<SimRequest> patchAtEveryNode(SimHttpCluster cluster, int nodes) {
        List<SimRequest> patches = IntStream.range(0, nodes)
                .mapToObj(node -> DocumentClient.of(cluster, node).begin(KEY, INCREMENT_VIEWS))
                .toList();
        cluster.runUntil("the patches end", () -> patches.stream().allMatch(SimRequest::isDone));
        return patches;
    }

    @Test
    void everyNodeAcceptsAPatchAsSoonAsTheBucketIsCreated() {
        SimHttpCluster cluster = SimHttpCluster.start(5);
        cluster.nodes().addLatency(4, Duration.ofMillis(50));
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();

        assertThat(patchAtEveryNode(cluster, 5))
                .extracting(patch -> patch.response().toString())
                .containsOnly("204 ");
        assertThat(client.read(KEY + "?r=3")).isEqualTo("{'views':5}");
    }

    @Test
    void theSettingIsPermanentAndDoesNotAffectStrongKeys() {
        SimHttpClient http =
                new SimHttpClient(SimHttpCluster.start(3).withStrongKeys().data(0));
        assertThat(http.expectRejected(400, "invalid-parameter", json("PUT /v1/buckets/posts {'siblings':'crdt'}"))
                        .text())
                .contains("merge");
        http.expect(201, json("PATCH /v1/buckets/posts {'siblings':'Merge'}"));
        http.expectRejected(409, "conflict", json("PUT /v1/buckets/posts {'siblings':'lww'}"));
        http.expect(204, "DELETE /v1/buckets/posts");
        assertThat(http.expect(200, "GET /v1/buckets/posts").text()).contains(json("'siblings':'merge'"));

        http.expect(204, "PUT /v1/strong/posts/42 not JSON");
        http.expectRejected(405, "method-not-allowed", "PATCH /v1/strong/posts/42 {}");
    }

    @Test
    void marksItsReadsSoThatClientsCanSendPatches() {
        SimHttpClient http =
                DocumentClient.of(SimHttpCluster.start(3), 0).withMergeBucket().http();
        assertThat(http.expect(404, "GET " + KEY).header("Gramme-Document")).isEqualTo("true");
        http.expect(204, "PUT " + KEY + " {}");
        assertThat(http.expect(200, "GET " + KEY).header("Gramme-Document")).isEqualTo("true");
        assertThat(http.expect(404, "GET /v1/kv/cart/42").header("Gramme-Document"))
                .isNull();
        assertThat(http.expect(412, "PUT /v1/kv/cart/42 x", "If-Match", "*").text())
                .contains("does not exist");
    }

    @Test
    void rejectingSiblingsLetsOneOfSeveralPutsWinAndDetectsARemovedField() {
        SimHttpCluster cluster = SimHttpCluster.start(5);
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
        client.patch(204, KEY, "{'merge':{'a':1,'b':1}}");
        String put = KEY + "?siblings=reject";
        Map<String, String> context =
                Map.of("Gramme-Context", client.http().send("GET " + KEY).header("Gramme-Context"));
        List<SimRequest> puts = IntStream.range(0, 5)
                .mapToObj(node -> cluster.data(node)
                        .begin("PUT", put, context, json("{'a':2,'b':2}").getBytes(UTF_8)))
                .toList();
        cluster.runUntil("the puts end", () -> puts.stream().allMatch(SimRequest::isDone));
        assertThat(puts)
                .extracting(sent -> sent.response().status())
                .containsExactlyInAnyOrder(204, 409, 409, 409, 409);

        String stale = client.http().send("GET " + KEY).header("Gramme-Context");
        client.patch(204, KEY, "{'merge':{'b':null}}");
        Response conflict =
                client.http().expectRejected(409, "conflict", "PUT " + put + " {}", "Gramme-Context", stale);
        client.http().expect(204, "PUT " + put + " {}", "Gramme-Context", conflict.header("Gramme-Context"));
    }

    /** Returns a cluster at level 3 whose nodes support the next level. */
    static SimHttpCluster upgradedButNotFinalized(int nodes) {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(3), nodes, Map.of());
        for (int node = 0; node < nodes; node++) {
            cluster.nodes().stop(node);
            cluster.nodes().setMaxLevel(node, FeatureLevel.SUPPORTED);
        }
        cluster.startNodes(IntStream.range(0, nodes).toArray());
        return cluster;
    }

    @Test
    void everyNodeAcceptsAPatchRightAfterTheUpgradeIsFinalized() {
        SimHttpCluster cluster = upgradedButNotFinalized(8);
        new SimHttpClient(cluster.admin(0)).expect(200, "POST /v1/admin/upgrade");
        DocumentClient.of(cluster, 0).withMergeBucket();

        assertThat(patchAtEveryNode(cluster, 8))
                .extracting(patch -> patch.response().toString())
                .containsOnly("204 ");
    }

    @Test
    void rejectsDocumentsUntilTheUpgradeIsFinalized() {
        SimHttpCluster cluster = upgradedButNotFinalized(3);
        DocumentClient client = DocumentClient.of(cluster, 0);

        for (String method : List.of("PUT", "PATCH")) {
            String line = json(method + " /v1/buckets/posts {'siblings':'merge','w':1}");
            assertThat(client.http().expectRejected(409, "older-members", line).text())
                    .contains("gramme cluster upgrade");
        }
        client.expectRejected(409, "older-members", KEY, INCREMENT_VIEWS);
        assertThat(client.http()
                        .batch(
                                "",
                                List.of("{'op':'patch','bucket':'posts','key':'42','patch':" + INCREMENT_VIEWS + "}"))
                        .toString())
                .contains("older-members");
        for (int node = 0; node < 3; node++) {
            assertThat(DocumentClient.of(cluster, node).read("/v1/buckets")).isEqualTo("{'buckets':[]}");
        }

        new SimHttpClient(cluster.admin(0)).expect(200, "POST /v1/admin/upgrade");
        client.withMergeBucket();
        assertThat(patchAtEveryNode(cluster, 3))
                .extracting(patch -> patch.response().toString())
                .containsOnly("204 ");
    }
}
