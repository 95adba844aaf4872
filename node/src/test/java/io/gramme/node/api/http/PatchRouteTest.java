package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.INCREMENT_VIEWS;
import static io.gramme.node.api.http.DocumentClient.MERGE_PATCH_TYPE;
import static io.gramme.node.api.http.DocumentClient.PATCH_TYPE;
import static io.gramme.node.api.http.DocumentClient.json;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** PATCH of keys and items, and the batch operation. */
class PatchRouteTest {
    private static final String KEY = "/v1/kv/posts/42";
    private static final List<String> TARGETS = List.of(KEY, "/v1/items/posts/42/a");
    private static final String SEQUENCE = "Gramme-Sequence";

    /** The original, the patch and the result of all test cases in RFC 7396, appendix A, with sorted members. */
    private static final String RFC_7396 = """
            {"a":"b"}          {"a":"c"}                  {"a":"c"}
            {"a":"b"}          {"b":"c"}                  {"a":"b","b":"c"}
            {"a":"b"}          {"a":null}                 {}
            {"a":"b","b":"c"}  {"a":null}                 {"b":"c"}
            {"a":["b"]}        {"a":"c"}                  {"a":"c"}
            {"a":"c"}          {"a":["b"]}                {"a":["b"]}
            {"a":{"b":"c"}}    {"a":{"b":"d","c":null}}   {"a":{"b":"d"}}
            {"a":[{"b":"c"}]}  {"a":[1]}                  {"a":[1]}
            ["a","b"]          ["c","d"]                  ["c","d"]
            {"a":"b"}          ["c"]                      ["c"]
            {"a":"foo"}        null                       null
            {"a":"foo"}        "bar"                      "bar"
            {"e":null}         {"a":1}                    {"a":1,"e":null}
            [1,2]              {"a":"b","c":null}         {"a":"b"}
            {}                 {"a":{"bb":{"ccc":null}}}  {"a":{"bb":{}}}
            """;

    private final SimHttpCluster cluster = SimHttpCluster.start(3);
    private final DocumentClient client = DocumentClient.of(cluster, 0).withMergeBucket();
    private final DocumentClient other = DocumentClient.of(cluster, 1);
    private final SimHttpClient http = client.http();

    private static String operation(String fields) {
        return "{'op':'patch','bucket':'posts','key':'42'," + fields + "}";
    }

    @Test
    void passesTheExamplesOfRfc7396() {
        List<String> examples = RFC_7396.lines().toList();
        assertThat(examples).hasSize(15);
        for (int i = 0; i < examples.size(); i++) {
            String[] example = examples.get(i).split(" +", 3);
            for (String prefix : TARGETS) {
                String target = prefix + i;
                http.expect(204, "PUT " + target + " " + example[0]);
                other.http().expect(204, "PATCH " + target + " " + example[1], "Content-Type", MERGE_PATCH_TYPE);
                assertThat(json(client.read(target))).as(examples.get(i)).isEqualTo(example[2]);
            }
        }
    }

    @Test
    void aPatchRespondsLikeAPut() {
        for (String target : TARGETS) {
            Response written = client.patch(204, target + "?w=3", "{'add':{'/tags':['java']}}");
            Response read = http.expect(200, "GET " + target);
            assertThat(written.header("Gramme-Durable")).isEqualTo("3; owners=3; hinted=0");
            assertThat(written.header("ETag")).isEqualTo(read.header("ETag"));
            assertThat(written.header("Gramme-Context")).isEqualTo(read.header("Gramme-Context"));
            assertThat(read.header("Content-Type")).isEqualTo("application/json");

            assertThat(client.patch(200, target + "?returnbody=true", INCREMENT_VIEWS)
                            .text())
                    .isEqualTo(json("{'tags':['java'],'views':1}"));
            Response preferred =
                    client.patch(200, target, INCREMENT_VIEWS, "Prefer", "handling=strict, Return=representation");
            assertThat(preferred.text()).contains(json("'views':2"));
            client.patch(204, target, INCREMENT_VIEWS, "Prefer", "return=minimal");
        }
    }

    @Test
    void acceptsBodiesWithAByteOrderMarkCrlfOrUtf16() {
        String editorText = "\ufeff{\r\n  \"größe\": 1.10\r\n}\r\n";
        Map<String, String> type = Map.of("Content-Type", "Application/Merge-Patch+JSON ; charset=UTF-8");
        int number = 0;
        for (byte[] body : List.of(editorText.getBytes(UTF_8), editorText.getBytes(UTF_16LE))) {
            for (String method : List.of("PATCH", "PUT")) {
                String target = KEY + number++;
                Response response = http.port().request(method, target, type, body);
                assertThat(response.status()).as(response.text()).isEqualTo(204);
                assertThat(client.read(target)).isEqualTo("{'größe':1.10}");
            }
        }

        String lines = "\ufeff"
                + json(operation("'patch':" + INCREMENT_VIEWS) + "\r\n").repeat(2);
        http.expect(200, "POST /v1/batch " + lines, "Content-Type", "application/x-ndjson");
        assertThat(client.read(KEY)).isEqualTo("{'views':2}");
    }

    @Test
    void otherContentTypesAreRejectedWithTheSupportedOnes() {
        for (String target : TARGETS) {
            String line = "PATCH " + target + " {}";
            List<Response> responses = List.of(
                    http.expectRejected(415, "unsupported-header", line),
                    http.expectRejected(415, "unsupported-header", line, "Content-Type", "application/json"),
                    http.expect(204, "OPTIONS " + target));
            assertThat(responses)
                    .extracting(response -> response.header("Accept-Patch"))
                    .containsOnly(MERGE_PATCH_TYPE + ", " + PATCH_TYPE);
            assertThat(responses.get(2).header("Allow")).isEqualTo("GET, HEAD, PUT, PATCH, DELETE");
            http.expect(404, "GET " + target);
        }
    }

    @Test
    void anInvalidRequestChangesNothing() {
        client.patch(204, KEY, "{'merge':{'title':'Hi'},'inc':{'/views':1}}");

        assertThat(client.expectRejected(400, "invalid-patch", KEY, "{'inc':{'/views':1,'/a~1b':'x'}}"))
                .contains("/a~1b");
        assertThat(client.expectRejected(409, "wrong-type", KEY, "{'inc':{'/views':1,'/title':1}}"))
                .contains("/title");
        assertThat(client.expectRejected(409, "counter-overflow", KEY, "{'inc':{'/views':" + (1L << 59) + "}}"))
                .contains("/views");
        client.expectRejected(400, "invalid-patch", KEY, "");
        client.expectRejected(400, "invalid-patch", KEY, INCREMENT_VIEWS, "Gramme-Meta-Author", "ann");
        client.expectRejected(400, "invalid-parameter", KEY + "?force=true", INCREMENT_VIEWS);
        client.expectRejected(400, "invalid-parameter", "/v1/kv/posts/", INCREMENT_VIEWS);
        client.expectRejected(400, "invalid-context", KEY, INCREMENT_VIEWS, "Gramme-Context", "forged");
        client.expectRejected(400, "unsupported-header", KEY, INCREMENT_VIEWS, "Content-Range", "bytes 0-1/9");
        assertThat(client.patch(415, KEY, INCREMENT_VIEWS, "Content-Encoding", "gzip")
                        .header("Accept-Encoding"))
                .isEqualTo("identity");
        http.expectRejected(400, "invalid-patch", "PUT " + KEY + " not JSON");
        http.expectRejected(400, "invalid-patch", "PUT " + KEY + " {}", "Gramme-Meta-Author", "ann");
        assertThat(client.expectRejected(409, "wrong-type", "/v1/kv/plain/42", INCREMENT_VIEWS))
                .contains("merge");

        assertThat(client.read(KEY)).isEqualTo("{'title':'Hi','views':1}");
    }

    @Test
    void aRetryIsAppliedOnceAtAnyNodeAndInABatch() {
        for (String target : TARGETS) {
            for (DocumentClient sender : List.of(client, client, other)) {
                sender.patch(204, target, INCREMENT_VIEWS, SEQUENCE, "a:1");
                sender.patch(204, target, INCREMENT_VIEWS, "Idempotency-Key", "a:1");
            }
            assertThat(client.read(target)).isEqualTo("{'views':2}");
        }
        JsonNode results = http.batch(
                "",
                List.of(
                        operation("'sequence':'a:1','patch':" + INCREMENT_VIEWS),
                        operation("'idempotencyKey':'a:1','patch':" + INCREMENT_VIEWS),
                        operation("'sequence':'a:" + Long.MAX_VALUE + "','patch':" + INCREMENT_VIEWS)));
        assertThat(results.findValuesAsText("status")).containsExactly("204", "204", "204");

        client.expectRejected(409, "conflict", KEY, INCREMENT_VIEWS, SEQUENCE, "a:2");
        assertThat(client.read(KEY)).isEqualTo("{'views':3}");
    }

    @Test
    void anInvalidSequenceIsRejectedRatherThanIgnored() {
        String tooLarge = "a:" + Long.toUnsignedString(Long.MIN_VALUE);
        for (String sequence :
                List.of("", "a", ":1", "a:0", "a:-1", "a b:1", "a:1:2", tooLarge, "s".repeat(65) + ":1")) {
            assertThat(client.expectRejected(400, "invalid-parameter", KEY, INCREMENT_VIEWS, SEQUENCE, sequence))
                    .contains('"' + sequence + '"', "SENDER:NUMBER");
        }
        client.expectRejected(400, "invalid-parameter", KEY, INCREMENT_VIEWS, SEQUENCE, "a:1", "Idempotency-Key", "b");
        http.expectRejected(400, "unsupported-header", "PUT " + KEY + " {}", SEQUENCE, "a:1");
        http.expect(404, "GET " + KEY);

        client.patch(204, KEY, INCREMENT_VIEWS, SEQUENCE, "s".repeat(64) + ":1");
    }

    @Test
    void conditionsApplyToTheWholeDocument() {
        for (String target : TARGETS) {
            client.expectRejected(412, "precondition-failed", target, INCREMENT_VIEWS, "If-Match", "*");
            String first = client.patch(204, target, INCREMENT_VIEWS, "If-None-Match", "*")
                    .header("ETag");
            other.expectRejected(412, "precondition-failed", target, INCREMENT_VIEWS, "If-None-Match", "*");
            http.expect(304, "GET " + target, "If-None-Match", first);

            String second =
                    other.patch(204, target, INCREMENT_VIEWS, "If-Match", first).header("ETag");
            assertThat(client.patch(412, target, INCREMENT_VIEWS, "If-Match", first)
                            .header("ETag"))
                    .isEqualTo(second);
            http.expectRejected(412, "precondition-failed", "PUT " + target + " {}", "If-Match", first);
            http.expectRejected(412, "precondition-failed", "DELETE " + target + "?force=true", "If-Match", first);
            assertThat(client.read(target)).isEqualTo("{'views':2}");
            http.expect(204, "DELETE " + target + "?force=true", "If-Match", second);
            http.expect(404, "GET " + target);
        }
    }

    @Test
    void aRetryOfAConditionalPatchSucceeds() {
        client.patch(204, KEY, INCREMENT_VIEWS, "If-None-Match", "*", SEQUENCE, "a:1");
        other.patch(204, KEY, INCREMENT_VIEWS, "If-None-Match", "*", SEQUENCE, "a:1");
        assertThat(client.read(KEY)).isEqualTo("{'views':1}");
    }

    @Test
    void aContextLimitsWhatIsRemoved() {
        String context = client.patch(204, KEY, "{'add':{'/tags':['a']}}").header("Gramme-Context");
        other.patch(204, KEY, "{'add':{'/tags':['b']}}");
        client.patch(204, KEY, "{'remove':{'/tags':['a','b']}}", "Gramme-Context", context);
        assertThat(client.read(KEY)).isEqualTo("{'tags':['b']}");
    }

    @Test
    void theTtlOfThePatchThatCreatesTheDocumentApplies() {
        client.patch(204, KEY + "?ttl=2s", INCREMENT_VIEWS);
        client.patch(204, KEY + "?ttl=1h", INCREMENT_VIEWS);
        http.batch("", List.of(operation("'sort':'a','ttl':'2s','patch':" + INCREMENT_VIEWS)));
        TARGETS.forEach(target -> http.expect(200, "GET " + target));

        cluster.run(Duration.ofSeconds(3));
        TARGETS.forEach(target -> http.expect(404, "GET " + target));
    }

    @Test
    void aLowSizeLimitStillAdmitsRemovalsAndIncrements() {
        client.patch(204, KEY, "{'merge':{'title':'Hello','draft':true},'inc':{'/views':1}}");
        http.expect(200, json("PATCH /v1/buckets/posts {'maxValueBytes':12}"));

        client.expectRejected(409, "document-too-large", KEY, "{'merge':{'author':'ann'}}");
        client.patch(204, KEY, "{'merge':{'draft':null},'inc':{'/views':1}}");
        String huge = "'patch':{'merge':{'a':'" + "x".repeat(1 << 20) + "'}}";
        JsonNode results = http.batch("", List.of(operation("'patch':{'merge':{'title':null}}"), operation(huge)));

        assertThat(results).extracting(result -> result.path("status").asInt()).containsExactly(204, 413);
        assertThat(client.read(KEY)).isEqualTo("{'views':2}");
    }

    @Test
    void batchesPreserveThePrecisionOfNumbersInValuesAndPatches() {
        String value = "{'a':1.10,'b':12345678901234567890123}";
        String patch = "{'merge':{'c':1E+400,'patch':-0.0},'add':{'/d':[2.50]},'inc':{'/e':9007199254740993}}";
        String operations = "[{'op':'put','bucket':'posts','key':'42','value':" + value + "},"
                + operation("'patch':" + patch) + ",{'op':'get','bucket':'posts','key':'42'}]";
        String expected =
                "{'a':1.10,'b':12345678901234567890123,'c':1E+400,'d':[2.50],'e':9007199254740993,'patch':-0.0}";

        String results = http.expect(200, "POST /v1/batch " + json(operations)).text();

        assertThat(client.read(KEY)).isEqualTo(expected);
        assertThat(results).contains(json(expected));
    }

    @Test
    void anInvalidPatchInABatchDoesNotFailTheOthers() {
        String patch = "'patch':" + INCREMENT_VIEWS;
        JsonNode results = http.batch(
                "",
                List.of(
                        operation("'patch':{'inc':{'/views':1,'/views':2}}"),
                        operation("'patch':[]"),
                        operation("'w':2"),
                        operation(patch + ",'value':1"),
                        operation(patch + ",'strong':true"),
                        operation(patch + ",'sequence':7"),
                        "{'op':'put','bucket':'posts','key':'42','value':1,'sequence':'a:1'}",
                        operation(patch + ",'ifMatch':'*'"),
                        operation(patch + ",'sort':'a'"),
                        operation(patch)));

        assertThat(results)
                .extracting(result -> result.at("/problem/type").asText().replaceFirst(".*/", ""))
                .containsExactly(
                        "invalid-patch",
                        "invalid-patch",
                        "invalid-parameter",
                        "invalid-parameter",
                        "invalid-parameter",
                        "invalid-parameter",
                        "invalid-parameter",
                        "precondition-failed",
                        "",
                        "");
        assertThat(results.at("/8/op").asText()).isEqualTo("patch");
        assertThat(results.at("/8/sort").asText()).isEqualTo("a");
        TARGETS.forEach(target -> assertThat(client.read(target)).isEqualTo("{'views':1}"));
    }

    @Test
    void rejectsARepeatFlagThatIsInvalidOrLacksAnIdempotencyKey() {
        assertThat(client.send(KEY, DocumentClient.INCREMENT_VIEWS, "Gramme-Repeat", "true")
                        .text())
                .contains("requires the Idempotency-Key");
        assertThat(client.send(KEY, DocumentClient.INCREMENT_VIEWS, "Idempotency-Key", "a", "Gramme-Repeat", "lat")
                        .text())
                .contains("true, false or late");
        String patch = "'patch':" + DocumentClient.INCREMENT_VIEWS;
        String batch = "POST /v1/batch {'operations':[" + operation(patch + ",'repeat':true") + ","
                + operation(patch + ",'idempotencyKey':'a','repeat':'lat'") + "]}";
        assertThat(http.expect(200, DocumentClient.json(batch)).text())
                .contains("requires the idempotencyKey", "true, false or late");
        List<String> withIdempotencyKey = List.of(operation(patch + ",'idempotencyKey':'a'"));
        assertThat(http.batch("", withIdempotencyKey, "Gramme-Repeat", "lat").toString())
                .contains("Gramme-Repeat is lat");
        http.expect(404, "GET " + KEY);
    }

    @Test
    void aLateRetryIsConfirmedByItsReceiptButNeverApplied() {
        client.patch(204, KEY, DocumentClient.INCREMENT_VIEWS, "Idempotency-Key", "a", "Gramme-Repeat", "true");
        other.patch(204, KEY, DocumentClient.INCREMENT_VIEWS, "Idempotency-Key", "a", "Gramme-Repeat", "late");

        String[] late = {"Idempotency-Key", "b", "Gramme-Repeat", "late"};
        StatusTableTest.assertProblem(
                other.send(KEY, DocumentClient.INCREMENT_VIEWS, late), 409, "too-late", "unknown");
        StatusTableTest.assertProblem(http.send("PUT " + KEY + " 1", late), 409, "too-late", "unknown");
        StatusTableTest.assertProblem(http.send("DELETE " + KEY + "?force=true", late), 409, "too-late", "unknown");
        String patch = "'idempotencyKey':'b','patch':" + DocumentClient.INCREMENT_VIEWS;
        String batch =
                "POST /v1/batch {'operations':[" + operation(patch) + "," + operation(patch + ",'repeat':false") + "]}";
        var results = http.expect(200, DocumentClient.json(batch), "Gramme-Repeat", "late")
                .json()
                .path("results");

        assertThat(results.get(0).toString()).contains("too-late", "unknown");
        assertThat(results.get(1).path("status").asInt()).isEqualTo(204);
        assertThat(client.read(KEY)).isEqualTo("{'views':2}");
    }
}
