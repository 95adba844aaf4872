package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static io.gramme.node.app.DocumentFixture.FALLBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.LiveView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts that arrive after their receipt is gone, or in another order, on complete nodes. */
@Tag("full")
class UnrecognisedRetrySimTest {
    private static final int FLOOD_PATCHES = 1_100;

    private DocumentFixture fixture = new DocumentFixture(4);

    /** Increments by zero, to leave receipts. */
    private void flood(int node, int patches) {
        List<WriteResult> results = new ArrayList<>();
        for (int id = 1; id <= patches; id++) {
            fixture.increment(0).id(id).send(node, results::add);
            int sent = id;
            if (sent % 100 == 0) {
                fixture.runUntil("the patches end", () -> results.size() == sent);
            }
        }
        assertThat(results).hasSize(patches).allMatch(WriteResult.Written.class::isInstance);
    }

    private static void assertTooLate(RequestFailure failure) {
        assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.TOO_LATE);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aRetryWhoseReceiptWasEvictedIsRecognisedAtEveryNode() {
        List<Write> writes = List.of(
                fixture.delete().id(-1),
                fixture.put("100").id(-2),
                fixture.increment(10).id(-3),
                fixture.increment(1).sequence("sender", 1));
        writes.forEach(write -> write.succeedsAt(A));
        flood(A, FLOOD_PATCHES);

        for (int node : new int[] {A, B, FALLBACK}) {
            writes.forEach(write -> write.as(RetryStatus.REPEAT).succeedsAt(node));
        }
        fixture.increment(0).id(FLOOD_PATCHES).as(RetryStatus.REPEAT).succeedsAt(FALLBACK);
        assertThat(fixture.awaitConverged()).isEqualTo("111");

        fixture.increment(1).id(-4).as(RetryStatus.REPEAT).succeedsAt(A);
        assertThat(fixture.awaitConverged()).isEqualTo("112");
    }

    @Test
    void aRetryIsRefusedIfAllOwnersHaveRestartedSinceTheEviction() {
        Write write = fixture.increment(1).id(0);
        write.succeedsAt(A);
        flood(A, FLOOD_PATCHES);
        List.of(A, B, C).forEach(fixture::restart);
        fixture.run(Duration.ofSeconds(5));

        assertTooLate(write.as(RetryStatus.REPEAT).failsAt(A));

        fixture.run(Duration.ofSeconds(90));
        fixture.increment(10).id(-1).as(RetryStatus.REPEAT).succeedsAt(A);
        assertThat(fixture.awaitConverged()).isEqualTo("11");
    }

    @Test
    void aCopyOfAConditionalPatchGetsItsFirstResultAfterManyOthers() {
        fixture.put("1").succeedsAt(A);
        Write applied = conditionalCopy("{'merge':2}", -1);
        applied.succeedsAt(A);
        flood(A, FLOOD_PATCHES);
        fixture.run(Duration.ofSeconds(1));
        fixture.increment(1).succeedsAt(A);
        Write overtaken = conditionalCopy("{'merge':9}", -2);
        fixture.increment(1).succeedsAt(A);

        for (int node : new int[] {A, B, FALLBACK}) {
            applied.succeedsAt(node);
            RequestFailure failure = overtaken.failsAt(node);
            assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.PRECONDITION_FAILED);
            assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        }
    }

    private Write conditionalCopy(String patch, long id) {
        LiveView read = fixture.read(A);
        return fixture.patch(patch)
                .id(id)
                .ifMatch(read.etag())
                .context(read.context())
                .as(RetryStatus.POSSIBLE_COPY);
    }

    @Test
    void anOwnerThatMissedTheEvictionReadsItFromTheOthers() {
        fixture.node(C).kill();
        fixture.increment(1).id(0).succeedsAt(A);
        flood(A, FLOOD_PATCHES);
        fixture.node(FALLBACK).kill();
        fixture.start(C);
        assertThat(fixture.localRecord(C)).isNull();

        fixture.increment(1).id(0).as(RetryStatus.REPEAT).succeedsAt(C);
        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @Test
    void aRetriedPutReadsAMajorityEvenIfRIsOne() {
        fixture = new DocumentFixture(4, "replication.r", "1");
        fixture.put("0").w(3).succeedsAt(A);
        fixture.node(C).kill();
        fixture.put("1").id(0).succeedsAt(A);
        fixture.put("2").succeedsAt(A);
        flood(A, FLOOD_PATCHES);
        fixture.node(FALLBACK).kill();
        fixture.start(C);

        fixture.put("1").id(0).as(RetryStatus.REPEAT).succeedsAt(C);
        assertThat(fixture.awaitConverged()).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(ints = {C, FALLBACK})
    void anAttemptAtAPausedNodeIsNotAppliedAfterItsReceiptWasEvicted(int paused) {
        fixture.node(paused).pause();
        fixture.increment(1).id(0).send(paused, ignored -> {});
        fixture.run(Duration.ofSeconds(2));
        fixture.increment(1).id(0).as(RetryStatus.REPEAT).succeedsAt(A);
        flood(A, FLOOD_PATCHES);
        fixture.node(paused).resume();
        fixture.run(Duration.ofSeconds(3));

        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @Test
    void anAttemptAtAPausedNodeIsNotAppliedAfterItsReceiptExpired() {
        fixture.node(FALLBACK).pause();

        fixture.increment(1).id(0).as(RetryStatus.REPEAT).succeedsAt(A);
        flood(A, 100);
        fixture.run(Duration.ofSeconds(91));
        fixture.increment(0).succeedsAt(A);
        assertThat(fixture.countEntries(A, DocumentEntry.PatchReceipt.class)).isEqualTo(1);
        fixture.node(FALLBACK).resume();
        // The node reconnects to the owners before it picks up the first attempt.
        fixture.run(Duration.ofMillis(1_500));
        fixture.increment(1).id(0).send(FALLBACK, ignored -> {});
        fixture.run(Duration.ofSeconds(3));

        fixture.increment(10).id(-1).succeedsAt(FALLBACK);
        assertThat(fixture.awaitConverged()).isEqualTo("11");
    }

    @Test
    void anElementSurvivesRetriesInOppositeOrdersThroughFourProcesses() {
        Write first = fixture.patch("{'add':{'':['e']}}").w(1).id(1);
        Write second = fixture.patch("{'add':{'':['e']}}").w(1).id(2);
        fixture.isolate(A, B);
        fixture.run(Duration.ofSeconds(30));
        first.succeedsAt(A);
        fixture.run(Duration.ofSeconds(1));
        second.succeedsAt(B);
        second.succeedsAt(C);
        fixture.restart(C);
        fixture.run(Duration.ofSeconds(30));
        first.succeedsAt(C);
        fixture.heal();

        assertThat(fixture.awaitConverged()).isEqualTo("['e']");
    }
}
