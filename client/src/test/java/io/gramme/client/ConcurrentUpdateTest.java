package io.gramme.client;

import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static io.gramme.client.StrongResponses.advance;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The update of a plain key that competes with other writers, on virtual time. */
class ConcurrentUpdateTest {
    private static final ScriptedResult WRITTEN = ScriptedResult.response(1, 204, Map.of(), "");
    private static final ScriptedResult REFUSED = failed(412, "precondition-failed", "none");
    private static final ScriptedResult MAYBE_REFUSED = failed(412, "precondition-failed", "unknown");
    private static final ScriptedResult KEEP = ok("{\"siblings\":null}");

    private final ScriptedCluster cluster = new ScriptedCluster(builder -> builder.maxAttempts(2));

    private static ScriptedResult stored(String value) {
        return ScriptedResult.response(1, 200, Map.of("etag", "e" + value, "gramme-context", "c" + value), value);
    }

    private CompletableFuture<String> update(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
        return cluster.bucket.async().update("k", () -> "", old -> old + "!");
    }

    private void loseEveryTry() {
        for (int i = 0; i < UpdateLoop.MAX_TRIES; i++) {
            cluster.responses.addAll(List.of(stored("a"), MAYBE_REFUSED));
        }
    }

    @Test
    void startsAgainWithANewReadAndIdEvenIfTheNodeAllowsForCopies() {
        ScriptedResult absent = ScriptedResult.response(1, 404, Map.of("gramme-context", "c0"), "");
        assertThat(result(cluster, update(absent, REFUSED, stored("a"), MAYBE_REFUSED, stored("b"), WRITTEN)))
                .isEqualTo("b!");
        assertThat(cluster.request(1).headers())
                .containsEntry("If-None-Match", "*")
                .containsEntry("Gramme-Context", "c0");
        assertThat(cluster.request(5).headers())
                .containsEntry("If-Match", "eb")
                .containsEntry("Gramme-Context", "cb")
                .doesNotContainValue(cluster.request(3).headers().get("Idempotency-Key"));
    }

    @Test
    void failsWithoutASiblingAfterItsLastTry() {
        loseEveryTry();
        assertThat(failure(cluster, update(KEEP, WRITTEN)))
                .isInstanceOf(PreconditionFailedException.class)
                .hasMessageContaining("outcome NONE");
        assertThat(cluster.requests()).hasSize(2 * UpdateLoop.MAX_TRIES);
    }

    @Test
    void failsWithoutASiblingAtItsDeadline() {
        for (int i = 0; i < UpdateLoop.MAX_TRIES; i++) {
            cluster.responses.addAll(List.of(ScriptedResult.response(900, 200, Map.of("etag", "e"), "a"), REFUSED));
        }
        assertThat(failure(cluster, update())).hasMessageContaining("outcome NONE");
        assertThat(cluster.requests()).hasSizeBetween(50, 68);
    }

    @Test
    void updatesOfOneKeyTakeTurnsAlsoAfterOneIsCancelled() {
        CompletableFuture<String> first = update(stored("a"), WRITTEN);
        update().cancel(false);
        assertThat(result(cluster, update(stored("a!"), WRITTEN))).isEqualTo("a!!");
        assertThat(first).isCompletedWithValue("a!");
        assertThat(cluster.requests())
                .map(request -> request.substring(0, 3))
                .containsExactly("GET", "PUT", "GET", "PUT");
    }

    @Test
    void doesNotWaitForAnUpdateThatMakesNoProgress() {
        ScriptedResult slow = ScriptedResult.response(900, 200, Map.of("etag", "e"), "a");
        for (int i = 0; i < 20; i++) {
            cluster.responses.addAll(List.of(slow, REFUSED));
        }
        CompletableFuture<String> first = update();
        CompletableFuture<String> second = update();
        advance(cluster, 2500);
        // Its read has received the next response of the script, which is a refusal.
        assertThat(second).isCompletedExceptionally();
        assertThat(first).isNotDone();
    }

    @Test
    void onlyOneUpdateGoesAheadOfASlowOne() {
        ScriptedResult slow = ScriptedResult.response(900, 200, Map.of("etag", "e"), "a");
        cluster.responses.addAll(List.of(slow, REFUSED, slow, REFUSED));
        cluster.responses.addAll(Collections.nCopies(20, slow));
        for (int i = 0; i < 10; i++) {
            update();
        }
        advance(cluster, 2300);
        assertThat(cluster.requests())
                .as("three tries of the first, and one of the second")
                .hasSize(6);
    }

    @Test
    void closingEndsALongQueueWithoutRecursion() {
        cluster.responses.add(ScriptedResult.response(900, 200, Map.of("etag", "e"), "a"));
        List<CompletableFuture<String>> updates =
                Stream.generate(this::update).limit(4000).toList();
        cluster.client.close();
        advance(cluster, 1000);
        assertThat(updates)
                .allSatisfy(update -> assertThat(failure(cluster, update)).hasMessageContaining("closed"));
    }

    @Test
    void aRefusalByAnotherClusterLeavesNoSibling() {
        ScriptedResult stranger = failed(421, "wrong-cluster", "unknown");
        assertThat(result(cluster, update(stored("a"), stranger, MAYBE_REFUSED, stored("b"), WRITTEN)))
                .isEqualTo("b!");
    }

    @Test
    void reportsTheRefusalIfTheBucketsSettingsCannotBeRead() {
        assertThat(failure(
                        cluster,
                        update(stored("a"), ScriptedResult.reset(1), MAYBE_REFUSED, problem(403, "forbidden"))))
                .isInstanceOf(PreconditionFailedException.class)
                .hasMessageContaining("outcome UNKNOWN");
    }

    @Test
    void keepsAnUnknownOutcomeIfTheSiblingIsNeverSent() {
        ScriptedResult unsent = ScriptedResult.refused();
        assertThat(failure(cluster, update(stored("a"), ScriptedResult.reset(1), MAYBE_REFUSED, KEEP, unsent, unsent)))
                .isInstanceOf(TransportException.class)
                .hasMessageContaining("outcome UNKNOWN");
        assertThat(cluster.request(4).headers())
                .containsEntry("Gramme-Repeat", "true")
                .containsEntry("Idempotency-Key", cluster.request(1).headers().get("Idempotency-Key"));
    }

    @Test
    void startsNoFurtherTryAfterACancellation() {
        update(stored("a"), REFUSED, stored("b"), WRITTEN).cancel(false);
        advance(cluster, 1000);
        assertThat(cluster.requests()).hasSize(2);
    }

    @Test
    void theErrorForSiblingsNamesTheRemedies() {
        String siblings = "{\"siblings\":[{\"text\":\"a\"},{\"text\":\"b\"}]}";
        assertThat(failure(cluster, update(ScriptedResult.response(1, 300, Map.of(), siblings))))
                .hasMessageContainingAll("withResolver", "update", "siblings=lww");
    }
}
