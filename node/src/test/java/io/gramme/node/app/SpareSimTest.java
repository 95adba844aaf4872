package io.gramme.node.app;

import static io.gramme.node.app.SpareFixture.AMPLE;
import static io.gramme.node.app.SpareFixture.DELAY;
import static io.gramme.node.app.SpareFixture.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.register.MessageCodec;
import io.gramme.node.cluster.register.Request;
import io.gramme.node.cluster.topology.Brake;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.ReplacementStatus.Stage;
import io.gramme.node.cluster.transport.RegisterMessage.RegisterRequest;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replacements by a spare, and the faults that can strike during one. */
@Tag("full")
class SpareSimTest {
    @Test
    void replacesADeadMemberAfterTheDelaySoThatASecondMayDie() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare(spec -> spec.with("node.weight", "3"));
        fixture.write(0, KEYS);
        fixture.stage(0, new PlanEdit.SetWeight(fixture.name(1), 200));
        Ring before = fixture.ring();
        assertThat(fixture.node(1).node.rebalancer().replacement().spares()).containsExactly("n6");

        fixture.kill(2);
        fixture.awaitStage(0, Stage.COUNTING);
        fixture.run(DELAY.minusSeconds(2));

        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.outage(0).text())
                .isEqualTo(fixture.name(2) + " has been down for 28s; n6 replaces it in 2s");
        fixture.awaitStage(1, Stage.MOVING);
        fixture.run(Duration.ofSeconds(1));
        assertThat(fixture.outage(1).overdue()).isFalse();
        assertThat(fixture.outage(1).downMillis()).isGreaterThanOrEqualTo(DELAY.toMillis());
        fixture.awaitReplaced(2);
        for (int p = 0; p < 16; p++) {
            assertThat(fixture.ring().isOwner(p, spare)).isEqualTo(before.isOwner(p, 2));
        }
        assertThat(fixture.auditLines(0))
                .hasSize(2)
                .last()
                .asString()
                .contains("self-healing", "replace " + fixture.name(2) + " by n6", "done");
        assertThat(fixture.auditLines(1)).isEmpty();
        assertThat(fixture.node(0).node.rebalancer().plans().edits()).hasSize(1);
        fixture.kill(3);
        fixture.run(Duration.ofSeconds(15));
        fixture.assertFound(0, KEYS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeWithAnEmptyDiskReplacesItsNamesakeBeforeAnyOtherSpare(boolean stoppedCleanly) {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        fixture.write(0, KEYS);
        if (stoppedCleanly) {
            fixture.node(1).stop();
        } else {
            fixture.kill(1);
        }
        fixture.run(DELAY.dividedBy(2));

        fixture.node(1).spec.with("node.replaceAfter", "30s").files = SimFiles.empty();
        fixture.restart(1);

        fixture.awaitReplaced(1);
        assertThat(fixture.hasJoined(1)).isTrue();
        assertThat(fixture.hasJoined(spare)).isFalse();
        assertThat(fixture.ring().members().all()).extracting(Member::name).containsExactlyInAnyOrder("n1", "n2", "n3");
        fixture.kill(2);
        fixture.run(Duration.ofSeconds(15));
        fixture.assertFound(1, KEYS);
    }

    @Test
    void twoSparesAndAConcurrentOperatorYieldOnePlan() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        fixture.addSpare("a");
        fixture.addSpare("a");
        fixture.kill(4);
        fixture.awaitStage(0, Stage.COUNTING);
        Process first = fixture.node(0);
        fixture.pauseProposerAt(RegisterRequest.class::isInstance);
        fixture.run(DELAY.plusSeconds(3));
        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.commit(1, new PlanEdit.Replace(fixture.name(4), "n7")))
                .isInstanceOf(PlanResult.Decided.class);

        first.resume();

        fixture.awaitReplaced(4);
        fixture.run(AMPLE);
        assertThat(fixture.joinedCount()).isEqualTo(1);
        assertThat(fixture.auditLines(0)).last().asString().contains("failed");
    }

    private static boolean isAccept(Object message) {
        return message instanceof RegisterRequest request
                && MessageCodec.decodeRequest(request.body()) instanceof Request.Accept;
    }

    @Test
    void planWithAnUnknownOutcomeTakesEffectAfterTheMemberHasReturned() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare("a");
        fixture.kill(4);
        fixture.awaitStage(0, Stage.COUNTING);
        Process first = fixture.node(0);
        fixture.pauseProposerAt(SpareSimTest::isAccept);
        fixture.run(DELAY.plusSeconds(3));
        first.kill();
        fixture.restart(0, 4);
        fixture.run(Duration.ofSeconds(20));
        assertThat(fixture.joinedCount()).isZero();
        fixture.write(4, KEYS);

        // The next proposal completes the one that the voters have accepted.
        PlanResult result = fixture.commit(1, new PlanEdit.SetWeight(fixture.name(1), 200));

        assertThat(result).isInstanceOf(PlanResult.Superseded.class);
        fixture.awaitReplaced(4);
        assertThat(fixture.hasJoined(spare)).isTrue();
        fixture.kill(4, 3);
        fixture.run(Duration.ofSeconds(15));
        fixture.assertFound(0, KEYS);
    }

    /** Kills member 4 of five, and returns as soon as the first spare has joined. */
    private static SpareFixture movingWithASecondSpare() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare("a");
        fixture.write(0, KEYS);
        fixture.kill(4);
        fixture.awaitStage(0, Stage.COUNTING);
        fixture.addSpare("a");
        fixture.await("the commit", () -> fixture.hasJoined(spare));
        return fixture;
    }

    /** The proposer, another owner, or the spare. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 5})
    void secondDeathDuringTheMovesStartsNoSecondPlan(int second) {
        SpareFixture fixture = movingWithASecondSpare();

        fixture.kill(second);
        fixture.run(AMPLE);

        assertThat(fixture.joinedCount()).isEqualTo(1);
        assertThat(fixture.outage(1).brake()).isEqualTo(Brake.Kind.SEVERAL_DOWN);
        assertThat(fixture.outage(1).text()).contains(fixture.name(second));
        assertThat(fixture.outage(1).overdue()).isTrue();
        fixture.restart(second);
        fixture.awaitReplaced(4);
        fixture.assertFound(1, KEYS);
        assertThat(fixture.joinedCount()).isEqualTo(1);
    }

    @Test
    void movesThatStallForLongerThanTheDelayAreOverdue() {
        SpareFixture fixture = movingWithASecondSpare();
        SimFiles disk = fixture.node(5).spec.files;
        disk.setCapacity(1L << 40);
        disk.setOtherUsageBytes(disk.space().freeBytes() - (1L << 40) / 20);

        fixture.run(DELAY.dividedBy(2));
        assertThat(fixture.outage(1).overdue()).isFalse();
        fixture.run(AMPLE);

        assertThat(fixture.outage(1).stage()).isEqualTo(Stage.MOVING);
        assertThat(fixture.outage(1).overdue()).isTrue();
        assertThat(fixture.node(1).alarms()).anyMatch(alarm -> alarm.contains("no move has finished for"));
        disk.setOtherUsageBytes(0);
        fixture.awaitReplaced(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strongCounterCountsEachChangeOnceWhenTheMemberReturns(boolean afterTheMoves) {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.call(0, (plans, onResult) -> plans.enableStrongKeys(Deadline.NONE, onResult));
        int spare = fixture.addSpare("a");
        assertThat(fixture.increment(2)).isEqualTo(1);
        fixture.kill(2);
        fixture.awaitStage(0, Stage.COUNTING);
        assertThat(fixture.increment(0)).isEqualTo(2);
        fixture.await("the commit", () -> fixture.hasJoined(spare));
        if (afterTheMoves) {
            fixture.awaitReplaced(2);
        }

        fixture.restart(2);
        assertThat(fixture.increment(1)).isEqualTo(3);
        fixture.awaitReplaced(2);
        fixture.run(DELAY);
        fixture.kill(0);

        assertThat(fixture.increment(spare)).isEqualTo(4);
    }

    @Test
    void secondLossOfADiskDuringItsRefillIsOverdueUntilAnOperatorReplacesIt() {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.node(2).spec.with("node.replaceAfter", "30s");
        for (int loss = 1; loss <= 2; loss++) {
            fixture.kill(2);
            fixture.node(2).spec.files = SimFiles.empty();
            fixture.restart(2);
            fixture.await("the first commit", () -> fixture.joinedCount() == 1);
        }
        fixture.run(AMPLE);
        assertThat(fixture.outage(0).brake()).isEqualTo(Brake.Kind.SEVERAL_DOWN);
        assertThat(fixture.outage(0).overdue()).isTrue();

        fixture.commit(
                0,
                new PlanEdit.Replace(
                        fixture.name(2), fixture.node(2).node.membership().displayName()));

        fixture.awaitStage(0, Stage.MOVING);
        fixture.await("the end of the outage", () -> fixture.outage(0) == null);
    }

    @Test
    void nodeThatCannotStoreTheRingIsNotReady() {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        String etag = fixture.stage(0, new PlanEdit.Replace(fixture.name(2), fixture.name(spare)));
        fixture.freezeDisk(spare);

        fixture.call(0, (plans, onResult) -> plans.commit(etag, false, Deadline.NONE, onResult));
        fixture.run(DELAY);

        assertThat(fixture.hasJoined(spare)).isTrue();
        assertThat(Readiness.unmetConditions(fixture.node(spare).node).toString())
                .contains("shard-stuck");
    }

    @Test
    void deathOfTheSpareIsNoLossOfTheMajority() {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        fixture.kill(2);
        fixture.await("the commit", () -> fixture.hasJoined(spare));

        fixture.kill(spare);
        fixture.run(AMPLE);

        assertThat(fixture.node(0).node.views(0).current().lostMajorityMessage())
                .isEmpty();
        assertThat(fixture.outage(0).overdue()).isTrue();
    }

    @Test
    void cancellationBeginsTheDelayAgainAndLetsAnotherSpareFollow() {
        SpareFixture fixture = movingWithASecondSpare();
        fixture.kill(5);
        fixture.run(AMPLE);

        fixture.call(0, (plans, onResult) -> plans.cancelMoves(Deadline.NONE, onResult));
        fixture.run(Duration.ofSeconds(2));

        assertThat(fixture.outage(0).member()).isEqualTo(fixture.name(4));
        assertThat(fixture.outage(0).downMillis()).isLessThan(SpareFixture.DELAY.toMillis());
        fixture.await("the second spare's turn", () -> fixture.hasJoined(6));
    }

    @Test
    void spareWhoseMovesWereCancelledIsNotTriedAgain() {
        SpareFixture fixture = movingWithASecondSpare();
        fixture.kill(6);

        assertThat(fixture.call(0, (plans, onResult) -> plans.cancelMoves(Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        fixture.run(AMPLE.multipliedBy(2));

        assertThat(fixture.joinedCount()).isEqualTo(1);
        assertThat(fixture.hasJoined(5)).isFalse();
        assertThat(fixture.hasJoined(4)).isTrue();
        assertThat(fixture.outage(0).brake()).isEqualTo(Brake.Kind.NO_SPARE);
    }

    /** The member holds the only hints of some writes, and values that are deleted and purged without it. */
    @ParameterizedTest
    @ValueSource(strings = {"before the commit", "during the moves", "afterwards"})
    void returningMemberLosesNoWriteAndUndoesNoDelete(String when) {
        SpareFixture fixture = new SpareFixture(
                "aaaaa", spec -> spec.with("repair.purgeAfter", "1m").with("repair.interval", "10s"));
        List<Key> deleted = KEYS.subList(0, 16);
        List<Key> hinted = KEYS.subList(16, 32);
        fixture.write(0, deleted);
        fixture.kill(3);
        fixture.run(Duration.ofSeconds(15));
        fixture.write(0, hinted);
        fixture.kill(4);
        fixture.restart(3);
        fixture.run(Duration.ofSeconds(15));
        deleted.forEach(key -> delete(fixture, key));
        fixture.run(Duration.ofMinutes(2));
        int spare = fixture.addSpare("a");
        switch (when) {
            case "before the commit" -> fixture.run(DELAY.dividedBy(2));
            case "during the moves" -> fixture.await("the commit", () -> fixture.hasJoined(spare));
            default -> fixture.awaitReplaced(4);
        }

        fixture.restart(4);
        fixture.run(AMPLE.multipliedBy(2));

        boolean stays = when.equals("before the commit");
        assertThat(fixture.hasJoined(4)).isEqualTo(stays);
        assertThat(fixture.hasJoined(spare)).isEqualTo(!stays);
        assertThat(Readiness.unmetConditions(fixture.node(4).node).toString().contains("removed"))
                .isEqualTo(!stays);
        assertThat(fixture.outage(4)).isNull();
        assertThat(NodeHealth.sample(fixture.node(4).node).withoutQuorum()).isZero();
        fixture.assertFound(0, hinted);
        for (Key key : deleted) {
            assertThat(RingChangeFixture.get(fixture.cluster, fixture.node(0), key, 3))
                    .isInstanceOf(ReadResult.NotFound.class);
        }
    }

    private static void delete(SpareFixture fixture, Key key) {
        Process process = fixture.node(0);
        Mutation delete = new Mutation.Delete(process.clock.wallMillis(), true);
        WriteRequest request = new WriteRequest(
                key, delete, null, null, WriteRequest.Options.DEFAULT, "delete", Deadline.after(2_000));
        List<WriteResult> results = new ArrayList<>();
        process.node.control().execute(() -> process.node.coordinator(0).execute(request, results::add));
        fixture.await("a response", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
    }

    @Test
    void fiveMembersLoseTwoVotersInTurnAndStillCommitAPlan() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        assertThat(fixture.ring().voters().nodes()).containsExactly(0, 1, 2);

        fixture.kill(0);
        fixture.run(Duration.ofSeconds(290));
        assertThat(fixture.ring().voters().nodes()).containsExactly(0, 1, 2);
        fixture.run(Duration.ofSeconds(40));
        assertThat(fixture.ring().voters().nodes()).containsExactly(1, 2, 3);
        fixture.kill(1);
        fixture.run(Duration.ofSeconds(15));

        assertThat(fixture.commit(2, new PlanEdit.Leave(fixture.name(0)))).isInstanceOf(PlanResult.Decided.class);
    }

    @Test
    void votersSpreadAgainAfterAZoneOutage() {
        SpareFixture fixture = new SpareFixture("aabc");
        int sole = fixture.ring().members().byName("n4").orElseThrow().index();
        int other = (sole + 1) % 4;
        fixture.kill(sole);
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.call(other, (plans, onResult) -> plans.enableStrongKeys(Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
        assertThat(fixture.ring().voters().nodes()).doesNotContain(sole);

        fixture.restart(sole);
        fixture.run(Duration.ofSeconds(330));

        assertThat(fixture.ring().voters().nodes()).extracting(fixture::zone).containsExactlyInAnyOrder("a", "b", "c");
    }
}
