package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.INCREMENT_VIEWS;
import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Path operations, renewals and reserialized retries, in single requests and in batches. */
class PathOperationsRouteTest {
    private static final String KEY = "/v1/kv/posts/42";

    private static String operation(String members) {
        return "{'op':'patch','bucket':'posts','key':'42'," + members + "}";
    }

    @Test
    void everyNodeAppliesPathOperationsAndRecognizesAReserializedRetry() {
        SimHttpCluster cluster = SimHttpCluster.start(4);
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
        cluster.run(Duration.ofSeconds(3));
        for (String target : List.of(KEY, "/v1/items/posts/42/a")) {
            client.http().expect(204, "PUT " + target + json(" {'lines':{'x':1},'tags':['x'],'title':'a'}"));
            for (int node = 0; node < 4; node++) {
                DocumentClient other = DocumentClient.of(cluster, node);
                other.expectRejected(409, "wrong-type", target, "{'set':{'/tags/0':'y'}}");
                String patch = "{'replace':{'/lines':{}}," + " ".repeat(node) + "'unset':['/title'],'inc':{'/n':1}}";
                other.patch(204, target, patch, "Idempotency-Key", "once");
            }
            assertThat(client.read(target)).isEqualTo("{'lines':{},'n':1,'tags':['x']}");
        }

        JsonNode results = client.http()
                .batch(
                        "",
                        List.of(
                                operation("'patch':{'unset':['/tags/0']}"),
                                operation("'ifNoneMatch':'*','patch':{'set':{'/n':5}}"),
                                operation("'ifMatch':'*','patch':{'set':{'/lines/y':2}}")));
        assertThat(results).extracting(result -> result.path("status").asInt()).containsExactly(409, 412, 204);
        assertThat(client.read(KEY)).isEqualTo("{'lines':{'y':2},'n':1,'tags':['x']}");
    }

    @Test
    void onlyAPatchWithRenewRestartsTheTtl() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
        client.patch(204, KEY + "?ttl=10s", "{'set':{'/title':'a'}}");
        assertThat(client.expectRejected(400, "invalid-patch", KEY, "{'renew':true}"))
                .contains("needs a TTL");

        client.patch(204, KEY + "?ttl=20s", "{'renew':true}");
        cluster.run(Duration.ofSeconds(15));
        client.http().batch("", List.of(operation("'ttl':'20s','patch':{'renew':true,'inc':{'/views':1}}")));
        cluster.run(Duration.ofSeconds(15));
        client.patch(204, KEY + "?ttl=1h", INCREMENT_VIEWS);

        assertThat(DocumentClient.of(cluster, 1).read(KEY)).isEqualTo("{'title':'a','views':2}");
        cluster.run(Duration.ofSeconds(6));
        client.http().expect(404, "GET " + KEY);
    }

    @Test
    void belowFeatureLevel5NoNewMemberIsAccepted() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of());
        DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();

        for (String patch : List.of("{'set':{'/a':1}}", "{'replace':{}}", "{'unset':[]}", "{'renew':false}")) {
            assertThat(client.expectRejected(409, "older-members", KEY, patch)).contains("feature level 5");
        }
        client.patch(204, KEY, "{'merge':{'a':1}}");
    }

    /** The SDK sends a merge patch instead only after the outcome {@code none}. */
    @Test
    void belowFeatureLevel5TheRejectionOfASendersFirstAttemptIsDefinite() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of());
        SimHttpClient http = DocumentClient.of(cluster, 0).withMergeBucket().http();
        String set = "{'set':{'/a':1}}";
        Map<List<String>, String> outcomes = Map.of(
                List.of("Gramme-Sequence", "s:1"), "none",
                List.of("Gramme-Sequence", "s:1", "Via", "1.1 proxy"), "none",
                List.of("Gramme-Sequence", "s:1", "Gramme-Repeat", "true"), "unknown",
                List.of("Idempotency-Key", "id"), "unknown");

        outcomes.forEach((headers, outcome) -> {
            String[] all = Stream.concat(
                            headers.stream(), Stream.of("Content-Type", "application/vnd.gramme.patch+json"))
                    .toArray(String[]::new);
            StatusTableTest.assertProblem(
                    http.send("PATCH " + KEY + " " + json(set), all), 409, "older-members", outcome);
        });
        JsonNode results = http.batch(
                "",
                Stream.of("'sequence':'s:2'", "'sequence':'s:2','repeat':true", "'idempotencyKey':'id'")
                        .map(identity -> operation(identity + ",'patch':" + set))
                        .toList());
        assertThat(results.findValuesAsText("outcome")).containsExactly("none", "unknown", "unknown");
    }
}
