package io.gramme.node.api.http;

import static io.gramme.node.api.http.SimHttpClient.firstAttempt;
import static io.gramme.node.api.http.SimHttpClient.version;
import static io.gramme.node.api.http.StatusTableTest.assertProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Operations on strong keys in {@code POST /v1/batch}. */
class StrongBatchTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3).withStrongKeys();
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    private static String strongOp(String op, String fields) {
        return "{'op':'" + op + "','strong':true,'bucket':'b','key':'k'" + (fields.isEmpty() ? "" : ",") + fields + "}";
    }

    /** The status of a result, with its problem type and outcome if it has a problem. */
    private static String summary(JsonNode result) {
        JsonNode problem = result.path("problem");
        String type = problem.path("type").asText().replaceFirst(".*/", "");
        return (result.path("status") + " " + type + " "
                        + problem.path("outcome").asText())
                .strip();
    }

    @Test
    void runsTheOperationsOfOneKeyInOrder() {
        JsonNode results = client.batch(
                "",
                List.of(
                        strongOp("get", ""),
                        strongOp("put", "'text':'40','ifNoneMatch':'*','fence':'7','ttl':'1h'"),
                        strongOp("add", "'amount':3"),
                        strongOp("add", "'amount':'-1','fence':7"),
                        strongOp("put", "'text':'0','ifNoneMatch':'*'"),
                        strongOp("delete", "'fence':6"),
                        strongOp("get", ""),
                        "{'op':'get','strong':false,'bucket':'b','key':'k'}",
                        strongOp("delete", "")));

        assertThat(results)
                .extracting(StrongBatchTest::summary)
                .containsExactly(
                        "404 key-not-found none",
                        "204",
                        "200",
                        "200",
                        "412 precondition-failed none",
                        "412 fenced none",
                        "200",
                        "404 key-not-found none",
                        "204");
        JsonNode added = results.get(3);
        assertThat(added.path("sum").textValue()).isEqualTo("42");
        for (JsonNode later : List.of(results.get(4), results.get(6))) {
            assertThat(later.path("version").textValue())
                    .isNotNull()
                    .isEqualTo(added.path("version").textValue());
            assertThat(later.path("etag")).isEqualTo(added.path("etag"));
        }
        assertThat(results.get(6).at("/siblings/0/text").asText()).isEqualTo("42");
        assertThat(results.get(6).at("/siblings/0").has("expires")).isTrue();
        assertThat(results.findValues("strong")).hasSize(8);
        assertThat(results.findValues("context")).isEmpty();
    }

    @Test
    void anInvalidOperationNamesItsFieldAndDoesNotFailTheOthers() {
        Map<String, String> details = Map.of(
                strongOp("put", "'text':'v','w':2"),
                "member w does not apply",
                strongOp("get", "'sort':'s'"),
                "member sort does not apply",
                strongOp("put", "'text':'v','contentType':'application/vnd.gramme.lock'"),
                "reserved",
                strongOp("add", ""),
                "requires the member amount",
                strongOp("add", "'amount':1.5"),
                "amount=1.5",
                strongOp("add", "'amount':1,'ttl':5"),
                "ttl=5",
                strongOp("delete", "'fence':null"),
                "fence=null",
                "{'op':'put','strong':'yes','bucket':'b','key':'k','text':'v'}",
                "true or false",
                "{'op':'put','bucket':'b','key':'k','text':'v','fence':1}",
                "member fence applies only",
                "{'op':'add','bucket':'b','key':'k','amount':1}",
                "op add applies only");

        details.forEach((operation, detail) -> {
            JsonNode results = client.batch("", List.of(operation, strongOp("get", "")));
            assertThat(results)
                    .extracting(StrongBatchTest::summary)
                    .containsExactly("400 invalid-parameter none", "404 key-not-found none");
            assertThat(results.at("/0/problem/detail").asText()).contains(detail);
        });
        client.expectRejected(404, "key-not-found", "GET /v1/kv/b/k");
        assertThat(client.batch("", List.of(strongOp("put", "'text':'" + "x".repeat((1 << 20) + 1) + "'"))))
                .extracting(StrongBatchTest::summary)
                .containsExactly("413 value-too-large none");
    }

    @Test
    void aBatchCanRetryASingleRequest() {
        Response base = client.expect(204, "PUT /v1/strong/b/k 1");
        client.expect(200, "POST /v1/strong/b/k?add=1", firstAttempt("a", base));
        String repeat = "'repeat':true,'idempotencyKey':";

        JsonNode results = client.batch(
                "",
                List.of(
                        strongOp("add", repeat + "'a','amount':1,'since':'" + version(base) + "'"),
                        strongOp("delete", repeat + "'b','ifNoneMatch':'*','since':" + version(base)),
                        strongOp("add", repeat + "'c','amount':'x'"),
                        strongOp("add", repeat + "'d','amount':1,'since':" + Long.MAX_VALUE)));

        assertThat(results)
                .extracting(StrongBatchTest::summary)
                .containsExactly(
                        "200", "412 precondition-failed none", "400 invalid-parameter unknown", "409 too-late unknown");
        assertThat(results.at("/0/sum").asText()).isEqualTo("2");
        assertThat(results.get(3).has("version")).isTrue();
    }

    @Test
    void theRepeatHeaderIsTheDefaultOfEveryChange() {
        String late = "'amount':1,'since':" + Long.MAX_VALUE + ",'idempotencyKey':";
        List<String> operations = List.of(
                strongOp("add", late + "'a'"),
                strongOp("add", late + "'b','repeat':false"),
                strongOp("add", "'amount':1"));

        assertThat(client.batch("", operations, "Gramme-Repeat", "true"))
                .extracting(StrongBatchTest::summary)
                .containsExactly("409 too-late unknown", "409 too-late none", "400 invalid-parameter unknown");
        assertProblem(
                client.send("POST /v1/batch nonsense", "Gramme-Repeat", "true"), 400, "invalid-parameter", "unknown");
    }

    @Test
    void startsNoChangeAfterItsTimeout() {
        client.expect(204, "PUT /v1/strong/b/k 0");
        cluster.nodes().addLatency(0, Duration.ofMillis(150));

        JsonNode results = client.batch(
                "?timeout=100ms",
                List.of(
                        strongOp("get", ""),
                        strongOp("get", ""),
                        strongOp("add", "'amount':1"),
                        strongOp("add", "'amount':1,'idempotencyKey':'a','repeat':true")));
        cluster.nodes().heal();
        cluster.run(Duration.ofSeconds(2));

        assertThat(summary(results.get(2))).isEqualTo("504 quorum-timeout none");
        assertThat(summary(results.get(3))).isEqualTo("504 quorum-timeout unknown");
        assertThat(results.at("/2/problem/detail").asText()).contains("before the change could start");
        assertThat(client.expect(200, "GET /v1/strong/b/k").text()).isEqualTo("0");
    }
}
