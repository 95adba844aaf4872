package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Patches of one key that wait for a commit in flight, on complete nodes. */
class HotDocumentSimTest {
    private static final String COMMITS_METRIC = "gramme_document_batch_requests_count";

    private final DocumentFixture fixture =
            new DocumentFixture(3, "timeouts.request", "20s", "timeouts.replica", "10s");
    private final List<WriteResult> results = new ArrayList<>();

    /** Starts an increment by 1 whose commit takes this long. */
    private void startSlowCommit(Duration duration) {
        fixture.increment(0).w(3).succeedsAt(A);
        for (int node : new int[] {A, B, C}) {
            fixture.slowDownFsyncs(node, duration);
        }
        fixture.increment(1).withBudgetMillis(10_000).send(A, results::add);
        fixture.run(Duration.ofMillis(1));
    }

    private void awaitResults(int count) {
        fixture.runUntil("the patches end", () -> results.size() == count);
    }

    private List<RequestFailure> failures() {
        return results.stream()
                .filter(RequestFailure.class::isInstance)
                .map(RequestFailure.class::cast)
                .toList();
    }

    @Test
    void patchesThatArriveDuringACommitShareTheNext() {
        startSlowCommit(Duration.ofMillis(50));
        long commitsBefore = fixture.metric(COMMITS_METRIC);
        for (int client = 0; client < 64; client++) {
            fixture.increment(1).sequence("client-" + client, 1).send(A, results::add);
        }
        awaitResults(65);

        assertThat(failures()).isEmpty();
        assertThat(fixture.metric(COMMITS_METRIC) - commitsBefore).isEqualTo(1);
        assertThat(fixture.awaitConverged()).isEqualTo("65");
    }

    @Test
    void aCommitIncludesAtMost256Patches() {
        startSlowCommit(Duration.ofMillis(50));
        long commitsBefore = fixture.metric(COMMITS_METRIC);
        for (int i = 0; i < 257; i++) {
            fixture.increment(1).send(A, results::add);
        }
        awaitResults(258);

        assertThat(fixture.metric(COMMITS_METRIC) - commitsBefore).isEqualTo(2);
        assertThat(fixture.awaitConverged()).isEqualTo("258");
    }

    @Test
    void aRejectedPatchAndARetryDoNotAffectTheOthersOfTheirCommit() {
        startSlowCommit(Duration.ofMillis(50));
        fixture.increment(10).id(1).send(A, results::add);
        fixture.patch("{'add':{'':['x']}}").send(A, results::add);
        fixture.increment(10).id(1).send(A, results::add);
        fixture.increment(100).send(A, results::add);
        awaitResults(5);

        assertThat(failures()).extracting(RequestFailure::reason).containsExactly(Reason.WRONG_TYPE);
        assertThat(fixture.awaitConverged()).isEqualTo("111");
    }

    @Test
    void aPatchDoesNotShareTheLowerQuorumOfAnother() {
        startSlowCommit(Duration.ofMillis(50));
        fixture.isolate(C);
        fixture.increment(10).w(3).send(A, results::add);
        fixture.increment(100).withBudgetMillis(5_000).send(A, results::add);
        awaitResults(3);

        assertThat(failures()).extracting(RequestFailure::needed).containsExactly(3);
    }

    @Test
    void onlyOneOfTwoQueuedPatchesWithTheSameConditionApplies() {
        startSlowCommit(Duration.ofMillis(50));
        String etag = fixture.read(A).etag();
        fixture.increment(10).ifMatch(etag).send(A, results::add);
        fixture.increment(100).ifMatch(etag).send(A, results::add);
        awaitResults(3);

        assertThat(failures()).extracting(RequestFailure::reason).containsExactly(Reason.PRECONDITION_FAILED);
        assertThat(fixture.awaitConverged()).isEqualTo("11");
    }

    @Test
    void aPatchWhoseDeadlinePassesInTheQueueIsNeverApplied() {
        startSlowCommit(Duration.ofSeconds(1));
        fixture.increment(10).withBudgetMillis(200).send(A, results::add);
        fixture.increment(100).withBudgetMillis(10_000).send(A, results::add);

        fixture.run(Duration.ofMillis(400));

        assertThat(results).hasSize(1);
        assertThat(failures().get(0).reason()).isEqualTo(Reason.QUORUM_TIMEOUT);
        assertThat(failures().get(0).outcome()).isEqualTo(Outcome.NONE);
        awaitResults(3);
        assertThat(fixture.awaitConverged()).isEqualTo("101");
    }

    @Test
    void aPatchWhoseDeadlinePassesInASharedCommitHasAnUnknownOutcomeAndFailsNoOther() {
        startSlowCommit(Duration.ofSeconds(1));
        fixture.increment(10).withBudgetMillis(1_500).send(A, results::add);
        fixture.increment(100).withBudgetMillis(10_000).send(A, results::add);
        awaitResults(3);

        assertThat(failures()).extracting(RequestFailure::outcome).containsExactly(Outcome.UNKNOWN);
        assertThat(fixture.awaitConverged()).isEqualTo("111");
        assertThat(results).hasSize(3);
    }

    @Test
    void aQueuedPatchIsNotAppliedAfterItsDeadlineHasPassedInAPause() {
        startSlowCommit(Duration.ofMillis(50));
        fixture.increment(10).send(A, results::add);
        fixture.run(Duration.ofMillis(1));

        fixture.node(A).pause();
        fixture.run(Duration.ofSeconds(5));
        fixture.node(A).resume();
        awaitResults(2);

        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @Test
    void aKeyAcceptsPatchesAgainAfterACommitHasFailed() {
        fixture.isolate(A);
        for (int i = 0; i < 3; i++) {
            fixture.increment(1).send(A, results::add);
            fixture.patch("{'merge':5}").send(A, results::add);
        }
        awaitResults(6);
        assertThat(failures()).hasSize(6);

        fixture.increment(10).w(1).succeedsAt(A);
    }
}
