package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member {@code restore} of a batch's writes. Of four nodes, one is no owner and forwards the write. */
class RestoreBatchTest {
    private static final String EXPIRES = "2999-01-31T12:00:00.123Z";

    private static JsonNode send(SimHttpClient http, String op, String members) {
        return http.batch("", List.of("{'op':'" + op + "','bucket':'b'," + members + "}"))
                .get(0);
    }

    private static void restore(SimHttpClient http, String members) {
        JsonNode result = send(http, "put", "'restore':true," + members);
        assertThat(result.path("status").asInt()).as("%s", result).isEqualTo(204);
    }

    @Test
    void ignoresTheTtlContextRuleAndSizeLimitOfTheBucketOnEveryNode() {
        SimHttpCluster cluster = SimHttpCluster.start(4).withStrongKeys();
        SimHttpClient reader = new SimHttpClient(cluster.data(0));
        reader.expect(201, json("PUT /v1/buckets/b {'ttl':'1h','requireContext':true,'maxValueBytes':2}"));
        for (String key : List.of("'key':'k'", "'key':'k','sort':'s'", "'key':'k','strong':true")) {
            for (int node = 0; node < 4; node++) {
                SimHttpClient http = new SimHttpClient(cluster.data(node));
                restore(http, key + ",'text':'lasting" + node + "','metadata':{'by':'Zo\\u00eb'}");
                assertThat(send(reader, "get", key).findValues("expires")).isEmpty();
            }
            assertThat(send(reader, "get", key).findValuesAsText("by"))
                    .hasSize(key.contains("strong") ? 1 : 4)
                    .containsOnly("Zoë");
            for (int node = 0; node < 4; node++) {
                String other = key.replace("'k'", "'expiring'");
                restore(new SimHttpClient(cluster.data(node)), other + ",'text':'x','expires':'" + EXPIRES + "'");
                assertThat(send(reader, "get", other).findValuesAsText("expires"))
                        .containsOnly(EXPIRES);
            }
        }
    }

    @Test
    void aMergeBucketTakesDocumentsAndTheValuesFromBeforeItsSetting() {
        SimHttpCluster cluster = SimHttpCluster.start(4);
        for (int node = 0; node < 4; node++) {
            SimHttpClient http = new SimHttpClient(cluster.data(node));
            http.expect(
                    node == 0 ? 201 : 200,
                    json("PUT /v1/buckets/b {'siblings':'merge','ttl':'1h','requireContext':true,'maxValueBytes':1}"));
            restore(http, "'key':'k','document':true,'value':{'views': 100000}");
            JsonNode document = send(http, "get", "'key':'k'");
            assertThat(document.at("/siblings/0/size").asInt()).isEqualTo("{'views':100000}".length());
            assertThat(document.findValues("expires")).isEmpty();

            restore(
                    http,
                    "'key':'k','text':'old','metadata':{'a':'b'},'context':'"
                            + document.path("context").asText() + "'");
            JsonNode plain = send(http, "get", "'key':'k'").at("/siblings/0");
            assertThat(plain.path("text").asText() + plain.path("metadata")).isEqualTo(json("old{'a':'b'}"));

            restore(http, "'key':'siblings" + node + "','value':{'a':1}");
            restore(http, "'key':'siblings" + node + "','value':{'b':2}");
            assertThat(send(http, "get", "'key':'siblings" + node + "'").at("/siblings/0/value"))
                    .hasToString(json("{'a':1,'b':2}"));
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void refusesADocumentThatHasChangedAndReturnedToItsEtag(boolean asDocument, boolean byIncrements) {
        SimHttpClient http = new SimHttpClient(SimHttpCluster.start(4).data(0));
        http.expect(201, json("PUT /v1/buckets/b {'siblings':'merge'}"));
        send(http, "patch", "'key':'k','patch':{'merge':{'junk':true},'inc':{'/n':110}}");
        JsonNode listed = send(http, "get", "'key':'k'");
        if (byIncrements) {
            send(http, "patch", "'key':'k','patch':{'inc':{'/n':1}}");
            send(http, "patch", "'key':'k','patch':{'inc':{'/n':-1}}");
        } else {
            send(http, "patch", "'key':'k','patch':{'merge':{'junk':true}}");
        }
        String put = "'key':'k','value':{'n':10},'document':" + asDocument + ",'ifMatch':" + listed.path("etag");

        JsonNode stale = send(http, "put", put + ",'restore':true,'context':" + listed.path("context"));

        JsonNode current = send(http, "get", "'key':'k'");
        assertThat(current.at("/siblings/0/value")).hasToString(json("{'junk':true,'n':110}"));
        assertThat(stale.path("status").asInt()).isEqualTo(412);
        restore(http, put + ",'context':" + current.path("context"));
        assertThat(send(http, "get", "'key':'k'").at("/siblings/0/value")).hasToString(json("{'n':10}"));
    }

    @Test
    void aStrongKeyKeepsTheHigherFence() {
        SimHttpCluster cluster = SimHttpCluster.start(4).withStrongKeys();
        String key = "'key':'k','strong':true,'text':'v','fence':";
        for (int node = 0; node < 4; node++) {
            SimHttpClient http = new SimHttpClient(cluster.data(node));
            int fence = 10 * (node + 1);
            restore(http, key + fence);
            restore(http, key + 1);
            assertThat(send(http, "put", key + (fence - 1)).path("status").asInt())
                    .isEqualTo(412);
            assertThat(send(http, "put", key + fence).path("status").asInt()).isEqualTo(204);
        }
    }

    @Test
    void anInvalidOptionNamesItsMember() {
        SimHttpClient http = new SimHttpClient(SimHttpCluster.start(3).data(0));
        Map.of(
                        "'restore':'yes'",
                        "restore is \"yes\"",
                        "'expires':'" + EXPIRES + "'",
                        "only to a put with restore",
                        "'restore':true,'ttl':'1h'",
                        "takes no ttl",
                        "'restore':true,'expires':'soon'",
                        "expires is \"soon\"",
                        "'restore':true,'metadata':{'a':'x\\r\\ny: z'}",
                        "not a valid HTTP header")
                .forEach((members, detail) -> assertThat(send(http, "put", "'key':'k','text':'v'," + members)
                                .at("/problem/detail")
                                .asText())
                        .contains(detail));
        assertThat(send(http, "get", "'key':'k','restore':true").path("status").asInt())
                .isEqualTo(400);
    }

    @Test
    void needsFeatureLevelFive() {
        SimHttpCluster cluster = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 3, Map.of());
        assertThat(send(new SimHttpClient(cluster.data(0)), "put", "'key':'k','text':'v','restore':true")
                        .at("/problem/detail")
                        .asText())
                .contains("restores need feature level 5", "gramme cluster upgrade");
    }
}
