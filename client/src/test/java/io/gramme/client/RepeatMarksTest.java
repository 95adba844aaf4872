package io.gramme.client;

import static io.gramme.client.StrongResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Every attempt of a write that may follow an applied one carries {@code Gramme-Repeat}. */
class RepeatMarksTest {
    private static final ScriptedResult WRITTEN = ScriptedResult.response(1, 204, Map.of(), "");
    private static final ScriptedResult ONE_RESULT =
            ScriptedResult.response(1, 200, Map.of(), "{\"results\":[{\"status\":204}]}");
    private static final Patch PATCH = Patch.merge("{\"a\":1}");
    private static final WriteOptions WITH_REQUEST_ID = WriteOptions.defaults().withRequestId("mine");

    private final ScriptedCluster cluster = new ScriptedCluster();

    private void patch(WriteOptions options, ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
        cluster.wire.run(cluster.client.documents("b").async().patch("k", PATCH, options));
    }

    private List<String> repeatHeaders() {
        return cluster.wire.dataRequests().stream()
                .map(sent -> sent.request().headers().getOrDefault("Gramme-Repeat", "-"))
                .toList();
    }

    @Test
    void marksTheAttemptsAfterAnUnknownOutcome() {
        patch(WriteOptions.defaults(), ScriptedResult.refused(), ScriptedResult.reset(1), WRITTEN);
        cluster.responses.addAll(List.of(ScriptedResult.reset(1), WRITTEN));
        cluster.wire.run(cluster.client.documents("b").async().delete("k"));

        assertThat(repeatHeaders()).containsExactly("-", "-", "true", "-", "true");
    }

    @Test
    void marksTheCallsThatFollowOneWithTheSameIdAndAPossibleEffect() {
        patch(WITH_REQUEST_ID, ScriptedResult.response(1, 409, Map.of(), problem("wrong-type", "none")));
        patch(WITH_REQUEST_ID, WRITTEN);
        patch(WITH_REQUEST_ID, WRITTEN);
        CompletableFuture<Boolean> windowElapsed = new CompletableFuture<>();
        cluster.wire.after(SenderPool.RETRY_WINDOW, () -> windowElapsed.complete(true));
        cluster.wire.run(windowElapsed);
        patch(WITH_REQUEST_ID, WRITTEN);

        assertThat(repeatHeaders()).containsExactly("-", "-", "true", "late");
    }

    @Test
    void declaresOnlyTheRequestIdsThatTheApplicationChose() {
        AsyncBucket<String, String> bucket =
                cluster.client.bucket("b", Codec.utf8(), Codec.utf8()).async();
        cluster.responses.addAll(List.of(WRITTEN, WRITTEN, ONE_RESULT));
        cluster.wire.run(bucket.delete("k"));
        cluster.wire.run(bucket.put("k", "v", Context.none(), WITH_REQUEST_ID));
        Batch batch = cluster.client.batch();
        batch.patch(cluster.client.documents("b"), "k", PATCH, WITH_REQUEST_ID);
        cluster.wire.run(batch.send());

        assertThat(cluster.wire.dataRequests())
                .extracting(sent -> sent.request().headers().getOrDefault("Gramme-Shared-Id", "-"))
                .containsExactly("-", "true", "true");
    }

    @Test
    void aDeleteWithoutAContextIsForced() {
        cluster.responses.add(WRITTEN);

        cluster.wire.run(
                cluster.client.bucket("b", Codec.utf8(), Codec.utf8()).async().delete("k"));

        assertThat(cluster.wire.dataRequests()).singleElement().asString().contains("DELETE", "force=true");
    }

    @Test
    void sendsARepeatedPatchOfABatchSeparatelyFromNewOnes() {
        patch(WITH_REQUEST_ID, WRITTEN);
        Batch batch = cluster.client.batch();
        batch.patch(cluster.client.documents("b"), "k", PATCH, WITH_REQUEST_ID);
        batch.patch(cluster.client.documents("b"), "other", PATCH, WITH_REQUEST_ID);
        cluster.responses.addAll(List.of(ONE_RESULT, ScriptedResult.reset(1), ONE_RESULT));

        assertThat(cluster.wire.run(batch.send())).isCompleted();
        assertThat(repeatHeaders()).containsExactly("-", "true", "-", "true");
    }

    @Test
    void forgetsTheOldestPatchBeyondTheBound() {
        SentPatches sentPatches = new SentPatches();
        Key key = Key.of("b", "k");
        for (int i = 0; i <= SentPatches.MAX_ENTRIES; i++) {
            sentPatches.begin(new SentPatches.Id(key, "id", i), i);
        }

        assertThat(sentPatches.firstCallNanos(new SentPatches.Id(key, "id", 0))).isNull();
        assertThat(sentPatches.firstCallNanos(new SentPatches.Id(key, "id", 1))).isEqualTo(1);
    }
}
