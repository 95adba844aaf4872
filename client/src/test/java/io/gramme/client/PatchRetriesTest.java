package io.gramme.client;

import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.StrongResponses.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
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

/** The rules for senders, which ensure that a retried patch is applied once. */
class PatchRetriesTest {
    private static final ScriptedResult COUNT_ONE = ok("1");

    private ScriptedCluster cluster = new ScriptedCluster();

    private static ScriptedResult failed(int status, String type, String outcome) {
        return ScriptedResult.response(1, status, Map.of(), problem(type, outcome));
    }

    private CompletableFuture<Long> startAdd(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
        return cluster.client.counters("hits").async().add("home", 1);
    }

    private CompletableFuture<Long> add(ScriptedResult... script) {
        return cluster.wire.run(startAdd(script));
    }

    /** Returns the sequence of each attempt, with the senders numbered from 1. */
    private List<String> sequences() {
        return cluster.wire.dataRequests().stream()
                .map(sent -> sent.request().headers().get("Gramme-Sequence").replaceAll(".*_", ""))
                .toList();
    }

    @Test
    void successivePatchesShareASenderAndConcurrentOnesDoNot() {
        add(COUNT_ONE);
        cluster.wire.run(CompletableFuture.allOf(startAdd(COUNT_ONE), startAdd(COUNT_ONE)));
        add(COUNT_ONE);
        assertThat(sequences()).containsExactly("1:1", "1:2", "2:1", "2:2");
    }

    @Test
    void aSenderIsRetiredAfterAnUnknownOutcomeEvenIfTheRepeatSucceeds() {
        for (ScriptedResult inconclusive : List.of(
                ScriptedResult.reset(1),
                ScriptedResult.silence(),
                failed(504, "timeout", "unknown"),
                failed(503, "quorum-failed", "partial"))) {
            cluster = new ScriptedCluster();
            assertThat(add(inconclusive, COUNT_ONE)).isCompletedWithValue(1L);
            add(COUNT_ONE);
            assertThat(sequences()).as("%s", inconclusive).containsExactly("1:1", "1:1", "2:1");
        }
    }

    @Test
    void aSenderIsRetiredIfASlowAttemptWinsWhileItsRepeatIsInFlight() {
        assertThat(add(ScriptedResult.response(1_500, 200, Map.of(), "1"), ScriptedResult.silence()))
                .isCompletedWithValue(1L);
        add(COUNT_ONE);
        assertThat(sequences()).containsExactly("1:1", "1:1", "2:1");
    }

    @Test
    void aSenderIsRetiredIfThePatchFailsWithAnUnknownOutcome() {
        cluster = new ScriptedCluster(builder -> builder.maxAttempts(2));
        assertThat(add(ScriptedResult.reset(1), ScriptedResult.refused())).isCompletedExceptionally();
        assertThat(add(ScriptedResult.reset(1), failed(409, "wrong-type", "none")))
                .isCompletedExceptionally();
        assertThat(add(failed(500, "internal", "unknown"))).isCompletedExceptionally();
        add(COUNT_ONE);
        assertThat(sequences()).containsExactly("1:1", "1:1", "2:1", "2:1", "3:1", "4:1");
    }

    @Test
    void aSenderIsKeptAfterAttemptsWithoutEffect() {
        cluster = new ScriptedCluster(builder -> builder.maxAttempts(2));
        add(ScriptedResult.refused(), COUNT_ONE);
        add(failed(409, "wrong-type", "none"));
        add(failed(503, "overloaded", "none"), failed(503, "overloaded", "none"));
        add(COUNT_ONE);
        assertThat(sequences()).containsExactly("1:1", "1:1", "1:2", "1:3", "1:3", "1:4");
    }

    @Test
    void queuedPatchesOccupyNoSender() {
        cluster = new ScriptedCluster(builder -> builder.maxInFlightPerNode(1));
        cluster.wire.run(CompletableFuture.allOf(
                IntStream.range(0, 100).mapToObj(i -> startAdd(COUNT_ONE)).toArray(CompletableFuture<?>[]::new)));
        assertThat(sequences())
                .hasSize(100)
                .doesNotHaveDuplicates()
                .allMatch(sequence -> sequence.matches("[1-4]:\\d+"));
    }

    @Test
    void retriesEndAfterFiftySecondsWhateverTheTimeout() {
        cluster = new ScriptedCluster(
                builder -> builder.requestTimeout(Duration.ofMinutes(10)).attemptTimeout(Duration.ofSeconds(20)));
        CompletableFuture<Long> count =
                add(Collections.nCopies(8, ScriptedResult.silence()).toArray(ScriptedResult[]::new));

        assertThat(((GrammeException) StrongResponses.failure(cluster, count)).outcome())
                .isEqualTo(Outcome.UNKNOWN);
        long firstMillis = cluster.wire.dataRequests().get(0).atMillis();
        assertThat(cluster.wire.dataRequests())
                .hasSize(3)
                .allMatch(sent -> sent.atMillis() + sent.timeout().toMillis() == firstMillis + 50_000);
    }

    @Test
    void aRequestIdReplacesTheSender() {
        cluster.responses.addAll(List.of(ScriptedResult.reset(1), COUNT_ONE));
        cluster.wire.run(cluster.client
                .counters("hits")
                .async()
                .add("home", 1, WriteOptions.defaults().withRequestId("mine")));
        assertThat(cluster.wire.dataRequests())
                .hasSize(2)
                .allSatisfy(sent -> assertThat(sent.request().headers())
                        .containsEntry("Idempotency-Key", "mine")
                        .doesNotContainKey("Gramme-Sequence"));
    }

    @Test
    void patchesGoToTheFirstLiveOwner() {
        // The first request makes the client fetch the ring.
        add(ScriptedResult.response(5, 200, Map.of("gramme-ring-epoch", "1"), "1"));
        cluster.wire.sent.clear();
        cluster.wire.run(CompletableFuture.allOf(
                IntStream.range(0, 20).mapToObj(i -> startAdd(COUNT_ONE)).toArray(CompletableFuture<?>[]::new)));
        assertThat(cluster.wire.dataRequests())
                .hasSize(20)
                .allMatch(sent -> sent.node().getPort() == 7072);

        cluster.wire.sent.clear();
        add(ScriptedResult.refused(), COUNT_ONE);
        assertThat(cluster.wire.dataRequests())
                .extracting(sent -> sent.node().getPort())
                .containsExactly(7072, 7073);
    }

    @Test
    void anOwnerThatMissesItsQuorumGetsOnlyOccasionalPatchesUntilOneSucceeds() {
        add(ScriptedResult.response(5, 200, Map.of("gramme-ring-epoch", "1"), "1"));
        cluster.wire.sent.clear();

        add(failed(503, "quorum-failed", "partial"), COUNT_ONE);
        add(COUNT_ONE);
        CompletableFuture<Void> pause = new CompletableFuture<>();
        cluster.wire.after(Duration.ofSeconds(6), () -> pause.complete(null));
        cluster.wire.run(pause);
        // The owner responds to a probe meanwhile.
        add(ScriptedResult.response(5, 200, Map.of(), "1"));
        cluster.wire.run(CompletableFuture.allOf(startAdd(COUNT_ONE), startAdd(COUNT_ONE)));
        add(COUNT_ONE);

        assertThat(cluster.wire.dataRequests())
                .extracting(sent -> sent.node().getPort())
                .containsExactly(7072, 7073, 7073, 7073, 7072, 7073, 7072);
    }

    @Test
    void aStripeKeepsABoundedNumberOfSendersWithValidNames() {
        SenderPool senders = new SenderPool(() -> new UUID(-1, -1).toString());
        Key key = Key.of(new byte[] {'b'}, new byte[] {'k'});
        Supplier<List<SenderPool.Sender>> burst = () -> IntStream.rangeClosed(0, SenderPool.MAX_IDLE)
                .mapToObj(i -> senders.acquire(key, 0))
                .toList();
        burst.get().forEach(sender -> sender.release(Outcome.NONE));

        List<String> secondBurst =
                burst.get().stream().map(SenderPool.Sender::sequence).toList();
        assertThat(secondBurst)
                .doesNotHaveDuplicates()
                .allMatch(sequence -> sequence.matches("[A-Za-z0-9_-]{1,64}:[12]"));
        assertThat(secondBurst).filteredOn(header -> header.endsWith(":1")).hasSize(1);
    }

    @Test
    void noSenderIsUsedAfterAPauseInWhichTheProcessMayHaveBeenCopied() {
        SenderPool senders = new SenderPool(cluster.wire::newId);
        Key key = Key.of(new byte[] {'b'}, new byte[] {'k'});
        SenderPool.Sender first = senders.acquire(key, 0);
        first.release(Outcome.NONE);
        assertThat(senders.acquire(key, 9000)).isSameAs(first);
        first.release(Outcome.NONE);

        assertThat(senders.acquire(key, 20_000).sequence())
                .doesNotStartWith(first.sequence().split("_", 2)[0] + "_");
    }

    @Test
    void sendersOfDifferentStripesHaveDifferentNames() {
        SenderPool senders = new SenderPool(cluster.wire::newId);
        assertThat(IntStream.range(0, 256)
                        .mapToObj(i -> senders.acquire(Key.of(new byte[] {'b'}, new byte[] {(byte) i}), 0)
                                .sequence()))
                .doesNotHaveDuplicates();
    }
}
