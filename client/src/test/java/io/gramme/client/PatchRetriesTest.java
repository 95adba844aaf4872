package io.gramme.client;

import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.StrongResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules for senders, on which it depends that a retried patch counts once. */
class PatchRetriesTest {
    private static final Fate COUNTED = ok("1");

    private ScriptedCluster cluster = new ScriptedCluster();

    private static Fate failed(int status, String type, String outcome) {
        return Fate.response(1, status, Map.of(), problem(type, outcome));
    }

    private CompletableFuture<Long> start(Fate... script) {
        cluster.responses.addAll(List.of(script));
        return cluster.client.counters("hits").async().add("home", 1);
    }

    private CompletableFuture<Long> add(Fate... script) {
        return cluster.wire.run(start(script));
    }

    /** Returns the sequence of each attempt, with the senders numbered from 1. */
    private List<String> sequences() {
        return cluster.wire.data().stream()
                .map(sent -> sent.request().headers().get("Gramme-Sequence").replaceAll(".*_", ""))
                .toList();
    }

    @Test
    void successivePatchesShareASenderAndConcurrentOnesDoNot() {
        add(COUNTED);
        cluster.wire.run(CompletableFuture.allOf(start(COUNTED), start(COUNTED)));
        add(COUNTED);
        assertThat(sequences()).containsExactly("1:1", "1:2", "2:1", "2:2");
    }

    @Test
    void aSenderIsRetiredAfterAnOpenOutcomeEvenIfTheRepeatSucceeds() {
        for (Fate open : List.of(
                Fate.reset(1),
                Fate.silence(),
                failed(504, "timeout", "unknown"),
                failed(503, "quorum-failed", "partial"))) {
            cluster = new ScriptedCluster();
            assertThat(add(open, COUNTED)).isCompletedWithValue(1L);
            add(COUNTED);
            assertThat(sequences()).as("%s", open).containsExactly("1:1", "1:1", "2:1");
        }
    }

    @Test
    void aSenderIsRetiredIfASlowAttemptWinsWhileItsRepeatIsInFlight() {
        assertThat(add(Fate.response(1_500, 200, Map.of(), "1"), Fate.silence()))
                .isCompletedWithValue(1L);
        add(COUNTED);
        assertThat(sequences()).containsExactly("1:1", "1:1", "2:1");
    }

    @Test
    void aSenderIsRetiredIfThePatchFailsWithAnOpenOutcome() {
        cluster = new ScriptedCluster(builder -> builder.maxAttempts(2));
        assertThat(add(Fate.reset(1), Fate.refused())).isCompletedExceptionally();
        assertThat(add(Fate.reset(1), failed(409, "wrong-type", "none"))).isCompletedExceptionally();
        assertThat(add(failed(500, "internal", "unknown"))).isCompletedExceptionally();
        add(COUNTED);
        assertThat(sequences()).containsExactly("1:1", "1:1", "2:1", "2:1", "3:1", "4:1");
    }

    @Test
    void aSenderIsKeptAfterAttemptsWithoutEffect() {
        cluster = new ScriptedCluster(builder -> builder.maxAttempts(2));
        add(Fate.refused(), COUNTED);
        add(failed(409, "wrong-type", "none"));
        add(failed(503, "overloaded", "none"), failed(503, "overloaded", "none"));
        add(COUNTED);
        assertThat(sequences()).containsExactly("1:1", "1:1", "1:2", "1:3", "1:3", "1:4");
    }

    @Test
    void queuedPatchesOccupyNoSender() {
        cluster = new ScriptedCluster(builder -> builder.maxInFlightPerNode(1));
        cluster.wire.run(CompletableFuture.allOf(
                IntStream.range(0, 100).mapToObj(i -> start(COUNTED)).toArray(CompletableFuture<?>[]::new)));
        assertThat(sequences()).hasSize(100).doesNotHaveDuplicates().allMatch(one -> one.matches("[1-4]:\\d+"));
    }

    @Test
    void retriesEndAfterFiftySecondsWhateverTheTimeout() {
        cluster = new ScriptedCluster(
                builder -> builder.requestTimeout(Duration.ofMinutes(10)).attemptTimeout(Duration.ofSeconds(20)));
        CompletableFuture<Long> count =
                add(Collections.nCopies(8, Fate.silence()).toArray(Fate[]::new));

        assertThat(((GrammeException) StrongResponses.failure(cluster, count)).outcome())
                .isEqualTo(Outcome.UNKNOWN);
        long first = cluster.wire.data().get(0).atMillis();
        assertThat(cluster.wire.data())
                .hasSize(3)
                .allMatch(sent -> sent.atMillis() + sent.timeout().toMillis() == first + 50_000);
    }

    @Test
    void aRequestIdReplacesTheSender() {
        cluster.responses.addAll(List.of(Fate.reset(1), COUNTED));
        cluster.wire.run(cluster.client
                .counters("hits")
                .async()
                .add("home", 1, WriteOptions.defaults().withRequestId("mine")));
        assertThat(cluster.wire.data())
                .hasSize(2)
                .allSatisfy(sent -> assertThat(sent.request().headers())
                        .containsEntry("Idempotency-Key", "mine")
                        .doesNotContainKey("Gramme-Sequence"));
    }

    @Test
    void patchesGoToTheFirstLiveOwner() {
        // The first request makes the client fetch the ring.
        add(Fate.response(5, 200, Map.of("gramme-ring-epoch", "1"), "1"));
        cluster.wire.sent.clear();
        cluster.wire.run(CompletableFuture.allOf(
                IntStream.range(0, 20).mapToObj(i -> start(COUNTED)).toArray(CompletableFuture<?>[]::new)));
        assertThat(cluster.wire.data()).hasSize(20).allMatch(sent -> sent.node().getPort() == 7072);

        cluster.wire.sent.clear();
        add(Fate.refused(), COUNTED);
        assertThat(cluster.wire.data())
                .extracting(sent -> sent.node().getPort())
                .containsExactly(7072, 7073);
    }

    @Test
    void anOwnerThatMissesItsQuorumGetsOnlyOccasionalPatchesUntilOneSucceeds() {
        add(Fate.response(5, 200, Map.of("gramme-ring-epoch", "1"), "1"));
        cluster.wire.sent.clear();

        add(failed(503, "quorum-failed", "partial"), COUNTED);
        add(COUNTED);
        CompletableFuture<Void> pause = new CompletableFuture<>();
        cluster.wire.after(Duration.ofSeconds(6), () -> pause.complete(null));
        cluster.wire.run(pause);
        cluster.wire.run(CompletableFuture.allOf(start(COUNTED), start(COUNTED)));
        add(COUNTED);

        assertThat(cluster.wire.data())
                .extracting(sent -> sent.node().getPort())
                .containsExactly(7072, 7073, 7073, 7072, 7073, 7072);
    }

    @Test
    void aStripeKeepsABoundedNumberOfSendersWithValidNames() {
        Senders senders = new Senders(() -> new UUID(-1, -1).toString());
        Key key = Key.of(new byte[] {'b'}, new byte[] {'k'});
        Supplier<List<Senders.Sender>> burst = () -> IntStream.rangeClosed(0, Senders.MAX_IDLE)
                .mapToObj(i -> senders.take(key))
                .toList();
        burst.get().forEach(sender -> sender.release(Outcome.NONE));

        List<String> again = burst.get().stream().map(Senders.Sender::sequence).toList();
        assertThat(again).doesNotHaveDuplicates().allMatch(one -> one.matches("[A-Za-z0-9_-]{1,64}:[12]"));
        assertThat(again).filteredOn(one -> one.endsWith(":1")).hasSize(1);
    }

    @Test
    void sendersOfDifferentStripesHaveDifferentNames() {
        Senders senders = new Senders(cluster.wire::newId);
        assertThat(IntStream.range(0, 256)
                        .mapToObj(i -> senders.take(Key.of(new byte[] {'b'}, new byte[] {(byte) i}))
                                .sequence()))
                .doesNotHaveDuplicates();
    }
}
