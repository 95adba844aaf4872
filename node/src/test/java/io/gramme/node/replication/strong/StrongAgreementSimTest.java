package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.compareAndSet;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.OutsideReceiptWindow;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads, writes and retries of a strong key whose messages are lost or late. */
class StrongAgreementSimTest {
    private final StrongFixture fixture = StrongFixture.withThreeNodes();
    private final StrongNode a = fixture.a;
    private final StrongNode b = fixture.b;
    private final StrongNode c = fixture.c;

    @Test
    void equalCopiesDoNotProveThatAValueWasChosen() {
        Applied first = a.apply(put("v"));
        a.proposeToMinority(compareAndSet(first, "x"));
        fixture.interceptor.drop(StrongMessage.class).between(a, b);
        fixture.proposeLocally();
        Rule delayedAccepts = fixture.interceptor.hold(Accept.class).from(b).to(c);
        Call rival = b.begin(compareAndSet(first, "y"));
        fixture.await("the rival has prepared", delayedAccepts::isHolding);
        a.copyTo(c);

        assertThat(a.get()).isEqualTo("x");
        delayedAccepts.remove();

        assertThat(rival.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(c.get()).isEqualTo("x");
    }

    @Test
    void aMinorityWritePersistsOnceAReadHasReturnedIt() {
        a.apply(put("v"));
        a.proposeToMinority(put("x"));

        assertThat(fixture.runWithout(c, a::get)).isEqualTo("x");
        assertThat(fixture.runWithout(a, c::get)).isEqualTo("x");
    }

    @Test
    void aMinorityWriteNeverAppearsOnceTheKeyIsSettled() {
        a.proposeToMinority(put("x"));

        assertThat(fixture.runWithout(a, () -> b.read(SETTLE))).isEqualTo(StrongNode.ABSENT);

        assertThat(a.storedValue()).isEqualTo("x");
        assertThat(fixture.runWithout(b, a::get)).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aSwapThatARivalCompletesIsReportedAsApplied() {
        Applied first = a.apply(put("v"));
        fixture.proposeLocally();
        Rule delayedAccepts = fixture.interceptor.hold(Accept.class).from(a);
        Call swap = a.begin(compareAndSet(first, "x"));
        fixture.await("the proposer has voted", delayedAccepts::isHolding);
        assertThat(fixture.runWithout(c, () -> b.read(SETTLE))).isEqualTo("x");
        Applied later = b.apply(put("y"));

        delayedAccepts.remove();

        assertThat(swap.await(Applied.class).version()).isBetween(first.version() + 1, later.version() - 1);
        assertThat(c.get()).isEqualTo("y");
    }

    @Test
    void aNewProposerPreparesBeforeItBuildsOnItsOwnRecord() {
        a.apply(add(1));
        fixture.runWithout(b, () -> a.apply(add(1)));
        assertThat(b.storedValue()).isEqualTo("1");
        // The ballot is durable before the key's request arrives, so this tests only the key's own prepare.
        fixture.runWithout(a, () -> b.apply(fixture.otherKey(), put("v")));

        assertThat(fixture.runWithout(a, () -> b.apply(add(1))).sumOrToken()).isEqualTo(3);
    }

    @Test
    void aRestartedProposerPreparesAHigherBallot() {
        a.apply(add(1));
        StrongBallot oldPromise = a.promise();
        a.slowDownFsyncs(Duration.ofSeconds(1));
        Rule droppedAccepts = fixture.interceptor.drop(Accept.class).to(c);
        a.begin(add(1));
        fixture.await("another owner has voted", () -> b.storedValue().equals("2"));
        a.restart();
        droppedAccepts.remove();
        fixture.awaitVoting(a);
        fixture.interceptor.clearLog();

        a.apply(add(1));

        assertThat(fixture.interceptor.sent(Prepare.class)).isNotEmpty();
        assertThat(StrongState.of(a.record()).ballot()).isGreaterThan(oldPromise);
    }

    @Test
    void aPromiseSurvivesARestartAndAOneYearClockStep() {
        a.apply(put("v"));
        Rule delayedAccepts = fixture.interceptor.hold(Accept.class).from(a);
        a.begin(fixture.key, put("x"), Attempt.NO_RETRY, 200).await(RequestFailure.class);
        fixture.runWithout(a, () -> b.apply(fixture.otherKey(), put("v")));
        fixture.stepClocks(Duration.ofDays(365));
        fixture.run(Duration.ofSeconds(5));
        c.restart();
        c.process().clock.stepWall(Duration.ofDays(365).toMillis());
        fixture.awaitVoting(c);
        fixture.run(Duration.ofSeconds(5));

        delayedAccepts.remove();
        fixture.run(Duration.ofSeconds(1));

        assertThat(c.promise())
                .isEqualTo(b.promise())
                .isGreaterThan(StrongState.of(a.record()).ballot());
        assertThat(List.of(b, c))
                .noneMatch(node ->
                        node.storedValue().equals("x") && node.storedRecord().isVote());
    }

    @Test
    void theOutcomeIsUnknownIfOwnersCrashAfterTheAccept() {
        a.apply(put("v"));
        fixture.interceptor.holdReplies(Accept.class);
        Call write = a.begin(put("x"));
        fixture.await("a majority has voted", () -> b.storedValue().equals("x"));
        b.kill();
        c.kill();

        assertThat(write.await(RequestFailure.class).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aConditionIsNeverCheckedWithoutAMajority() {
        Applied first = a.apply(put("v"));
        fixture.isolate(a);
        b.apply(put("w"));
        fixture.run(Duration.ofSeconds(20));

        assertThat(List.of(compareAndSet(first, "x"), create("x"), GET))
                .extracting(a::expectFailure)
                .allMatch(failure -> failure.outcome() == Outcome.NONE);

        fixture.heal();
        fixture.run(Duration.ofSeconds(20));
        assertThat(a.get()).isEqualTo("w");
    }

    @Test
    void aRefusedRetryPreventsItsDelayedFirstAttemptFromApplying() {
        Attempt attempt = fixture.firstAttempt(a.apply(put("v")).version());
        Rule delayedProposals = fixture.interceptor.hold(Propose.class).from(b);
        Call delayed = b.begin(create("x"), attempt);
        fixture.await("the first attempt is in flight", delayedProposals::isHolding);
        c.begin(create("x"), StrongFixture.retryOf(attempt)).await(Refused.class);
        c.apply(DELETE);

        delayedProposals.remove();

        assertThat(delayed.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(c.get()).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aRetryWhoseReceiptWasDroppedIsNotAppliedAgain() {
        Attempt attempt = fixture.firstAttempt(0);
        a.begin(add(1), attempt).await(Applied.class);
        IntStream.range(0, Receipts.MAX_RETAINED).forEach(i -> a.apply(add(1)));
        a.restart();
        fixture.awaitVoting(a);

        OutsideReceiptWindow tooLate =
                b.begin(add(1), StrongFixture.retryOf(attempt)).await(OutsideReceiptWindow.class);

        assertThat(tooLate.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(b.get()).isEqualTo("257");
    }

    @Test
    void aCopyThatWasTooLateIsNotAppliedOnAnotherBranch() {
        fixture.stopRepair();
        IntStream.range(0, Receipts.MIN_RETAINED).forEach(i -> a.apply(add(1)));
        fixture.run(Duration.ofMillis(Receipts.RETENTION_MILLIS + 1_000));
        a.proposeToMinority(add(1));
        Attempt copy = new Attempt(fixture.firstAttempt(0).id(), 0L, false, true);

        assertThat(a.begin(add(100), copy).await(OutsideReceiptWindow.class).outcome())
                .isEqualTo(Outcome.NONE);

        fixture.runWithout(a, () -> b.begin(add(100), copy).await(OutsideReceiptWindow.class));
    }

    @Test
    void aRetryAtAnotherProposerAppliesAMinorityWriteOnce() {
        Attempt attempt = fixture.firstAttempt(a.apply(add(1)).version());
        a.proposeToMinority(add(1), attempt);

        Applied retried = fixture.runWithout(
                a, () -> b.begin(add(1), StrongFixture.retryOf(attempt)).await(Applied.class));

        assertThat(retried.sumOrToken()).isEqualTo(2);
        assertThat(a.begin(add(1), StrongFixture.retryOf(attempt)).await()).isEqualTo(retried);
        assertThat(a.get()).isEqualTo("2");
    }

    @Test
    void anExpiredValueStaysAbsentAfterTheClocksStepBack() {
        a.apply(put("v", 5_000));
        fixture.run(Duration.ofSeconds(6));
        assertThat(b.get()).isEqualTo(StrongNode.ABSENT);

        fixture.stepClocks(Duration.ofHours(-1));
        fixture.run(Duration.ofSeconds(30));

        assertThat(List.of(a, b, c)).extracting(StrongNode::get).containsOnly(StrongNode.ABSENT);
    }
}
