package io.gramme.client;

import static io.gramme.client.StrongResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Every attempt of a write that may follow an applied one carries {@code Gramme-Repeat}. */
class RepeatMarksTest {
    private static final Fate WRITTEN = Fate.response(1, 204, Map.of(), "");
    private static final Fate ONE_RESULT = Fate.response(1, 200, Map.of(), "{\"results\":[{\"status\":204}]}");
    private static final Patch PATCH = Patch.merge("{\"a\":1}");
    private static final WriteOptions NAMED = WriteOptions.defaults().withRequestId("mine");

    private final ScriptedCluster cluster = new ScriptedCluster();

    private void patch(WriteOptions options, Fate... script) {
        cluster.responses.addAll(List.of(script));
        cluster.wire.run(cluster.client.documents("b").async().patch("k", PATCH, options));
    }

    private List<String> marks() {
        return cluster.wire.data().stream()
                .map(sent -> sent.request().headers().getOrDefault("Gramme-Repeat", "-"))
                .toList();
    }

    @Test
    void marksTheAttemptsAfterAnUnknownOutcome() {
        patch(WriteOptions.defaults(), Fate.refused(), Fate.reset(1), WRITTEN);
        cluster.responses.addAll(List.of(Fate.reset(1), WRITTEN));
        cluster.wire.run(cluster.client.documents("b").async().delete("k"));

        assertThat(marks()).containsExactly("-", "-", "true", "-", "true");
    }

    @Test
    void marksTheCallsThatFollowOneWithTheSameIdAndAPossibleEffect() {
        patch(NAMED, Fate.response(1, 409, Map.of(), problem("wrong-type", "none")));
        patch(NAMED, WRITTEN);
        patch(NAMED, WRITTEN);
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        cluster.wire.after(Senders.RETRY_WINDOW, () -> later.complete(true));
        cluster.wire.run(later);
        patch(NAMED, WRITTEN);

        assertThat(marks()).containsExactly("-", "-", "true", "late");
    }

    @Test
    void sendsARepeatedPatchOfABatchApartFromNewOnes() {
        patch(NAMED, WRITTEN);
        Batch batch = cluster.client.batch();
        batch.patch(cluster.client.documents("b"), "k", PATCH, NAMED);
        batch.patch(cluster.client.documents("b"), "other", PATCH, NAMED);
        cluster.responses.addAll(List.of(ONE_RESULT, Fate.reset(1), ONE_RESULT));

        assertThat(cluster.wire.run(batch.send())).isCompleted();
        assertThat(marks()).containsExactly("-", "true", "-", "true");
    }

    @Test
    void forgetsTheOldestPatchBeyondTheBound() {
        SentPatches sent = new SentPatches();
        Key key = Key.of("b", "k");
        for (int i = 0; i <= SentPatches.REMEMBERED; i++) {
            sent.begin(new SentPatches.Id(key, "id", i), i);
        }

        assertThat(sent.firstNanos(new SentPatches.Id(key, "id", 0))).isNull();
        assertThat(sent.firstNanos(new SentPatches.Id(key, "id", 1))).isEqualTo(1);
    }
}
