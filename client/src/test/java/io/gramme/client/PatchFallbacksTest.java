package io.gramme.client;

import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs that set and unset fields keep working with a cluster below feature level 5. */
class PatchFallbacksTest {
    private static final ScriptedResult WRITTEN = ScriptedResult.response(1, 204, Map.of(), "");
    private static final ScriptedResult LOST = ScriptedResult.response(1, 504, Map.of(), "");
    private static final Patch PATCH = Patch.set("/a", 1).inc("/n", 1);
    private static final String BY_PATH = "{'set':{'/a':1},'inc':{'/n':1}}";
    private static final String BY_MERGE = "{'merge':{'a':1},'inc':{'/n':1}}";

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replace('"', '\'');
    }

    private static List<String> bodies(ScriptedCluster cluster) {
        List<String> bodies = new ArrayList<>();
        for (int i = 0; i < cluster.requests().size(); i++) {
            bodies.add(text(cluster.request(i).body()));
        }
        return bodies;
    }

    @ParameterizedTest
    @CsvSource({"400, invalid-patch", "409, older-members"})
    void sendsAMergePatchAfterARejectionAndRemembersIt(int status, String type) {
        ScriptedCluster cluster = ScriptedCluster.blocking(problem(status, type), WRITTEN, WRITTEN);

        cluster.client.documents("b").patch("k", PATCH);
        cluster.client.documents("b").patchAndGet("k", PATCH);

        assertThat(bodies(cluster)).containsExactly(BY_PATH, BY_MERGE, BY_MERGE);
    }

    @Test
    void neverFallsBackOnceTheClusterHasAppliedAPathOperation() {
        ScriptedCluster cluster = ScriptedCluster.blocking(WRITTEN, problem(400, "invalid-patch"));
        Documents<String, JsonNode> documents = cluster.client.documents("b");

        documents.patch("k", PATCH);

        assertThatThrownBy(() -> documents.patch("k", PATCH)).isInstanceOf(InvalidRequestException.class);
        assertThat(bodies(cluster)).containsExactly(BY_PATH, BY_PATH);
    }

    @Test
    void aPatchThatMayHaveBeenAppliedKeepsItsForm() {
        ScriptedCluster cluster = new ScriptedCluster(LOST, problem(409, "older-members"));

        assertThat(cluster.wire.run(cluster.client.documents("b").async().patch("k", PATCH)))
                .isCompletedExceptionally();

        assertThat(bodies(cluster)).containsExactly(BY_PATH, BY_PATH);
    }

    /** Another process may have sent the same id before the level rose. */
    @Test
    void aPatchWithARequestIdHasTheSameBodyAtEveryLevel() throws IOException {
        ScriptedCluster cluster = new ScriptedCluster(WRITTEN, WRITTEN, WRITTEN, results("{\"status\":204}"));
        Documents<String, JsonNode> documents = cluster.client.documents("b");
        WriteOptions once = WriteOptions.defaults().withRequestId("once");

        cluster.wire.run(documents.async().patch("k", PATCH, once));
        cluster.wire.run(documents.async().patch("k", PATCH));
        cluster.wire.run(documents.async().patchAndGet("other", PATCH, once));
        Batch batch = cluster.client.batch();
        batch.patch(documents, "third", PATCH, once);
        cluster.wire.run(batch.send());

        assertThat(bodies(cluster)).startsWith(BY_MERGE, BY_PATH, BY_MERGE);
        assertThat(patches(cluster, 3)).containsExactly(BY_MERGE);
    }

    @Test
    void triesPathOperationsAgainAfterAnInterval() {
        EncodedPatch patch = new EncodedPatch("path", false, "merge");
        PatchFallbacks fallbacks = new PatchFallbacks();
        fallbacks.onFallbackApplied(0);
        long laterNanos = PatchFallbacks.RECHECK_INTERVAL.toNanos();

        assertThat(fallbacks.choose(patch, laterNanos - 1)).isEqualTo(patch.fallback());
        assertThat(fallbacks.choose(patch, laterNanos)).isEqualTo(patch);
    }

    @Test
    void aBatchKeepsTheOrderOfAKeyWhenItFallsBack() throws IOException {
        String written = "{\"status\":204}";
        String rejected = "{\"status\":400,\"problem\":{\"type\":\"x/invalid-patch\",\"outcome\":\"none\"}}";
        ScriptedCluster cluster = new ScriptedCluster(results(rejected, written), results(written, written));
        Documents<String, JsonNode> documents = cluster.client.documents("b");
        Batch batch = cluster.client.batch();
        CompletableFuture<WriteResult> first = batch.patch(documents, "k", PATCH);
        batch.patch(documents, "k", Patch.inc("/a", 1));
        batch.patch(documents, "other", Patch.inc("/b", 1));

        assertThat(cluster.wire.run(batch.send())).isCompleted();

        assertThat(first).isCompleted();
        assertThat(patches(cluster, 0)).containsExactly(BY_PATH, "{'inc':{'/b':1}}");
        assertThat(patches(cluster, 1)).containsExactly(BY_MERGE, "{'inc':{'/a':1}}");
    }

    private static ScriptedResult results(String... results) {
        return ScriptedResult.response(1, 200, Map.of(), "{\"results\":[" + String.join(",", results) + "]}");
    }

    private static List<String> patches(ScriptedCluster cluster, int requestIndex) throws IOException {
        return Json.of(cluster.request(requestIndex).body()).at("operations").items().stream()
                .map(operation -> text(operation.at("patch").raw()))
                .toList();
    }
}
