package io.gramme.node.app;

import static io.gramme.node.app.DocumentScene.A;
import static io.gramme.node.app.DocumentScene.B;
import static io.gramme.node.app.DocumentScene.C;
import static io.gramme.node.app.DocumentScene.FALLBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentScene.Write;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest.Attempt;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.DocumentEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts that arrive after their receipt is gone, or in another order, on complete nodes. */
class UnrecognisedRetrySimTest {
    private static final int FLOOD = 1_100;

    private DocumentScene scene = new DocumentScene(4);

    /** Increments by zero, to leave receipts. */
    private void flood(int node, int patches) {
        List<WriteResult> results = new ArrayList<>();
        for (int id = 1; id <= patches; id++) {
            scene.increment(0).id(id).send(node, results::add);
            int sent = id;
            if (sent % 100 == 0) {
                scene.until("the patches end", () -> results.size() == sent);
            }
        }
        assertThat(results).hasSize(patches).allMatch(WriteResult.Written.class::isInstance);
    }

    private static void assertTooLate(RequestFailure failure) {
        assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.TOO_LATE);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aRepeatWhoseReceiptWasEvictedHasAnUnknownOutcomeAtEveryNode() {
        List<Write> writes = List.of(
                scene.delete().id(-1),
                scene.put("100").id(-2),
                scene.increment(10).id(-3),
                scene.increment(1).sequence("sender", 1));
        writes.forEach(write -> write.at(A));
        flood(A, FLOOD);

        for (int node : new int[] {A, B, FALLBACK}) {
            writes.forEach(write -> assertTooLate(write.as(Attempt.REPEAT).failsAt(node)));
        }
        scene.increment(0).id(FLOOD).as(Attempt.REPEAT).at(FALLBACK);
        assertThat(scene.converged()).isEqualTo("111");

        scene.run(Duration.ofSeconds(90));
        scene.increment(1).id(-4).as(Attempt.REPEAT).at(A);
        assertThat(scene.converged()).isEqualTo("112");
    }

    @Test
    void anOwnerThatMissedTheEvictionReadsItFromTheOthers() {
        scene.node(C).kill();
        scene.increment(1).id(0).at(A);
        flood(A, FLOOD);
        scene.node(FALLBACK).kill();
        scene.start(C);
        assertThat(scene.localRecord(C)).isNull();

        assertTooLate(scene.increment(1).id(0).as(Attempt.REPEAT).failsAt(C));
    }

    @Test
    void aRepeatedPutReadsAMajorityEvenIfRIsOne() {
        scene = new DocumentScene(4, "replication.r", "1");
        scene.put("0").w(3).at(A);
        scene.node(C).kill();
        scene.put("1").id(0).at(A);
        flood(A, FLOOD);
        scene.node(FALLBACK).kill();
        scene.start(C);

        assertTooLate(scene.put("1").id(0).as(Attempt.REPEAT).failsAt(C));
    }

    @ParameterizedTest
    @ValueSource(ints = {C, FALLBACK})
    void anAttemptThatWaitedInAPauseIsNotAppliedAfterItsReceiptWasEvicted(int paused) {
        scene.node(paused).pause();
        scene.increment(1).id(0).send(paused, abandoned -> {});
        scene.run(Duration.ofSeconds(2));
        scene.increment(1).id(0).as(Attempt.REPEAT).at(A);
        flood(A, FLOOD);
        scene.node(paused).resume();
        scene.run(Duration.ofSeconds(3));

        assertThat(scene.converged()).isEqualTo("1");
    }

    @Test
    void anAttemptThatWaitedInAPauseIsNotAppliedAfterItsReceiptBecameOld() {
        scene.node(FALLBACK).pause();

        scene.increment(1).id(0).as(Attempt.REPEAT).at(A);
        flood(A, 100);
        scene.run(Duration.ofSeconds(91));
        scene.increment(0).at(A);
        assertThat(scene.count(A, DocumentEntry.PatchReceipt.class)).isEqualTo(1);
        scene.node(FALLBACK).resume();
        // The node reconnects to the owners before it picks up the first attempt.
        scene.run(Duration.ofMillis(1_500));
        scene.increment(1).id(0).send(FALLBACK, abandoned -> {});
        scene.run(Duration.ofSeconds(3));

        scene.increment(10).id(-1).at(FALLBACK);
        assertThat(scene.converged()).isEqualTo("11");
    }

    @Test
    void anElementSurvivesRetriesInOppositeOrdersThroughFourProcesses() {
        Write first = scene.patch("{'add':{'':['e']}}").w(1).id(1);
        Write second = scene.patch("{'add':{'':['e']}}").w(1).id(2);
        scene.isolate(A, B);
        scene.run(Duration.ofSeconds(30));
        first.at(A);
        scene.run(Duration.ofSeconds(1));
        second.at(B);
        second.at(C);
        scene.restart(C);
        scene.run(Duration.ofSeconds(30));
        first.at(C);
        scene.heal();

        assertThat(scene.converged()).isEqualTo("['e']");
    }
}
