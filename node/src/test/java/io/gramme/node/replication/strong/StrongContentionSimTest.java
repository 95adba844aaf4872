package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.add;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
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
    private static List<StrongResult> runClients(StrongFixture fixture, int clients, int addsEach) {
        List<StrongResult> results = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            addInSequence(fixture.nodes.get(client % 3), addsEach, results);
        }
        fixture.await("all clients have finished", () -> results.size() == clients * addsEach);
        return results;
    }

    private static void addInSequence(StrongNode node, int remaining, List<StrongResult> results) {
        if (remaining > 0) {
            node.begin(add(1)).then(result -> {
                results.add(result);
                addInSequence(node, remaining - 1, results);
            });
        }
    }

    private static void assertCountedExactly(List<StrongResult> results, long firstValue) {
        assertThat(results).filteredOn(result -> !(result instanceof Applied)).isEmpty();
        assertThat(results.stream()
                        .map(result -> ((Applied) result).sumOrToken())
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.rangeClosed(firstValue, firstValue + results.size() - 1)
                        .boxed()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 900})
    void manyClientsOfOneKeyShareOneBallotAndCountExactly(int clients) {
        StrongFixture fixture = StrongFixture.withThreeNodes("limits.inflight", "2048");
        fixture.nodes.forEach(node -> node.slowDownFsyncs(Duration.ofMillis(2)));
        fixture.a.apply(add(1));
        StrongBallot ballot = fixture.a.promise();
        fixture.interceptor.clearLog();

        List<StrongResult> results = runClients(fixture, clients, 3);

        assertCountedExactly(results, 2);
        assertThat(fixture.nodes).extracting(StrongNode::promise).containsOnly(ballot);
        assertThat(fixture.interceptor.sent(Accept.class)).hasSizeLessThan(results.size() / 8);
    }

    @Test
    void competingProposersCountExactly() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.proposeLocally();

        assertCountedExactly(runClients(fixture, 6, 10), 1);
    }

    @Test
    void aFullQueueRefusesFurtherRequestsWithoutApplyingThem() {
        StrongFixture fixture = StrongFixture.withThreeNodes("limits.inflight", "2048");
        fixture.a.apply(add(1));
        Rule stalledAccepts = fixture.interceptor.hold(Accept.class);
        // One request is in flight, and 1,024 are queued.
        List<Call> accepted =
                IntStream.range(0, 1_025).mapToObj(i -> fixture.a.begin(add(1))).toList();
        fixture.run(Duration.ofMillis(50));

        assertThat(fixture.nodes)
                .extracting(node -> node.expectFailure(add(1)))
                .allMatch(failure -> failure.reason() == Reason.OVERLOADED && failure.outcome() == Outcome.NONE);

        stalledAccepts.remove();
        assertCountedExactly(accepted.stream().map(Call::await).toList(), 2);
        assertThat(fixture.b.get()).isEqualTo("1026");
    }

    @Test
    void aProposerLimitsTheNumberOfForwardedRequests() {
        StrongFixture fixture = StrongFixture.withThreeNodes("limits.inflight", "16");
        fixture.a.apply(add(1));
        Rule stalledAccepts = fixture.interceptor.hold(Accept.class);
        List<Call> accepted =
                IntStream.range(0, 16).mapToObj(i -> fixture.b.begin(add(1))).toList();
        fixture.run(Duration.ofMillis(50));

        assertThat(fixture.c.expectFailure(add(1)).reason()).isEqualTo(Reason.OVERLOADED);

        stalledAccepts.remove();
        assertCountedExactly(accepted.stream().map(Call::await).toList(), 2);
        assertThat(fixture.c.apply(add(1)).sumOrToken()).isEqualTo(18);
    }

    @Test
    void aRequestThatTimesOutInTheQueueIsNotApplied() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(add(1));
        Rule stalledAccepts = fixture.interceptor.hold(Accept.class);
        Call first = fixture.a.begin(add(1));
        fixture.a.begin(fixture.key, add(10), Attempt.NO_RETRY, 100).await(RequestFailure.class);

        stalledAccepts.remove();
        first.await(Applied.class);

        assertThat(fixture.a.get()).isEqualTo("2");
    }

    @Test
    void anotherOwnerTakesOverFromAPausedProposer() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(add(1));
        fixture.a.process().pause();

        assertThat(List.of(fixture.b.begin(add(1)), fixture.c.begin(add(1))))
                .allSatisfy(call -> assertThat(call.latency()).isLessThan(Duration.ofMillis(600)));
        assertThat(fixture.c.begin(add(1)).latency()).isLessThan(Duration.ofMillis(20));

        // It now receives the first attempts of two requests that were applied without it.
        fixture.a.process().resume();
        fixture.run(Duration.ofSeconds(3));
        assertThat(fixture.nodes).extracting(StrongNode::get).containsOnly("4");
    }

    @Test
    void aBrokenLinkBetweenTwoOwnersCausesNoCompetition() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(add(1));
        StrongBallot ballot = fixture.a.promise();
        fixture.cluster.partition(List.of(fixture.a.spec.address), List.of(fixture.b.spec.address));

        assertCountedExactly(runClients(fixture, 30, 10), 2);
        fixture.run(Duration.ofSeconds(20));
        assertCountedExactly(runClients(fixture, 30, 10), 302);

        assertThat(fixture.c.promise()).isEqualTo(ballot);
    }

    @Test
    void aPreferredProposerWithAFullDiskDoesNotCompete() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.nodes.forEach(node -> node.slowDownFsyncs(Duration.ofMillis(2)));
        fixture.a.apply(add(1));
        fixture.a.fillDisk();
        fixture.run(Duration.ofSeconds(15));

        assertCountedExactly(runClients(fixture, 30, 20), 2);

        assertThat(fixture.b.promise().round()).isLessThan(5);
    }
}
