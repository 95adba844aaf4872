package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How an import's batches end, and which single requests follow them. */
class ImportBatchesIT {
    private static final String BATCH = "POST /v1/batch";

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        on(
                "GET /v1/ring",
                200,
                "{'rows':[[0]],'members':[{'index':0,'state':'alive','data':'" + node.address() + "'}]}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private void on(String request, int status, String json) {
        node.on(request, status, Map.of(), json.replace('\'', '"'));
    }

    private Result importText(String text, String... options) throws IOException {
        Path file = Files.writeString(dir.resolve("input"), text.replace('\'', '"'));
        List<String> args = new ArrayList<>(List.of("import", file.toString(), "--bucket=b", "-e", node.address()));
        args.addAll(List.of(options));
        return InProcessCli.run(args);
    }

    private List<FakeNode.Request> sent(String start) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(start))
                .toList();
    }

    private static String records(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> "{'id':" + i + "}\n")
                .collect(Collectors.joining());
    }

    private static String results(Stream<String> results) {
        return results.collect(Collectors.joining(",", "{'results':[", "]}")).replace('\'', '"');
    }

    private static String stored(int id) {
        return "{'status':200,'siblings':[{'contentType':'application/json','value':{'id':" + id + "}}]}";
    }

    private void enqueueSuccesses(int count) {
        node.enqueue(BATCH, 200, Map.of(), results(Collections.nCopies(count, "{'status':204}").stream()));
    }

    @Test
    void createsNewKeysWithBatchesAlone() throws IOException {
        on(BATCH, 200, "{'results':[" + "{'status':204},".repeat(199) + "{'status':204}]}");

        assertThat(importText(records(5_000), "--key-field=id").out()).startsWith("5000 values written");

        List<String> keys = new ArrayList<>();
        for (FakeNode.Request batch : sent(BATCH)) {
            for (JsonNode put : Json.read(batch.body())) {
                keys.add(put.path("key").asText());
                assertThat(put.path("base64").binaryValue())
                        .asString()
                        .isEqualTo("{\"id\":" + put.path("key").asText() + "}");
                assertThat(put.path("ifNoneMatch").asText()).isEqualTo("*");
            }
        }
        assertThat(keys).hasSize(5_000).doesNotHaveDuplicates();
        assertThat(sent("PUT")).isEmpty();
    }

    @Test
    void anOperationHasAllThatTheSingleRequestWould() throws IOException {
        on(BATCH, 200, "{'results':[{'status':204}]}");

        importText(
                "{'key':'k','sort':'s','text':'v','ttl':'1h','contentType':' a/b ','metadata':{'By':' me '}}", "--w=3");

        ObjectNode put = (ObjectNode) Json.read(sent(BATCH).get(0).body()).get(0);
        assertThat(put.remove("idempotencyKey").asText()).isNotEmpty();
        assertThat(put).isEqualTo(Json.read("""
                {"op":"put","ifNoneMatch":"*","bucket":"b","key":"k","sort":"s","base64":"dg==",
                 "contentType":"a/b","metadata":{"by":"me"},"ttl":"1h","w":3}"""));
    }

    @Test
    void comparesAnExistingKeyAndNamesARejectedLine() throws IOException {
        on(BATCH, 200, "{'results':[{'status':204},{'status':412},{'status':413}]}");
        on("GET /v1/kv/b/2", 200, "{'siblings':[{'contentType':'application/json','value':{'id':2}}]}");
        on("PUT /v1/kv/b/3", 413, "{'type':'x/value-too-large','detail':'no'}");

        Result result = importText(records(3), "--key-field=id");

        assertThat(result.out()).isEqualTo("1 values written, 1 skipped, from 3 records; 1 rejected\n");
        assertThat(result.err()).contains("line 3: value-too-large");
        assertThat(sent("PUT")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0   | ``                                                         | true
            502 | ``                                                         | true
            200 | {'results':[]}                                             | true
            200 | {'results':[{'status':504,'problem':{'outcome':'unknown'}}]} | true
            200 | {'results':[{'status':503,'problem':{'outcome':'none'}}]}  | false
            503 | {'type':'x/overloaded'}                                    | false
            404 | ``                                                         | false
            """)
    void repeatsAnUnsettledWriteAloneUnderItsRequestId(int status, String body, boolean isRepeat) throws IOException {
        on(BATCH, status, body);
        on("PUT /v1/kv/b/1", 204, "");

        assertThat(importText(records(1), "--key-field=id").out()).startsWith("1 values written");

        Map<String, String> headers = sent("PUT").get(0).headers();
        assertThat(sent(BATCH)).singleElement().matches(batch -> batch.body().contains(headers.get("Idempotency-Key")));
        assertThat(headers.containsKey("Gramme-Repeat")).isEqualTo(isRepeat);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'no':1}", "{'id':"})
    void writesNothingAndNamesTheFirstOfSeveralInvalidRecords(String last) throws IOException {
        Result result = importText(records(3_000) + "{'other':1}\n" + records(700) + last, "--key-field=id");

        assertThat(result.err()).contains("line 3001: the record has no field");
        assertThat(sent(BATCH)).isEmpty();
    }

    @Test
    void storesRecordsThatSpanTheBuffersOfTheParserExactly() throws IOException {
        on(BATCH, 200, "{'results':[" + "{'status':204},".repeat(199) + "{'status':204}]}");
        List<String> values = IntStream.range(0, 300)
                .mapToObj(i -> "{\"id\":" + i + ",\"text\":\"" + "é b😀".repeat(i * i % 4_001) + "\"}")
                .toList();

        importText("[ " + String.join(" ,\r\n", values).replace(",\"text", " , \"text") + "]", "--key-field=id");

        List<String> stored = new ArrayList<>();
        for (FakeNode.Request batch : sent(BATCH)) {
            for (JsonNode put : Json.read(batch.body())) {
                stored.add(new String(put.path("base64").binaryValue(), StandardCharsets.UTF_8));
            }
        }
        assertThat(stored).containsExactlyInAnyOrderElementsOf(values);
    }

    @Test
    void aConflictFirstSuggestsAnotherBucket() throws IOException {
        on(BATCH, 200, "{'results':[{'status':412},{'status':204}]}");
        on("GET /v1/kv/b/1", 200, "{'siblings':[{'contentType':'application/json','value':{'id':7}}]}");

        assertThat(importText(records(2), "--row-numbers").err())
                .containsSubsequence("another --bucket", "up to 2 keys", "--skip-existing", "--replace");
    }

    /** No parser accepts the second response, which has a duplicate member and a number beyond {@code BigDecimal}. */
    @Test
    void finishesSingleRequestsAndSavesTheCheckpointIfABatchThrows() throws IOException {
        on(BATCH, 200, "{'results':[" + "{'status':204},".repeat(199) + "{'status':503}]}");
        node.enqueue(BATCH, 200, Map.of(), "{\"a\":1e9999999999,\"a\":1}");
        on("PUT /v1/kv/b/200", 204, "");
        Result failed = importText(records(201), "--key-field=id", "--outstanding=16");
        assertThat(failed.code()).isNotZero();

        on(BATCH, 200, results(IntStream.rangeClosed(1, 200).mapToObj(ImportBatchesIT::stored)));
        enqueueSuccesses(1);
        assertThat(importText(records(201), "--key-field=id", "--outstanding=16")
                        .err())
                .contains("resuming after line 200");
        assertThat(failed.err()).contains("wrote at least 200 values");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0   | ``                      | true
            503 | {'type':'x/overloaded'} | false
            200 | {'results':[]}          | true
            """)
    void repeatsAFailedBatchAsABatchOnceASingleWriteHasSucceeded(int status, String body, boolean isRepeat)
            throws IOException {
        on(BATCH, status, body);
        enqueueSuccesses(199);
        IntStream.rangeClosed(1, 200).forEach(id -> on("PUT /v1/kv/b/" + id, 204, ""));

        assertThat(importText(records(200), "--key-field=id").out()).startsWith("200 values written");

        assertThat(sent("PUT").size()).isOne();
        JsonNode first = Json.read(sent(BATCH).get(0).body());
        JsonNode second = Json.read(sent(BATCH).get(1).body());
        assertThat(second.findValuesAsText("idempotencyKey"))
                .isEqualTo(first.findValuesAsText("idempotencyKey").subList(1, 200));
        assertThat(second.findValues("repeat")).hasSize(isRepeat ? 199 : 0);
    }

    @ParameterizedTest
    @CsvSource({"408", "429"})
    void repeatsTheOperationsThatANodeRefusedForNowAsABatch(int status) throws IOException {
        on(BATCH, 200, results(Collections.nCopies(200, "{'status':" + status + "}").stream()));
        enqueueSuccesses(199);
        IntStream.rangeClosed(1, 200).forEach(id -> on("PUT /v1/kv/b/" + id, 204, ""));

        assertThat(importText(records(200), "--key-field=id").out()).startsWith("200 values written");
        assertThat(sent("PUT").size()).isOne();
    }

    @Test
    void sendsSingleWritesIfBatchesKeepFailing() throws IOException {
        on(BATCH, 502, "");
        IntStream.rangeClosed(1, 20).forEach(id -> on("PUT /v1/kv/b/" + id, 204, ""));

        assertThat(importText(records(20), "--key-field=id").out()).startsWith("20 values written");
        assertThat(sent(BATCH)).hasSizeLessThanOrEqualTo(4);
    }

    @Test
    void aResumedImportComparesItsEarlierRecordsInABatch() throws IOException {
        IntStream.rangeClosed(1, 4).forEach(id -> on("PUT /v1/kv/b/" + id, 204, ""));
        on("PUT /v1/kv/b/5", 400, "{'type':'x/invalid-parameter'}");
        importText(records(5), "--key-field=id", "--outstanding=1");
        node.requests.clear();
        on("GET /v1/kv/b/4", 200, stored(4));
        on(BATCH, 200, results(Stream.of(stored(1), "{'status':404}", stored(7), stored(4), "{'status':204}")));
        enqueueSuccesses(1);

        Result resumed = importText(records(5), "--key-field=id");

        assertThat(resumed.out()).isEqualTo("3 values written, 0 skipped, from 5 records; 2 imported earlier\n");
        assertThat(Json.read(sent(BATCH).get(0).body()).findValuesAsText("op"))
                .containsExactly("get", "get", "get", "get", "put");
    }
}
