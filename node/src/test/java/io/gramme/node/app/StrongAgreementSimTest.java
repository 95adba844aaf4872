package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.app.StrongCommands.swap;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.app.Wiretap.Rule;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.replication.coordinator.StrongResult.TooLate;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads, writes and retries of a strong key whose messages are lost or late. */
class StrongAgreementSimTest {
    private final StrongScene scene = StrongScene.three();
    private final StrongNode a = scene.a;
    private final StrongNode b = scene.b;
    private final StrongNode c = scene.c;

    @Test
    void equalCopiesDoNotProveThatAValueWasChosen() {
        Applied first = a.apply(put("v"));
        a.strand(swap(first, "x"));
        scene.wire.drop(StrongMessage.class).between(a, b);
        scene.proposeLocally();
        Rule late = scene.wire.hold(Accept.class).from(b).to(c);
        Call rival = b.begin(swap(first, "y"));
        scene.until("the rival has prepared", late::isHolding);
        a.copyTo(c);

        assertThat(a.get()).isEqualTo("x");
        late.end();

        assertThat(rival.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(c.get()).isEqualTo("x");
    }

    @Test
    void aWriteAtOneOwnerStaysOnceAReadHasReturnedIt() {
        a.apply(put("v"));
        a.strand(put("x"));

        assertThat(scene.without(c, a::get)).isEqualTo("x");
        assertThat(scene.without(a, c::get)).isEqualTo("x");
    }

    @Test
    void aWriteAtOneOwnerNeverAppearsOnceTheKeyIsSettled() {
        a.strand(put("x"));

        assertThat(scene.without(a, () -> b.read(SETTLE))).isEqualTo(StrongNode.ABSENT);

        assertThat(a.storedValue()).isEqualTo("x");
        assertThat(scene.without(b, a::get)).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aSwapThatARivalCompletesIsReportedAsApplied() {
        Applied first = a.apply(put("v"));
        scene.proposeLocally();
        Rule late = scene.wire.hold(Accept.class).from(a);
        Call swap = a.begin(swap(first, "x"));
        scene.until("the proposer has voted", late::isHolding);
        assertThat(scene.without(c, () -> b.read(SETTLE))).isEqualTo("x");
        Applied later = b.apply(put("y"));

        late.end();

        assertThat(swap.await(Applied.class).version()).isBetween(first.version() + 1, later.version() - 1);
        assertThat(c.get()).isEqualTo("y");
    }

    @Test
    void aNewProposerPreparesBeforeItBuildsOnItsOwnRecord() {
        a.apply(add(1));
        scene.without(b, () -> a.apply(add(1)));
        assertThat(b.storedValue()).isEqualTo("1");
        // The ballot is durable before the key's request arrives, so only the key's own prepare is at stake.
        scene.without(a, () -> b.apply(scene.otherKey(), put("v")));

        assertThat(scene.without(a, () -> b.apply(add(1))).number()).isEqualTo(3);
    }

    @Test
    void aBallotEndsWithItsProcess() {
        a.apply(add(1));
        StrongBallot before = a.promise();
        a.slowDownFsyncs(Duration.ofSeconds(1));
        Rule lost = scene.wire.drop(Accept.class).to(c);
        a.begin(add(1));
        scene.until("another owner has voted", () -> b.storedValue().equals("2"));
        a.restart();
        lost.end();
        scene.untilVoting(a);
        scene.wire.forget();

        a.apply(add(1));

        assertThat(scene.wire.sent(Prepare.class)).isNotEmpty();
        assertThat(StrongState.of(a.record()).ballot()).isGreaterThan(before);
    }

    @Test
    void aPromiseOutlastsARestartAndAYear() {
        a.apply(put("v"));
        Rule late = scene.wire.hold(Accept.class).from(a);
        a.begin(scene.key, put("x"), Attempt.NO_RETRY, 200).await(RequestFailure.class);
        scene.without(a, () -> b.apply(scene.otherKey(), put("v")));
        scene.stepClocks(Duration.ofDays(365));
        scene.run(Duration.ofSeconds(5));
        c.restart();
        c.process().clock.stepWall(Duration.ofDays(365).toMillis());
        scene.untilVoting(c);
        scene.run(Duration.ofSeconds(5));

        late.end();
        scene.run(Duration.ofSeconds(1));

        assertThat(c.promise())
                .isEqualTo(b.promise())
                .isGreaterThan(StrongState.of(a.record()).ballot());
        assertThat(List.of(b, c))
                .noneMatch(
                        node -> node.storedValue().equals("x") && node.stored().isVote());
    }

    @Test
    void theOutcomeIsUnknownIfOwnersVanishAfterTheAccept() {
        a.apply(put("v"));
        scene.wire.holdReplies(Accept.class);
        Call write = a.begin(put("x"));
        scene.until("a majority has voted", () -> b.storedValue().equals("x"));
        b.kill();
        c.kill();

        assertThat(write.await(RequestFailure.class).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aConditionIsNeverCheckedWithoutAMajority() {
        Applied first = a.apply(put("v"));
        scene.isolate(a);
        b.apply(put("w"));
        scene.run(Duration.ofSeconds(20));

        assertThat(List.of(swap(first, "x"), create("x"), GET))
                .extracting(a::fail)
                .allMatch(failure -> failure.outcome() == Outcome.NONE);

        scene.heal();
        scene.run(Duration.ofSeconds(20));
        assertThat(a.get()).isEqualTo("w");
    }

    @Test
    void aRefusedRepeatStopsItsDelayedFirstAttempt() {
        Attempt attempt = scene.first(a.apply(put("v")).version());
        Rule late = scene.wire.hold(Propose.class).from(b);
        Call delayed = b.begin(create("x"), attempt);
        scene.until("the first attempt is in flight", late::isHolding);
        c.begin(create("x"), StrongScene.repeat(attempt)).await(Refused.class);
        c.apply(DELETE);

        late.end();

        assertThat(delayed.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(c.get()).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aRepeatWhoseReceiptWasDroppedIsNotAppliedAgain() {
        Attempt attempt = scene.first(0);
        a.begin(add(1), attempt).await(Applied.class);
        IntStream.range(0, Receipts.MAX_KEPT).forEach(i -> a.apply(add(1)));

        TooLate late = b.begin(add(1), StrongScene.repeat(attempt)).await(TooLate.class);

        assertThat(late.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(b.get()).isEqualTo("257");
    }

    @Test
    void aRepeatAtAnotherProposerAppliesAStrandedChangeOnce() {
        Attempt attempt = scene.first(a.apply(add(1)).version());
        a.strand(add(1), attempt);

        Applied repeated = scene.without(
                a, () -> b.begin(add(1), StrongScene.repeat(attempt)).await(Applied.class));

        assertThat(repeated.number()).isEqualTo(2);
        assertThat(a.begin(add(1), StrongScene.repeat(attempt)).await()).isEqualTo(repeated);
        assertThat(a.get()).isEqualTo("2");
    }

    @Test
    void aValueThatWasReportedAsExpiredIsGoneUnderAnEarlierClock() {
        a.apply(put("v", 5_000));
        scene.run(Duration.ofSeconds(6));
        assertThat(b.get()).isEqualTo(StrongNode.ABSENT);

        scene.stepClocks(Duration.ofHours(-1));
        scene.run(Duration.ofSeconds(30));

        assertThat(List.of(a, b, c)).extracting(StrongNode::get).containsOnly(StrongNode.ABSENT);
    }
}
