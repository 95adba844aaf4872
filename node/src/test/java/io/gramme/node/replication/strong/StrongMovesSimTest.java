package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.compareAndSet;
import static io.gramme.node.app.StrongCommands.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.RegisterMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RingMessage;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StrongState;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Strong keys whose partition moves. Unless a test states otherwise, {@code d} replaces {@code a}. */
@Tag("full")
class StrongMovesSimTest {
    private static final Duration LONG_WAIT = Duration.ofSeconds(30);

    @Test
    void aQuorumNeedsAMajorityOfBothReplicaSets() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        StrongNode d = fixture.startSpareNode();
        fixture.interceptor.drop(SealRequest.class);
        fixture.replace(fixture.b, fixture.a, d);
        fixture.run(Duration.ofSeconds(5));
        fixture.proposeLocally();

        Rule onlyCurrent = fixture.interceptor
                .drop(Prepare.class, Accept.class, VoteCheck.class)
                .to(fixture.c, d);
        fixture.b.expectFailure(put("x"));
        onlyCurrent.remove();
        Rule onlyTarget = fixture.interceptor
                .drop(Prepare.class, Accept.class, VoteCheck.class)
                .to(fixture.a, fixture.c);
        fixture.b.expectFailure(put("x"));
        onlyTarget.remove();

        fixture.runWithout(fixture.c, () -> fixture.b.apply(put("x")));
        assertThat(fixture.isMoving(fixture.b)).isTrue();
    }

    @Test
    void aValueSurvivesTheReplacementOfAnOwnerThatVotedForIt() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.stopRepair();
        fixture.runWithout(fixture.c, () -> fixture.a.apply(put("v")));
        StrongNode d = fixture.startSpareNode();
        fixture.a.kill();

        fixture.replace(fixture.b, fixture.a, d);
        fixture.awaitMoved(fixture.b, fixture.c, d);

        assertThat(fixture.c.storedRecord()).isNull();
        assertThat(fixture.runWithout(fixture.b, fixture.c::get)).isEqualTo("v");
    }

    @Test
    void theSwitchWaitsForVotingOwnersThatIntersectEveryMajority() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        StrongNode d = fixture.startSpareNode();
        fixture.a.kill();
        fixture.b.losePromises();
        fixture.run(Duration.ofSeconds(10));

        fixture.replace(fixture.c, fixture.a, d);
        fixture.run(LONG_WAIT);
        assertThat(fixture.isMoving(fixture.c)).isTrue();

        fixture.a.start();
        fixture.awaitMoved(fixture.c, fixture.b, d);
        assertThat(d.get()).isEqualTo("v");
    }

    @Test
    void theSwitchWaitsWhileOnlyOneOwnerIsReachable() {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        fixture.stopRepair();
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("v")));
        StrongNode d = fixture.startSpareNode();
        fixture.isolate(fixture.a, fixture.c);

        fixture.replace(fixture.b, fixture.a, d);
        fixture.run(LONG_WAIT);
        assertThat(fixture.isMoving(fixture.b)).isTrue();

        fixture.heal();
        fixture.awaitMoved(fixture.b, fixture.c, d);
        assertThat(fixture.runWithout(fixture.c, d::get)).isEqualTo("v");
    }

    @Test
    void aWriteUnderTheOldRingReachesTheNewOwner() {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        StrongNode d = fixture.startSpareNode();
        fixture.stopRepair();
        Rule droppedRingUpdates = fixture.interceptor
                .drop(RingMessage.class, RegisterMessage.class)
                .involving(fixture.a, fixture.c);
        fixture.replace(fixture.b, fixture.a, d);
        fixture.run(Duration.ofSeconds(10));
        assertThat(List.of(fixture.a, fixture.c)).noneMatch(fixture::isMoving);

        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("v")));
        droppedRingUpdates.remove();
        fixture.awaitMoved(fixture.b, fixture.c, d);

        assertThat(fixture.runWithout(fixture.c, d::get)).isEqualTo("v");
    }

    @Test
    void aProposerWithTheOldRingFindsNoQuorum() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        Applied first = fixture.a.apply(put("v"));
        StrongNode d = fixture.startSpareNode();
        fixture.stopRepair();
        fixture.interceptor.drop(RingMessage.class, RegisterMessage.class).involving(fixture.a);
        fixture.isolate(fixture.a);
        fixture.replace(fixture.b, fixture.a, d);
        fixture.awaitMoved(fixture.b, fixture.c, d);
        fixture.runWithout(fixture.b, () -> fixture.c.apply(compareAndSet(first, "y")));
        fixture.interceptor.drop(Request.class).from(fixture.a).when(sent -> !(sent.request instanceof StrongMessage));
        fixture.interceptor.drop(StrongMessage.class).between(fixture.a, fixture.c);
        fixture.heal();
        fixture.run(Duration.ofSeconds(10));
        assertThat(fixture.a.ring().isOwner(fixture.partition, fixture.a.index()))
                .isTrue();

        assertThat(fixture.a.begin(compareAndSet(first, "x")).await()).isNotInstanceOf(Applied.class);

        assertThat(fixture.b.get()).isEqualTo("y");
    }

    @Test
    void theFirstReadAfterAMoveRewritesTheKey() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        StrongNode d = fixture.startSpareNode();
        fixture.replace(fixture.b, fixture.a, d);
        fixture.awaitMoved(fixture.b, fixture.c, d);
        KeyRecord before = fixture.b.record();

        assertThat(fixture.runWithout(d, fixture.b::get)).isEqualTo("v");
        assertThat(StrongState.of(fixture.b.record()).ballot().replicaSetsId())
                .isGreaterThan(StrongState.of(before).ballot().replicaSetsId());

        fixture.interceptor.clearLog();
        assertThat(fixture.runWithout(d, fixture.b::get)).isEqualTo("v");
        assertThat(fixture.interceptor.sent(Accept.class)).isEmpty();
    }

    @Test
    void aShrinkingReplicaSetKeepsAValueThatOnlyItsDepartingOwnersVotedFor() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.stopRepair();
        fixture.runWithout(fixture.c, () -> fixture.a.apply(put("v")));

        fixture.commit(
                fixture.c,
                PlanRequest.of(new Edit.Leave(fixture.a.index()), new Edit.Leave(fixture.b.index()))
                        .allowingFewer());
        fixture.awaitMoved(fixture.c);
        fixture.isolate(fixture.c);

        assertThat(fixture.c.get()).isEqualTo("v");
        fixture.c.apply(put("w", 1_000));
    }

    @Test
    void aShrinkingReplicaSetWaitsForAMajorityOfItsTarget() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.c.kill();

        fixture.commit(
                fixture.b, PlanRequest.of(new Edit.Leave(fixture.a.index())).allowingFewer());
        fixture.run(LONG_WAIT);
        assertThat(fixture.isMoving(fixture.b)).isTrue();

        fixture.c.start();
        fixture.awaitMoved(fixture.b, fixture.c);
        assertThat(fixture.c.get()).isEqualTo("v");
    }

    @Test
    void aRestoredOwnerDoesNotRejoinUnderARingWhoseMoveHasEnded() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        fixture.a.apply(put("v"));
        StrongNode d = fixture.startSpareNode();
        Rule droppedSeals = fixture.interceptor.drop(SealRequest.class);
        fixture.replace(fixture.b, fixture.a, d);
        fixture.run(Duration.ofSeconds(10));
        SimFiles backup = fixture.b.backUp();
        Rule droppedRingVotes = fixture.interceptor.drop(RegisterMessage.class);
        droppedSeals.remove();
        fixture.run(Duration.ofSeconds(15));
        fixture.isolate(fixture.a, fixture.c);
        droppedRingVotes.remove();
        fixture.await("the partition has switched", () -> !fixture.isMoving(fixture.b) && !fixture.isMoving(d));
        d.apply(put("x"));

        fixture.isolate(fixture.a, fixture.b, fixture.c);
        fixture.b.restore(backup);
        fixture.run(LONG_WAIT);
        assertThat(List.of(fixture.a, fixture.b, fixture.c)).allMatch(fixture::isMoving);
        assertThat(fixture.b.isVoting()).isFalse();

        fixture.heal();
        fixture.awaitMoved(d, fixture.b, fixture.c);
        fixture.awaitVoting(fixture.b);
        assertThat(fixture.runWithout(d, fixture.c::get)).isEqualTo("x");
    }

    /** A completed comparison with the only owner that has the new ring would be undone by a restore of that owner. */
    @Test
    void aNewOwnerComparesNoTreesWhileOnlyOneOwnerHasTheNewRing() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        SimFiles backup = fixture.b.backUp();
        StrongNode d = fixture.startSpareNode();
        fixture.isolate(fixture.a, fixture.c);
        fixture.replace(fixture.b, fixture.a, d);
        fixture.run(LONG_WAIT);
        assertThat(fixture.interceptor.sent(TreeSumsRequest.class))
                .noneMatch(sent -> sent.request.partition() == fixture.partition);

        fixture.isolate(fixture.a, fixture.b, fixture.c);
        fixture.b.restore(backup);
        fixture.awaitVoting(fixture.b);
        fixture.runWithout(fixture.c, () -> fixture.a.apply(put("x")));
        fixture.heal();
        fixture.awaitMoved(d, fixture.b, fixture.c);

        assertThat(fixture.runWithout(fixture.b, d::get)).isEqualTo("x");
    }

    @Test
    void aRestoredNodeRejoinsAPartitionThatItDidNotOwnInItsBackup() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        StrongNode d = firstNonOwner(fixture);
        SimFiles backup = d.backUp();
        shrinkToOwners(fixture, d);
        fixture.awaitMoved(fixture.b, fixture.c, d);
        fixture.runWithout(fixture.c, () -> fixture.b.apply(put("x")));

        Rule droppedPrepares = fixture.interceptor.drop(Prepare.class).from(d).to(fixture.b);
        d.restore(backup);
        fixture.run(LONG_WAIT);
        assertThat(d.isVoting()).isFalse();

        droppedPrepares.remove();
        fixture.awaitVoting(d);
        assertThat(fixture.runWithout(fixture.b, d::get)).isEqualTo("x");
    }

    @Test
    void aCounterIsExactWhileOwnersAreReplacedAndRestart() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        StrongNode d = fixture.startSpareNode();
        StrongNode e = fixture.startSpareNode();
        Map<Integer, Runnable> events = Map.of(
                5,
                () -> fixture.replace(fixture.c, fixture.a, d),
                10,
                fixture.b::restart,
                40,
                () -> fixture.isolate(d),
                50,
                fixture::heal,
                90,
                () -> fixture.replace(fixture.c, fixture.b, e),
                93,
                d::restart);
        long lastVersion = 0;
        for (int sum = 1; sum <= 150; sum++) {
            Attempt attempt = fixture.firstAttempt(lastVersion);
            Call call = fixture.c.begin(add(1), attempt);
            events.getOrDefault(sum, () -> {}).run();
            for (int tries = 0; tries < 30 && call.await() instanceof RequestFailure; tries++) {
                call = fixture.c.begin(add(1), StrongFixture.retryOf(attempt));
            }
            assertThat(call.await(Applied.class).sumOrToken()).isEqualTo(sum);
            lastVersion = call.await(Applied.class).version();
            fixture.run(Duration.ofMillis(200));
        }

        fixture.awaitMoved(fixture.c, d, e);
        assertThat(fixture.runWithout(fixture.c, e::get)).isEqualTo("150");
    }

    @Test
    void aHotKeyDoesNotStopAMoveToANodeThatMustRejoin() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        StrongNode d = firstNonOwner(fixture);
        d.restore(d.backUp());
        fixture.run(Duration.ofSeconds(15));
        shrinkToOwners(fixture, d);

        // A comparison then takes longer than a write.
        fixture.cluster.net.addLatency(d.spec.address.host(), Duration.ofMillis(15));
        for (int i = 0; i < 4_000 && fixture.isMoving(fixture.b); i++) {
            fixture.b.apply(add(1));
            fixture.run(Duration.ofMillis(10));
        }

        assertThat(fixture.isMoving(fixture.b)).isFalse();
    }

    private static StrongNode firstNonOwner(StrongFixture fixture) {
        return fixture.nodes.stream()
                .filter(node -> !List.of(fixture.a, fixture.b, fixture.c).contains(node))
                .findFirst()
                .orElseThrow();
    }

    /** Removes all members but {@code b}, {@code c} and one more, which thereby replaces {@code a} as an owner. */
    private static void shrinkToOwners(StrongFixture fixture, StrongNode d) {
        List<Edit> leaves = fixture.nodes.stream()
                .filter(node -> !List.of(fixture.b, fixture.c, d).contains(node))
                .<Edit>map(node -> new Edit.Leave(node.index()))
                .toList();
        fixture.commit(fixture.b, new PlanRequest(leaves, false));
        fixture.await("the move has begun", () -> fixture.isMoving(fixture.b));
    }
}
