package io.gramme.client;

import static io.gramme.client.ScriptedCluster.blocking;
import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ClearAndCountTest {
    private static final ScriptedResult LAST_STEP = ok("{\"deleted\":1,\"complete\":true}");
    private static final ScriptedResult UNAVAILABLE = problem(503, "quorum-failed");

    private static ScriptedResult step(int deleted, String next) {
        return ok("{\"deleted\":" + deleted + ",\"complete\":false,\"next\":\"" + next + "\"}");
    }

    @Test
    void clearsInStepsAndReportsProgress() {
        ScriptedCluster cluster = blocking(step(1000, "c/1"), step(0, "c2"), LAST_STEP);
        List<Cleared> progress = new ArrayList<>();
        Cleared result = cluster.bucket.clear(KeySelection.prefix("a b"), progress::add);
        assertThat(result).isEqualTo(new Cleared(1001, Optional.empty()));
        assertThat(progress)
                .containsExactly(new Cleared(1000, Optional.of("c/1")), new Cleared(1000, Optional.of("c2")), result);
        assertThat(cluster.requests())
                .containsExactly(
                        "POST /v1/clear/chat?prefix=a%20b",
                        "POST /v1/clear/chat?prefix=a%20b&cursor=c%2F1", "POST /v1/clear/chat?prefix=a%20b&cursor=c2");
        assertThat(cluster.listenerEvents).containsExactly("clear ok", "clear ok", "clear ok");
    }

    @Test
    void addsUpTheStepsOfACount() {
        ScriptedCluster cluster = blocking(
                ok("{\"keys\":1,\"items\":2,\"bytes\":5000000000,\"complete\":false,\"next\":\"c\"}"),
                ok("{\"keys\":10,\"items\":20,\"bytes\":7,\"complete\":true}"));
        List<Count> progress = new ArrayList<>();
        assertThat(cluster.collection.count(Range.all().from("a").reversed().withLimit(3), progress::add))
                .isEqualTo(new Count(11, 22, 5_000_000_007L, Optional.empty()));
        assertThat(progress.get(0).next()).hasValue("c");
        assertThat(cluster.requests())
                .containsExactly("GET /v1/count/chat/room?from=a", "GET /v1/count/chat/room?from=a&cursor=c");
    }

    @Test
    void triesEachStepThreeTimesAndResumesFromTheLastCursor() {
        ScriptedCluster cluster =
                blocking(UNAVAILABLE, UNAVAILABLE, step(5, "c1"), UNAVAILABLE, UNAVAILABLE, UNAVAILABLE, LAST_STEP);
        List<Cleared> progress = new ArrayList<>();
        assertThatThrownBy(() -> cluster.collection.clear(Range.all(), progress::add))
                .isInstanceOf(UnavailableException.class);
        assertThat(cluster.requests()).hasSize(6);

        Range remainder = Range.all().withCursor(progress.get(0).next().orElseThrow());
        assertThat(cluster.collection.clear(remainder).deleted()).isOne();
        assertThat(cluster.requests().subList(3, 7)).containsOnly("POST /v1/clear/chat/room?cursor=c1");
    }

    @Test
    void doesNotRetryARejectedStep() {
        ScriptedCluster cluster = blocking(problem(403, "forbidden"), LAST_STEP);
        assertThatThrownBy(() -> cluster.bucket.clear(KeySelection.all())).isInstanceOf(AuthException.class);
        assertThat(cluster.requests()).hasSize(1);
    }

    @Test
    void anIncompleteStepWithoutACursorIsAnError() {
        ScriptedCluster cluster = blocking(ok("{}"), ok("{}"), ok("{}"));
        assertThatThrownBy(() -> cluster.bucket.count(KeySelection.all())).isInstanceOf(TransportException.class);
    }

    /** A caller who means "delete the newest ten" must not lose the whole collection. */
    @Test
    void refusesToClearWithALimit() {
        ScriptedCluster cluster = blocking(LAST_STEP);
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> cluster.collection.clear(Range.all().reversed().withLimit(10)))
                .withMessageContaining("clear takes no limit");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.collection.clear(Range.all().withLimit(1000)));
        assertThat(cluster.requests()).isEmpty();
    }

    @Test
    void stopsIfTheListenerThrowsOrTheFutureIsCancelled() {
        ScriptedCluster throwingCluster = blocking(step(1, "c"), LAST_STEP);
        RuntimeException stop = new IllegalStateException("stop");
        assertThatThrownBy(() -> throwingCluster.bucket.clear(KeySelection.all(), progress -> {
                    throw stop;
                }))
                .isSameAs(stop);
        assertThat(throwingCluster.requests()).hasSize(1);

        ScriptedCluster cancelledCluster = new ScriptedCluster(step(1, "c"), LAST_STEP);
        cancelledCluster.bucket.async().clear(KeySelection.all()).cancel(false);
        cancelledCluster.wire.run(new CompletableFuture<>());
        assertThat(cancelledCluster.requests()).hasSize(1);
    }

    @Test
    void aSlowStepIsNeitherHedgedNorSentToASecondNode() {
        ScriptedCluster cluster = new ScriptedCluster(builder -> builder.requestTimeout(Duration.ofSeconds(10)));
        for (int i = 0; i < 300; i++) {
            cluster.responses.add(ok("v"));
            cluster.wire.run(cluster.bucket.async().get("k")).join();
        }
        cluster.wire.sent.clear();
        cluster.responses.addAll(
                List.of(ScriptedResult.response(5_000, 200, Map.of(), "{\"keys\":3,\"complete\":true}"), LAST_STEP));
        assertThat(cluster.wire
                        .run(cluster.bucket.async().count(KeySelection.all()))
                        .join()
                        .keys())
                .isEqualTo(3);
        assertThat(cluster.requests()).hasSize(1);
    }

    @Test
    void aStepMovesToAnotherNodeIfOneIsSilent() {
        ScriptedCluster cluster = new ScriptedCluster(ScriptedResult.silence(), LAST_STEP);
        assertThat(cluster.wire
                        .run(cluster.bucket.async().clear(KeySelection.all()))
                        .join()
                        .deleted())
                .isOne();
        assertThat(cluster.wire.dataRequests())
                .map(VirtualWire.SentRequest::node)
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    @Test
    void refusesToClearWithAnEmptyPrefixOrBound() {
        ScriptedCluster cluster = blocking(LAST_STEP);
        for (Range range : List.of(
                Range.prefix(""),
                Range.all().to(""),
                Range.all().from("").to("b"),
                Range.all().after("", Codec.utf8()),
                Range.prefix("a").to(new byte[0]).reversed().withCursor("c"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.collection.clear(range))
                    .withMessageContaining("is empty");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster.bucket.clear(KeySelection.prefix("")))
                .withMessageContaining("KeySelection.all()");
        assertThat(cluster.requests()).isEmpty();
    }

    @Test
    void resumesTheClearOfABucket() {
        ScriptedCluster cluster = blocking(LAST_STEP);
        cluster.bucket.clear(KeySelection.prefix("a").withCursor("c1"));
        assertThat(cluster.requests()).containsExactly("POST /v1/clear/chat?prefix=a&cursor=c1");
    }

    @Test
    void anInterruptStopsABlockingCallAfterTheCurrentStep() {
        Consumer<Object> interrupt = progress -> Thread.currentThread().interrupt();
        List<Consumer<ScriptedCluster>> calls = List.of(
                cluster -> cluster.bucket.clear(KeySelection.all(), interrupt),
                cluster -> cluster.bucket.count(KeySelection.all(), interrupt),
                cluster -> cluster.collection.clear(Range.all(), interrupt),
                cluster -> cluster.collection.count(Range.all(), interrupt));
        try {
            for (Consumer<ScriptedCluster> call : calls) {
                ScriptedCluster cluster = blocking(step(1, "c"), LAST_STEP);
                assertThatThrownBy(() -> call.accept(cluster)).isInstanceOf(CancellationException.class);
                assertThat(Thread.interrupted()).isTrue();
                assertThat(cluster.requests()).hasSize(1);

                call.accept(cluster);
                assertThat(Thread.interrupted())
                        .as("after a last step, which returns its result")
                        .isTrue();
            }
        } finally {
            Thread.interrupted();
        }
    }
}
