package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.ABSENT;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A condition that succeeded holds, on complete nodes. */
@Tag("full")
class ConditionsSimTest {
    private static Write renewal(DocumentFixture fixture, Siblings siblings) {
        return (siblings == Siblings.MERGE ? fixture.patch("{'merge':{'seen':1}}") : fixture.put("{'seen':1}"))
                .ifMatch("*");
    }

    @ParameterizedTest
    @EnumSource
    void aRenewalThatRacesWithADeleteDoesNotReviveTheKey(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        int renewed = 0;
        for (int offsetMicros = -3_000; offsetMicros <= 3_000; offsetMicros += 150) {
            fixture.put("{'user':'ann'}").w(3).succeedsAt(A);
            List<WriteResult> renewals = new ArrayList<>();
            List<WriteResult> deletes = new ArrayList<>();
            Runnable renew = () -> renewal(fixture, siblings).send(A, renewals::add);
            Runnable delete = () -> fixture.delete().send(B, deletes::add);

            (offsetMicros < 0 ? renew : delete).run();
            fixture.run(Duration.ofNanos(1_000L * Math.abs(offsetMicros)));
            (offsetMicros < 0 ? delete : renew).run();
            fixture.run(Duration.ofMillis(100));

            assertThat(deletes).singleElement().isInstanceOf(WriteResult.Written.class);
            assertThat(fixture.awaitConverged()).as("offset %d", offsetMicros).isEqualTo(ABSENT);
            renewed += renewals.getFirst() instanceof WriteResult.Written ? 1 : 0;
        }
        assertThat(renewed).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void aHiddenRenewalDoesNotReviveAKeyThatIsDeletedLater(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("{'user':'ann'}").w(3).succeedsAt(A);
        renewal(fixture, siblings).isHiddenAt(A);
        fixture.delete().succeedsAt(B);

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @Test
    void aDeleteKeepsAConcurrentPutWithTheSameEtag() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        fixture.put("0").w(3).succeedsAt(A);
        String etag = fixture.read(A).etag();
        fixture.put("1").ifMatch(etag).isHiddenAt(A);
        fixture.run(Duration.ofSeconds(10));
        fixture.delete().ifMatch(etag).succeedsAt(B);

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @ParameterizedTest
    @EnumSource
    void aKeyThatIsCreatedAgainAfterADeleteKeepsItsRenewals(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("{'user':'ann'}").w(3).succeedsAt(A);
        fixture.node(C).kill();
        fixture.delete().succeedsAt(B);
        fixture.put("{'seen':0}").succeedsAt(A);
        renewal(fixture, siblings).succeedsAt(A);

        fixture.start(C);

        assertThat(fixture.awaitConverged()).isEqualTo("{'seen':1}");
    }

    @ParameterizedTest
    @EnumSource(names = {"LWW", "MERGE"})
    void onlyOneOfTwoOwnersCompletesAWriteWithTheSameCondition(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        for (int offsetMicros = -2_000; offsetMicros <= 2_000; offsetMicros += 250) {
            fixture.heal();
            fixture.run(Duration.ofSeconds(20));
            fixture.put("{'by':" + offsetMicros + "}").w(3).succeedsAt(A);
            String etag = fixture.read(A).etag();
            // B takes over from A, but both still reach C.
            fixture.cluster.partition(List.of(fixture.node(A).spec.address), List.of(fixture.node(B).spec.address));
            fixture.run(Duration.ofSeconds(1));
            fixture.put("0").ifMatch("other").withBudgetMillis(4_000).failsAt(B);
            List<WriteResult> atA = new ArrayList<>();
            List<WriteResult> atB = new ArrayList<>();
            Runnable first = () -> fixture.put("{'by':'A'}").ifMatch(etag).send(A, atA::add);
            Runnable second = () -> fixture.put("{'by':'B'}").ifMatch(etag).send(B, atB::add);

            (offsetMicros < 0 ? first : second).run();
            fixture.run(Duration.ofNanos(1_000L * Math.abs(offsetMicros)));
            (offsetMicros < 0 ? second : first).run();
            fixture.runUntil("both end", () -> atA.size() + atB.size() == 2);
            fixture.heal();

            boolean hasAWon = atA.getFirst() instanceof WriteResult.Written;
            assertThat(atB.getFirst() instanceof WriteResult.Written)
                    .as("offset %d", offsetMicros)
                    .isNotEqualTo(hasAWon);
            assertThat(fixture.awaitConverged()).isEqualTo(hasAWon ? "{'by':'A'}" : "{'by':'B'}");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LWW", "MERGE"})
    void theRetryOfALoserDoesNotSucceed(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("{'n':0}").w(3).succeedsAt(A);
        String etag = fixture.read(A).etag();
        Write loser = fixture.put("{'n':1}").ifMatch(etag).id(1);
        Write winner = fixture.put("{'n':2}").ifMatch(etag).id(2);
        loser.isHiddenAt(A);
        fixture.run(Duration.ofSeconds(10));
        winner.succeedsAt(B);
        fixture.heal();
        fixture.run(Duration.ofSeconds(10));
        assertThat(fixture.awaitConverged()).isEqualTo("{'n':2}");

        RequestFailure failure = loser.as(RetryStatus.REPEAT).failsAt(A);

        assertThat(failure.reason()).isEqualTo(Reason.TOO_LATE);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        winner.as(RetryStatus.REPEAT).succeedsAt(A);
    }

    @ParameterizedTest
    @EnumSource(names = {"LWW", "MERGE"})
    void theRetryOfAWinnerSucceedsAfterItsCoordinatorHasDied(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("0").succeedsAt(A);
        Write write = fixture.put("1").ifMatch(fixture.read(A).etag()).id(1);
        write.succeedsAt(A);
        fixture.node(A).kill();
        fixture.put("2").ifMatch(fixture.read(B).etag()).succeedsAt(B);

        write.as(RetryStatus.REPEAT).succeedsAt(C);

        fixture.start(A);
        assertThat(fixture.awaitConverged()).isEqualTo("2");
    }

    @ParameterizedTest
    @EnumSource
    void onlyADefaultBucketAcceptsAConditionWithoutAMajority(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(4, siblings);
        fixture.node(B).kill();
        fixture.node(C).kill();
        (siblings == Siblings.MERGE ? fixture.increment(1) : fixture.put("1")).succeedsAt(A);
        Write conditional = fixture.put("2").ifMatch("*");

        if (siblings == Siblings.KEEP) {
            conditional.succeedsAt(A);
        } else {
            RequestFailure failure = conditional.failsAt(A);
            assertThat(failure.reason())
                    .isIn(Reason.PRIMARIES_UNAVAILABLE, Reason.QUORUM_FAILED, Reason.NOT_ENOUGH_REPLICAS);
            assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LWW", "MERGE"})
    void theRetryOfAWinnerSucceedsAfterAnotherOwnerHasDied(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("0").succeedsAt(A);
        Write write = fixture.put("1").ifMatch(fixture.read(A).etag()).id(1);
        write.succeedsAt(C);
        fixture.node(C).kill();

        write.as(RetryStatus.REPEAT).succeedsAt(B);
    }

    @ParameterizedTest
    @EnumSource
    void aRetryDoesNotReturnTheEtagOfALaterWrite(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        Write write = fixture.put("1").id(1);
        String etag = write.succeedsAt(A).etag();
        assertThat(write.as(RetryStatus.REPEAT).succeedsAt(B).etag()).isEqualTo(etag);
        fixture.put("2").ifMatch(etag).succeedsAt(A);

        Write next = fixture.put("3").ifMatch(write.succeedsAt(B).etag());

        assertThat(next.failsAt(A).reason()).isEqualTo(Reason.PRECONDITION_FAILED);
    }

    @ParameterizedTest
    @EnumSource
    void aWriteThatRejectsSiblingsRevivesAKeyOnlyIfItHasSeenTheDelete(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(3, siblings);
        fixture.put("1").w(3).succeedsAt(A);
        CausalContext read = fixture.read(A).context();
        fixture.put("2").context(read).rejectingSiblings().isHiddenAt(A);
        fixture.delete().succeedsAt(B);
        fixture.heal();
        fixture.run(Duration.ofSeconds(10));
        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);

        RequestFailure failure =
                fixture.put("3").context(read).rejectingSiblings().failsAt(A);

        assertThat(failure.reason()).isEqualTo(Reason.CONFLICT);
        fixture.put("4")
                .context(requireNonNull(failure.context()))
                .rejectingSiblings()
                .succeedsAt(A);
        assertThat(fixture.awaitConverged()).isEqualTo("4");
    }
}
