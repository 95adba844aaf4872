package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.add;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.app.Wiretap.Rule;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.store.causality.StrongBallot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients of one strong key, the bounds of its queues, and the choice of its proposer. */
class StrongContentionSimTest {

    /** Runs clients that each add 1 several times in sequence, and returns all results. */
    private static List<StrongResult> count(StrongScene scene, int clients, int addsEach) {
        List<StrongResult> results = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            addInSequence(scene.nodes.get(client % 3), addsEach, results);
        }
        scene.until("all clients have finished", () -> results.size() == clients * addsEach);
        return results;
    }

    private static void addInSequence(StrongNode at, int left, List<StrongResult> results) {
        if (left > 0) {
            at.begin(add(1)).then(result -> {
                results.add(result);
                addInSequence(at, left - 1, results);
            });
        }
    }

    private static void assertCountedExactly(List<StrongResult> results, long from) {
        assertThat(results).filteredOn(result -> !(result instanceof Applied)).isEmpty();
        assertThat(results.stream()
                        .map(result -> ((Applied) result).number())
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.rangeClosed(from, from + results.size() - 1)
                        .boxed()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 900})
    void manyClientsOfOneKeyShareOneBallotAndCountExactly(int clients) {
        StrongScene scene = StrongScene.three("limits.inflight", "2048");
        scene.nodes.forEach(node -> node.slowDownFsyncs(Duration.ofMillis(2)));
        scene.a.apply(add(1));
        StrongBallot ballot = scene.a.promise();
        scene.wire.forget();

        List<StrongResult> results = count(scene, clients, 3);

        assertCountedExactly(results, 2);
        assertThat(scene.nodes).extracting(StrongNode::promise).containsOnly(ballot);
        assertThat(scene.wire.sent(Accept.class)).hasSizeLessThan(results.size() / 8);
    }

    @Test
    void competingProposersCountExactly() {
        StrongScene scene = StrongScene.three();
        scene.proposeLocally();

        assertCountedExactly(count(scene, 6, 10), 1);
    }

    @Test
    void aFullQueueRefusesFurtherRequestsWithoutApplyingThem() {
        StrongScene scene = StrongScene.three("limits.inflight", "2048");
        scene.a.apply(add(1));
        Rule stalled = scene.wire.hold(Accept.class);
        // One request is in flight, and 1,024 are queued.
        List<Call> accepted =
                IntStream.range(0, 1_025).mapToObj(i -> scene.a.begin(add(1))).toList();
        scene.run(Duration.ofMillis(50));

        assertThat(scene.nodes)
                .extracting(node -> node.fail(add(1)))
                .allMatch(failure -> failure.reason() == Reason.OVERLOADED && failure.outcome() == Outcome.NONE);

        stalled.end();
        assertCountedExactly(accepted.stream().map(Call::await).toList(), 2);
        assertThat(scene.b.get()).isEqualTo("1026");
    }

    @Test
    void aProposerAdmitsOnlySoManyForwardedRequests() {
        StrongScene scene = StrongScene.three("limits.inflight", "16");
        scene.a.apply(add(1));
        Rule stalled = scene.wire.hold(Accept.class);
        List<Call> accepted =
                IntStream.range(0, 16).mapToObj(i -> scene.b.begin(add(1))).toList();
        scene.run(Duration.ofMillis(50));

        assertThat(scene.c.fail(add(1)).reason()).isEqualTo(Reason.OVERLOADED);

        stalled.end();
        assertCountedExactly(accepted.stream().map(Call::await).toList(), 2);
        assertThat(scene.c.apply(add(1)).number()).isEqualTo(18);
    }

    @Test
    void aRequestThatTimesOutInTheQueueIsNotApplied() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(add(1));
        Rule stalled = scene.wire.hold(Accept.class);
        Call first = scene.a.begin(add(1));
        scene.a.begin(scene.key, add(10), Attempt.NO_RETRY, 100).await(RequestFailure.class);

        stalled.end();
        first.await(Applied.class);

        assertThat(scene.a.get()).isEqualTo("2");
    }

    @Test
    void anotherOwnerTakesOverFromAPausedProposer() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(add(1));
        scene.a.process().pause();

        assertThat(List.of(scene.b.begin(add(1)), scene.c.begin(add(1))))
                .allSatisfy(call -> assertThat(call.took()).isLessThan(Duration.ofMillis(600)));
        assertThat(scene.c.begin(add(1)).took()).isLessThan(Duration.ofMillis(20));

        // It now receives the first attempts of two requests that were applied without it.
        scene.a.process().resume();
        scene.run(Duration.ofSeconds(3));
        assertThat(scene.nodes).extracting(StrongNode::get).containsOnly("4");
    }

    @Test
    void aBrokenLinkBetweenTwoOwnersCausesNoCompetition() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(add(1));
        StrongBallot ballot = scene.a.promise();
        scene.cluster.cut(List.of(scene.a.spec.at), List.of(scene.b.spec.at));

        assertCountedExactly(count(scene, 30, 10), 2);
        scene.run(Duration.ofSeconds(20));
        assertCountedExactly(count(scene, 30, 10), 302);

        assertThat(scene.c.promise()).isEqualTo(ballot);
    }

    @Test
    void aPreferredProposerWithAFullDiskDoesNotCompete() {
        StrongScene scene = StrongScene.three();
        scene.nodes.forEach(node -> node.slowDownFsyncs(Duration.ofMillis(2)));
        scene.a.apply(add(1));
        scene.a.fillDisk();
        scene.run(Duration.ofSeconds(15));

        assertCountedExactly(count(scene, 30, 20), 2);

        assertThat(scene.b.promise().round()).isLessThan(5);
    }
}
