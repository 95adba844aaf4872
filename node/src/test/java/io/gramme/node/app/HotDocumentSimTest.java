package io.gramme.node.app;

import static io.gramme.node.app.DocumentScene.A;
import static io.gramme.node.app.DocumentScene.B;
import static io.gramme.node.app.DocumentScene.C;
import static org.assertj.core.api.Assertions.assertThat;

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
    private static final String COMMITS = "gramme_document_batch_requests_count";

    private final DocumentScene scene = new DocumentScene(3, "timeouts.request", "20s", "timeouts.replica", "10s");
    private final List<WriteResult> results = new ArrayList<>();

    /** Starts an increment by 1 whose commit takes this long. */
    private void startSlowCommit(Duration duration) {
        scene.increment(0).w(3).at(A);
        for (int node : new int[] {A, B, C}) {
            scene.slowDownFsyncs(node, duration);
        }
        scene.increment(1).within(10_000).send(A, results::add);
        scene.run(Duration.ofMillis(1));
    }

    private void untilEnded(int count) {
        scene.until("the patches end", () -> results.size() == count);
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
        long before = scene.metric(COMMITS);
        for (int client = 0; client < 64; client++) {
            scene.increment(1).sequence("client-" + client, 1).send(A, results::add);
        }
        untilEnded(65);

        assertThat(failures()).isEmpty();
        assertThat(scene.metric(COMMITS) - before).isEqualTo(1);
        assertThat(scene.converged()).isEqualTo("65");
    }

    @Test
    void aCommitTakesAtMost256Patches() {
        startSlowCommit(Duration.ofMillis(50));
        long before = scene.metric(COMMITS);
        for (int i = 0; i < 257; i++) {
            scene.increment(1).send(A, results::add);
        }
        untilEnded(258);

        assertThat(scene.metric(COMMITS) - before).isEqualTo(2);
        assertThat(scene.converged()).isEqualTo("258");
    }

    @Test
    void aRefusedPatchAndARetryDoNotAffectTheOthersOfTheirCommit() {
        startSlowCommit(Duration.ofMillis(50));
        scene.increment(10).id(1).send(A, results::add);
        scene.patch("{'add':{'':['x']}}").send(A, results::add);
        scene.increment(10).id(1).send(A, results::add);
        scene.increment(100).send(A, results::add);
        untilEnded(5);

        assertThat(failures()).extracting(RequestFailure::reason).containsExactly(Reason.WRONG_TYPE);
        assertThat(scene.converged()).isEqualTo("111");
    }

    @Test
    void aPatchDoesNotShareTheLowerQuorumOfAnother() {
        startSlowCommit(Duration.ofMillis(50));
        scene.isolate(C);
        scene.increment(10).w(3).send(A, results::add);
        scene.increment(100).within(5_000).send(A, results::add);
        untilEnded(3);

        assertThat(failures()).extracting(RequestFailure::needed).containsExactly(3);
    }

    @Test
    void onlyOneOfTwoQueuedPatchesWithTheSameConditionApplies() {
        startSlowCommit(Duration.ofMillis(50));
        String etag = scene.read(A).etag();
        scene.increment(10).ifMatch(etag).send(A, results::add);
        scene.increment(100).ifMatch(etag).send(A, results::add);
        untilEnded(3);

        assertThat(failures()).extracting(RequestFailure::reason).containsExactly(Reason.PRECONDITION_FAILED);
        assertThat(scene.converged()).isEqualTo("11");
    }

    @Test
    void aPatchWhoseDeadlinePassesInTheQueueIsNeverApplied() {
        startSlowCommit(Duration.ofSeconds(1));
        scene.increment(10).within(200).send(A, results::add);
        scene.increment(100).within(10_000).send(A, results::add);

        scene.run(Duration.ofMillis(400));

        assertThat(results).hasSize(1);
        assertThat(failures().get(0).reason()).isEqualTo(Reason.QUORUM_TIMEOUT);
        assertThat(failures().get(0).outcome()).isEqualTo(Outcome.NONE);
        untilEnded(3);
        assertThat(scene.converged()).isEqualTo("101");
    }

    @Test
    void aPatchWhoseDeadlinePassesInASharedCommitHasAnUnknownOutcomeAndFailsNoOther() {
        startSlowCommit(Duration.ofSeconds(1));
        scene.increment(10).within(1_500).send(A, results::add);
        scene.increment(100).within(10_000).send(A, results::add);
        untilEnded(3);

        assertThat(failures()).extracting(RequestFailure::outcome).containsExactly(Outcome.UNKNOWN);
        assertThat(scene.converged()).isEqualTo("111");
        assertThat(results).hasSize(3);
    }

    @Test
    void aQueuedPatchIsNotAppliedAfterItsDeadlineHasPassedInAPause() {
        startSlowCommit(Duration.ofMillis(50));
        scene.increment(10).send(A, results::add);
        scene.run(Duration.ofMillis(1));

        scene.node(A).pause();
        scene.run(Duration.ofSeconds(5));
        scene.node(A).resume();
        untilEnded(2);

        assertThat(scene.converged()).isEqualTo("1");
    }

    @Test
    void aKeyAcceptsPatchesAgainAfterACommitHasFailed() {
        scene.isolate(A);
        for (int i = 0; i < 3; i++) {
            scene.increment(1).send(A, results::add);
            scene.patch("{'merge':5}").send(A, results::add);
        }
        untilEnded(6);
        assertThat(failures()).hasSize(6);

        scene.increment(10).w(1).at(A);
    }
}
