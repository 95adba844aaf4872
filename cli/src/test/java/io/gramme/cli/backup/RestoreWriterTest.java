package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreWriterTest {
    private static final int LOST = 0;
    private static final String TWO_SIBLINGS = "[{'op':'put','bucket':'b','key':'k','text':'first','ifNoneMatch':'*'},"
            + "{'op':'put','bucket':'b','key':'k','text':'second'}]";

    private final List<JsonNode> sent = new ArrayList<>();
    private String operationsOfKey = TWO_SIBLINGS;
    private String problem = "";

    /** Writes one key to a node that responds with these statuses, and returns the conflicts. */
    private List<String> write(String storedText, int... statuses) throws IOException {
        RestoreWriter.Sender node = (turn, operations) -> {
            int status = statuses[Math.min(sent.size(), statuses.length - 1)];
            operations.forEach(operation -> sent.add(operation.deepCopy()));
            if (status == LOST) {
                throw new CommandFailure(ExitCodes.TIMEOUT, "no response");
            }
            String body = "{'results':[{'status':" + status + ",'problem':{'type':'x/" + problem
                    + "'},'siblings':[{'text':'" + storedText + "'}]}]}";
            return BatchNodes.Response.of(
                    new CliResponse(URI.create("http://127.0.0.1"), 200, Map.of("Retry-After", "0"), json(body)));
        };
        return write(node, operationsOfKey, 1);
    }

    private static List<String> write(RestoreWriter.Sender node, String operations, int keys) throws IOException {
        PrintStream discarded = new PrintStream(OutputStream.nullOutputStream());
        try (RestoreWriter writer =
                new RestoreWriter(node, operation -> 0, new CliContext(discarded, discarded).console(), () -> 1)) {
            for (int i = 0; i < keys; i++) {
                writer.add((ArrayNode) Json.read(json(operations)), 1);
            }
            writer.finish();
            return writer.conflicts();
        }
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void repeatsAWriteUnderItsRequestId() throws IOException {
        assertThat(write("", LOST, 204, 503, 204)).isEmpty();

        assertThat(sent)
                .extracting(put ->
                        put.path("text").asText() + " " + put.path("repeat").asBoolean())
                .containsExactly("first false", "first true", "second false", "second true");
        List<JsonNode> ids =
                sent.stream().map(put -> put.required("idempotencyKey")).toList();
        assertThat(ids.get(0)).isEqualTo(ids.get(1)).isNotEqualTo(ids.get(2));
        assertThat(ids.get(2)).isEqualTo(ids.get(3));
    }

    @Test
    void addsNoSiblingToAKeyWithAConflict() throws IOException {
        assertThat(write("first", 412)).containsExactly("b/k");
        assertThat(sent).hasSize(1);
    }

    @Test
    void aConditionThatFailsBecauseOfAnEarlierAttemptIsNoConflict() throws IOException {
        assertThat(write("first", LOST, 412, 200, 204)).isEmpty();
        assertThat(sent.get(3).path("text").asText()).isEqualTo("second");

        sent.clear();
        assertThat(write("first", LOST, 412, 504, 200, 204)).isEmpty();
        assertThat(sent).extracting(operation -> operation.path("op").asText()).endsWith("get", "get", "put");
        sent.clear();
        assertThat(write("another", LOST, 412, 200, 204)).containsExactly("b/k");
    }

    @ParameterizedTest
    @CsvSource({
        "400, invalid-patch, true",
        "409, document-too-large, true",
        "409, too-late, false",
        "409, conflict, false"
    })
    void onlyADocumentThatAMergeBucketCannotHoldBecomesAPlainValue(int status, String type, boolean becomesPlain)
            throws IOException {
        operationsOfKey = "[{'op':'put','bucket':'b','key':'k','value':1,'document':true,'ifNoneMatch':'*'}]";
        problem = type;

        assertThat(write("", LOST, status, 204).isEmpty()).isEqualTo(becomesPlain);
        assertThat(sent.stream().anyMatch(put -> !put.has("document"))).isEqualTo(becomesPlain);
    }

    @ParameterizedTest
    @CsvSource({"503, overloaded", "408, attempt-expired", "504, quorum-timeout"})
    void outlastsALongOverloadOrRepeatedPauses(int status, String type) throws IOException {
        problem = type;
        int[] statuses =
                IntStream.rangeClosed(0, 20).map(i -> i < 20 ? status : 204).toArray();

        assertThat(write("", statuses)).isEmpty();
        assertThat(sent).hasSize(22);
    }

    @Test
    void writesKeysAloneIfAProxyRefusesTheirBatch() throws IOException {
        List<Integer> sizes = new ArrayList<>();
        RestoreWriter.Sender proxy = (turn, operations) -> {
            sizes.add(operations.size());
            return BatchNodes.Response.of(new CliResponse(
                    URI.create("http://127.0.0.1"),
                    operations.size() > 3 ? 413 : 200,
                    Map.of(),
                    json("{'results':[" + String.join(",", Collections.nCopies(operations.size(), "{'status':204}"))
                            + "]}")));
        };

        assertThat(write(proxy, "[{'op':'put','bucket':'b','key':'k','text':'a'}]", 5))
                .isEmpty();
        assertThat(sizes).containsExactly(5, 1, 4, 1, 3);
    }

    @Test
    void keepsWritingBatchesWhileEachOfThemMakesProgress() throws IOException {
        List<Integer> sizes = new ArrayList<>();
        RestoreWriter.Sender node = (turn, operations) -> {
            sizes.add(operations.size());
            List<String> results = new ArrayList<>(Collections.nCopies(operations.size(), "{'status':204}"));
            results.set(0, operations.size() > 1 ? "{'status':503}" : "{'status':204}");
            return BatchNodes.Response.of(new CliResponse(
                    URI.create("http://127.0.0.1"), 200, Map.of(), json("{'results':" + results + "}")));
        };
        String sixSiblings = Collections.nCopies(6, "{'op':'put','bucket':'b','key':'k','text':'a'}")
                .toString();

        assertThat(write(node, sixSiblings, 100)).isEmpty();

        assertThat(sizes).filteredOn(size -> size > 1).containsExactly(100, 99, 98, 97, 96, 95);
    }

    @Test
    void writesKeysAloneIfMostOfEachBatchIsRefused() throws IOException {
        List<Integer> sizes = new ArrayList<>();
        RestoreWriter.Sender node = (turn, operations) -> {
            sizes.add(operations.size());
            List<String> results = new ArrayList<>(Collections.nCopies(operations.size(), "{'status':503}"));
            results.set(0, "{'status':204}");
            return BatchNodes.Response.of(new CliResponse(
                    URI.create("http://127.0.0.1"), 200, Map.of(), json("{'results':" + results + "}")));
        };

        assertThat(write(node, "[{'op':'put','bucket':'b','key':'k','text':'a'}]", 20))
                .isEmpty();

        assertThat(sizes).filteredOn(size -> size > 1).containsExactly(20, 18, 16, 14);
    }

    @Test
    void stopsWithoutPermission() {
        assertThatThrownBy(() -> write("", 403)).hasMessageContaining("the restore is incomplete: b/k");
    }
}
