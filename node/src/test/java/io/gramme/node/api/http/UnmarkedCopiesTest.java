package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.firstAttempt;
import static io.gramme.node.api.http.SimHttpClient.version;
import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes that a proxy, a browser or an HTTP library sends twice without marking the second copy. */
@Tag("full")
class UnmarkedCopiesTest {
    private static final String KEY = "/v1/strong/shop/lamp";
    private static final String ADD = "POST " + KEY + "?add=1000";
    private static final String[] ID = {"Idempotency-Key", "a"};

    private final SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
    private final SimHttpClient client = node(0);

    private SimHttpClient node(int index) {
        return new SimHttpClient(cluster.data(index));
    }

    private void outlastTheReceiptsOfTheRecord() {
        for (int i = 0; i < Receipts.MAX_RETAINED + 44; i++) {
            client.expect(200, "POST " + KEY + "?add=1");
        }
    }

    /** Stops each node in turn, so that no proposer remembers a dropped receipt. */
    private void restartAllNodes() {
        for (int node = 0; node < 3; node++) {
            cluster.nodes().stop(node);
            cluster.startNodes(node);
        }
        cluster.await("a read", () -> node(0).send("GET " + KEY), read -> read.status() == 200);
    }

    @Test
    void aCopyGetsTheOriginalResponseAfterTheRecordHasDroppedItsReceipt() {
        Response base = client.expect(204, "PUT " + KEY + " 0");
        Response first = client.expect(200, ADD, firstAttempt("a", base));
        outlastTheReceiptsOfTheRecord();

        for (int node = 0; node < 3; node++) {
            assertThat(version(node(node).expect(200, ADD, firstAttempt("a", base))))
                    .isEqualTo(version(first));
            assertThat(node(node).expect(200, ADD, ID).text()).isEqualTo("1000");
        }
        assertThat(client.expect(200, "GET " + KEY).text()).isEqualTo("1300");
    }

    @Test
    void aNewChangeOfABusyKeyMayStartOver() {
        Response base = client.expect(204, "PUT " + KEY + " 0");
        outlastTheReceiptsOfTheRecord();

        for (int node = 0; node < 3; node++) {
            Response late = node(node).expectRejected(409, "too-late", ADD, firstAttempt("new" + node, base));
            node(node).expect(200, ADD, firstAttempt("new" + node, late));
        }
    }

    @Test
    void aCopyThatANewProposerCannotRecogniseHasAnUnknownOutcome() {
        Response base = client.expect(204, "PUT " + KEY + " 0");
        client.expect(200, ADD, firstAttempt("a", base));
        outlastTheReceiptsOfTheRecord();
        restartAllNodes();

        String since = Long.toString(version(base));
        for (int node = 0; node < 3; node++) {
            assertProblem(node(node).send(ADD, firstAttempt("a", base)), 409, "too-late", "unknown");
            node(node)
                    .expectRejected(
                            409,
                            "too-late",
                            ADD,
                            "Idempotency-Key",
                            "b",
                            "Gramme-Since",
                            since,
                            "Gramme-Repeat",
                            "false");
        }
        cluster.run(Duration.ofMinutes(1));
        node(0).expectRejected(409, "too-late", ADD, firstAttempt("c", base));
    }

    @Test
    void theRefusalOfOneCopyAlsoAppliesToADelayedOne() {
        Response base = client.expect(204, "PUT " + KEY + " text");
        client.expectRejected(409, "not-a-number", ADD, firstAttempt("a", base));
        client.expect(204, "DELETE " + KEY);

        node(1).expectRejected(409, "not-a-number", ADD, firstAttempt("a", base));
    }

    @Test
    void theOperationsOfABatchMayBeCopiesToo() {
        long since = version(client.expect(204, "PUT " + KEY + " text"));
        String add = "POST /v1/batch {'operations':[{'op':'add','strong':true,'bucket':'shop','key':'lamp',"
                + "'amount':1,'idempotencyKey':'a','since':" + since + "}]}";
        String put =
                "POST /v1/batch {'operations':[{'op':'put','strong':true,'bucket':'b','key':'k','text':'v','idempotencyKey':'b'}]}";
        assertThat(problemOf(add)).isEqualTo("not-a-number none");
        client.expect(204, "DELETE " + KEY);

        assertThat(problemOf(add)).isEqualTo("not-a-number none");

        cluster.nodes().stop(1);
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(30));
        assertThat(problemOf(put)).isEqualTo("no-majority unknown");
        assertThat(problemOf(put, "Gramme-Repeat", "false")).isEqualTo("no-majority none");
    }

    private String problemOf(String batch, String... headers) {
        JsonNode problem =
                client.expect(200, batch.replace('\'', '"'), headers).json().at("/results/0/problem");
        return problem.path("type").asText().replaceAll(".*/", "") + " "
                + problem.path("outcome").asText();
    }

    @Test
    void aDrainingNodeDoesNotRuleOutAnotherCopy() {
        new SimHttpClient(cluster.admin(0)).send("POST /v1/admin/drain");
        cluster.run(Duration.ofSeconds(10));

        for (String line : List.of("PUT " + KEY + " 1", "PUT /v1/kv/b/k 1", "POST /v1/locks/b/l?ttl=10s")) {
            assertProblem(client.send(line, ID), 503, "draining", "unknown");
            assertProblem(client.send(line, "X-Forwarded-For", "10.0.0.9"), 503, "draining", "unknown");
            assertProblem(
                    client.send(line, "Idempotency-Key", "a", "Gramme-Repeat", "false", "Via", "1.1 proxy"),
                    503,
                    "draining",
                    "unknown");
            client.expectRejected(503, "draining", line, "Idempotency-Key", "a", "Gramme-Repeat", "false");
            client.expectRejected(503, "draining", line);
        }
        client.expectRejected(503, "draining", "GET " + KEY, ID);
    }

    @Test
    void behindAProxyAConditionWithoutARequestIdMayHaveFailedBecauseOfAnotherCopy() {
        String[] create = {"If-None-Match", "*", "X-Forwarded-For", "10.0.0.9"};
        for (String line : List.of("PUT " + KEY + " 1", "PUT /v1/kv/b/k 1")) {
            client.expect(204, line, create);

            assertProblem(client.send(line, create), 412, "precondition-failed", "unknown");
        }
    }

    @Test
    void aRecordKeepsAnIdThatAnEarlierCallMayHaveHad() {
        client.expect(204, "PUT /v1/kv/b/k?w=3 own", "Idempotency-Key", "a", "Gramme-Repeat", "false");
        client.expect(
                204,
                "PUT /v1/kv/b/k?w=3 shared",
                "Idempotency-Key",
                "b",
                "Gramme-Repeat",
                "false",
                "Gramme-Shared-Id",
                "true");

        var stored = (RecordStore.Present)
                requireNonNull(cluster.node(0).records(0)).lookup(KeySpace.LIVE, Key.of("b", "k"));
        assertThat(stored.stored().record().siblings())
                .extracting(Sibling::mayHaveTwin)
                .containsExactly(false, true);
    }

    @Test
    void aBusyPlainKeyRecognisesACopy() {
        SimHttpCluster five = SimHttpCluster.start(5);
        SimHttpClient writer = new SimHttpClient(five.data(0));
        String put = "PUT /v1/kv/b/k?siblings=reject v";
        List<String> contexts = new ArrayList<>();
        contexts.add(writer.expect(204, put, ID).header("Gramme-Context"));
        for (int i = 0; i < 100; i++) {
            contexts.add(writer.expect(204, put + i, "Idempotency-Key", "w" + i, "Gramme-Context", contexts.get(i))
                    .header("Gramme-Context"));
        }

        for (int node = 0; node < 5; node++) {
            SimHttpClient any = new SimHttpClient(five.data(node));
            any.expect(204, put, ID);
            any.expectRejected(409, "conflict", put, "Idempotency-Key", "b", "Gramme-Repeat", "false");
            any.expectRejected(409, "conflict", put, "Idempotency-Key", "b", "Gramme-Context", contexts.get(10));
        }
        writer.expectRejected(409, "conflict", put, "Idempotency-Key", "c");
        assertThat(writer.expect(200, "GET /v1/kv/b/k").text()).isEqualTo("v99");
    }

    @Test
    void aNodeWithoutStrongKeysDoesNotRuleOutACopyAtAnotherNode() {
        SimHttpClient disabled = new SimHttpClient(SimHttpCluster.start(1).data(0));

        assertProblem(disabled.send(ADD, ID), 409, "strong-disabled", "unknown");
        assertProblem(disabled.send(ADD, "Via", "1.1 proxy"), 409, "strong-disabled", "unknown");
        disabled.expectRejected(409, "strong-disabled", ADD);
    }

    @Test
    void aNodeWithoutTheMergeSettingDoesNotRuleOutACopyAtAnotherNode() {
        DocumentClient documents = new DocumentClient(client);
        String key = "/v1/kv/posts/42";
        String patch = DocumentClient.INCREMENT_VIEWS;

        assertProblem(documents.send(key, patch, ID), 409, "wrong-type", "unknown");
        assertProblem(documents.send(key, patch, "Via", "1.1 proxy"), 409, "wrong-type", "unknown");
        documents.expectRejected(409, "wrong-type", key, patch, "Gramme-Sequence", "a:1");
        documents.expectRejected(409, "wrong-type", key, patch, "Idempotency-Key", "a", "Gramme-Repeat", "false");

        client.expect(201, "PUT /v1/buckets/posts {\"siblings\":\"lww\"}");
        documents.expectRejected(409, "wrong-type", key, patch, ID);
    }

    @Test
    void anInvalidRequestFailsInEveryCopy() {
        client.expectRejected(400, "invalid-parameter", "POST " + KEY + "?add=x", ID);
    }
}
