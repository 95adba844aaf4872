package io.gramme.client;

import static io.gramme.client.StrongResponses.delayed;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.problem;
import static io.gramme.client.StrongResponses.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Strong operations in a batch follow the retry rules of single requests, and keep their order. */
class StrongBatchTest {
    private static final StrongOptions DEFAULTS = StrongOptions.defaults();
    private static final String WRITTEN = "{\"status\":204,\"version\":\"50\",\"etag\":\"e\"}";
    private static final String REFUSED = "{\"status\":412,\"problem\":" + problem("precondition-failed", "none") + "}";
    private static final String TOO_LATE =
            "{\"status\":409,\"version\":\"40\",\"problem\":" + problem("too-late", "none") + "}";

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final StrongBucket<String, String> bucket = cluster.client.strongBucket("b", Codec.utf8(), Codec.utf8());
    private final Batch batch = cluster.client.batch();

    private static ScriptedResult results(String... results) {
        return ScriptedCluster.ok("{\"results\":[" + String.join(",", results) + "]}");
    }

    private void respond(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
    }

    /** Returns the operations of a request, each with its request id, {@code since} and repeat mark. */
    private List<String> operations(int requestIndex) throws IOException {
        return Json.of(cluster.request(requestIndex).body()).at("operations").items().stream()
                .map(op -> (op.at("op").text("") + " " + op.at("idempotencyKey").text("") + " "
                                + op.at("since").text("") + (op.at("repeat").truth(false) ? " repeat" : ""))
                        .strip())
                .toList();
    }

    @Test
    void aRestartedChangeStaysAheadOfLaterOperationsOnItsKey() throws IOException {
        respond(
                results(TOO_LATE, WRITTEN),
                results(WRITTEN),
                results("{\"status\":404,\"problem\":" + problem("key-not-found", "none") + "}"));
        CompletableFuture<Void> deleted = batch.delete(bucket, "k", DEFAULTS);
        CompletableFuture<Optional<StrongValue<String>>> read = batch.get(bucket, "k");
        CompletableFuture<StrongValue<String>> other = batch.put(bucket, "other", "v", DEFAULTS);
        result(cluster, batch.send());

        assertThat(operations(0)).containsExactly("delete id-1 1", "put id-2 1");
        assertThat(operations(1)).containsExactly("delete id-1 40");
        assertThat(operations(2)).containsExactly("get");
        assertThat(deleted).isCompleted();
        assertThat(read).isCompletedWithValue(Optional.empty());
        assertThat(other).isCompletedWithValue(new StrongValue<>("v", 50, "\"e\""));
    }

    @Test
    void onlyARefusalIsFinalInARepeatedBatch() throws IOException {
        respond(
                ScriptedResult.reset(1),
                results(REFUSED, "{\"status\":503,\"problem\":" + problem("no-majority", "none") + "}", TOO_LATE));
        List<CompletableFuture<?>> changes = List.of(
                batch.create(bucket, "a", "v", DEFAULTS),
                batch.add(bucket, "b", 1, DEFAULTS),
                batch.add(bucket, "c", 1, DEFAULTS));
        result(cluster, batch.send());

        assertThat(operations(1)).containsExactly("put id-1 1 repeat", "add id-2 1 repeat", "add id-3 1 repeat");
        assertThat(changes)
                .extracting(change -> ((GrammeException) failure(cluster, change)).outcome())
                .containsExactly(Outcome.NONE, Outcome.UNKNOWN, Outcome.UNKNOWN);
    }

    @Test
    void aRefusalInAnOvertakenAttemptIsUnknownUntilItIsConfirmed() throws IOException {
        respond(delayed(1100, results(REFUSED)), ScriptedResult.silence(), failed(403, "forbidden", "none"));
        CompletableFuture<?> create = batch.create(bucket, "a", "v", DEFAULTS);
        assertThat(failure(cluster, batch.send())).isInstanceOf(AuthException.class);

        assertThat(operations(2)).containsExactly("put id-1 1 repeat");
        assertThat(((GrammeException) failure(cluster, create)).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void anOperationThatWasNeverSentHasNoEffect() {
        respond(failed(500, "internal", "unknown"));
        List<CompletableFuture<?>> changes =
                List.of(batch.add(bucket, "a", 1, DEFAULTS), batch.add(bucket, "a", 2, DEFAULTS));
        failure(cluster, batch.send());

        assertThat(changes)
                .extracting(change -> ((GrammeException) failure(cluster, change)).outcome())
                .containsExactly(Outcome.UNKNOWN, Outcome.NONE);
    }
}
