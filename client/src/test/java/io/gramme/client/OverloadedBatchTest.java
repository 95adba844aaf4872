package io.gramme.client;

import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node whose memory is full refuses single operations of a batch. */
class OverloadedBatchTest {
    private static final String REFUSED = "{\"status\":503,\"problem\":" + problem("overloaded", "none") + "}";
    private static final String WRITTEN = "{\"status\":204}";
    private static final String FOUND = "{\"status\":200,\"siblings\":[]}";

    private final ScriptedCluster cluster =
            new ScriptedCluster(builder -> builder.requestTimeout(Duration.ofSeconds(1)));
    private final Batch batch = cluster.client.batch();

    private static ScriptedResult results(long millis, String... results) {
        return ScriptedResult.response(millis, 200, Map.of(), "{\"results\":[" + String.join(",", results) + "]}");
    }

    private void send(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
        assertThat(cluster.wire.run(batch.send())).isCompleted();
    }

    @Test
    void sendsOnlyTheRefusedOperationsAgain() throws IOException {
        List<CompletableFuture<Siblings<String>>> gets =
                List.of(batch.get(cluster.bucket, "a"), batch.get(cluster.bucket, "b"), batch.get(cluster.bucket, "c"));
        CompletableFuture<WriteResult> put = batch.put(cluster.bucket, "d", "v", Context.none());

        send(results(1, FOUND, REFUSED, REFUSED, REFUSED), results(1, FOUND, REFUSED, WRITTEN), results(1, FOUND));

        assertThat(gets).allSatisfy(get -> assertThat(get).isCompleted());
        assertThat(put).isCompleted();
        assertThat(Json.of(cluster.request(2).body()).at("operations").items())
                .extracting(operation -> operation.at("keyBase64").text(""))
                .containsExactly("Yw==");
    }

    @Test
    void aGetThatLackedItsQuorumIsSentAgain() {
        CompletableFuture<Siblings<String>> get = batch.get(cluster.bucket, "a");
        String failed = "{\"status\":503,\"problem\":" + problem("not-enough-replicas", "none") + "}";

        send(results(1, failed), results(1, FOUND));

        assertThat(get).isCompleted();
    }

    @Test
    void aGetIsNotRepeatedAfterALaterWriteOfItsKey() {
        CompletableFuture<Siblings<String>> get = batch.get(cluster.bucket, "a");
        batch.put(cluster.bucket, "a", "v", Context.none());

        send(results(1, REFUSED, WRITTEN), results(1, FOUND));

        assertThat(failure(cluster, get)).isInstanceOf(OverloadedException.class);
    }

    @Test
    void aRefusedChangeKeepsTheUnknownOutcomeOfAnEarlierAttempt() {
        CompletableFuture<WriteResult> put = batch.put(cluster.bucket, "a", "v", Context.none());

        send(StrongResponses.failed(504, "quorum-timeout", "unknown"), results(1, REFUSED), results(1, REFUSED));

        assertThat(((GrammeException) failure(cluster, put)).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void startsNoRetryAfterTheRequestTimeout() {
        CompletableFuture<Siblings<String>> get = batch.get(cluster.bucket, "a");

        send(results(400, REFUSED), results(400, REFUSED), results(400, REFUSED), results(1, FOUND));

        assertThat(failure(cluster, get)).isInstanceOf(OverloadedException.class);
        assertThat(cluster.responses).hasSize(1);
    }
}
