package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.FeatureLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The members by which a client distinguishes the causes of a 409. */
class ProblemCodesTest {
    private static final String PATCH = "application/vnd.gramme.patch+json";
    private static final String INCREMENT = "PATCH /v1/kv/posts/1 {\"inc\":{\"/n\":1}}";

    private static String code(SimHttpClient client, String line, String... headers) {
        return client.expectRejected(409, "conflict", line, headers)
                .json()
                .path("code")
                .asText();
    }

    /** Some of the five nodes do not own the document, and forward its writes. */
    private static void assertDocumentCodes(SimHttpCluster cluster, String oldSequence, String counterChanged) {
        SimHttpClient first = new SimHttpClient(cluster.data(0));
        first.expect(201, "PUT /v1/buckets/posts {\"siblings\":\"merge\"}");
        String context = first.expect(204, INCREMENT, "Content-Type", PATCH).header("Gramme-Context");
        first.expect(204, INCREMENT.replace("/1 ", "/1?w=3 "), "Content-Type", PATCH, "Gramme-Sequence", "s:2");

        for (int node = 0; node < 5; node++) {
            SimHttpClient client = new SimHttpClient(cluster.data(node));
            assertThat(code(client, INCREMENT, "Content-Type", PATCH, "Gramme-Sequence", "s:1"))
                    .isEqualTo(oldSequence);
            assertThat(code(client, "DELETE /v1/kv/posts/1", "Gramme-Context", context))
                    .isEqualTo(counterChanged);
            assertThat(code(client, "PUT /v1/kv/posts/1?siblings=reject {}")).isEqualTo("stale-context");
        }
    }

    @Test
    void theConflictsOfADocumentHaveTheirCodesOnEveryNode() {
        assertDocumentCodes(SimHttpCluster.start(5), "old-sequence", "counter-changed");
    }

    @Test
    void noCauseIsForwardedWhileOlderNodesMayBeMembers() {
        assertDocumentCodes(SimHttpCluster.startAt(new FeatureLevel(4, "0.4.0"), 5, Map.of()), "", "");
    }

    @Test
    void theConflictsOfKeysLocksAndSettingsHaveTheirCodes() {
        SimHttpClient client =
                new SimHttpClient(SimHttpCluster.start(1).withStrongKeys().data(0));
        client.expect(204, "PUT /v1/kv/b/k v");
        client.expect(204, "PUT /v1/strong/b/value v");
        client.expect(201, "POST /v1/locks/b/lock?owner=worker-7");
        client.expect(201, "PUT /v1/buckets/c {\"siblings\":\"merge\"}");
        client.expect(201, "PUT /v1/indexes/b/i {\"fields\":[\"/a\"]}");

        assertThat(code(client, "PUT /v1/kv/b/k?siblings=reject v")).isEqualTo("stale-context");
        assertThat(code(client, "PUT /v1/strong/b/lock v")).isEqualTo("key-is-lock");
        assertThat(code(client, "POST /v1/locks/b/value")).isEqualTo("not-a-lock");
        assertThat(code(client, "PUT /v1/buckets/c {\"siblings\":\"lww\"}")).isEqualTo("bucket-settings");
        assertThat(code(client, "PUT /v1/indexes/b/i {\"fields\":[\"/b\"]}")).isEqualTo("index-definition");
        assertThat(client.expectRejected(409, "lock-held", "POST /v1/locks/b/lock")
                        .json()
                        .path("holder")
                        .asText())
                .isEqualTo("worker-7");
    }
}
