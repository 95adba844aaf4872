package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Peek;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Promises and votes count only once they are durable, in either sync mode. */
class StrongDurabilitySimTest {
    private static final Duration FSYNC = Duration.ofMillis(100);

    private static StrongScene start(String sync) {
        return StrongScene.three("storage.sync", sync, "storage.syncInterval", "10s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void anAcceptorRepliesOnlyAfterItsFsync(String sync) {
        StrongScene scene = start(sync);
        scene.b.slowDownFsyncs(FSYNC);

        scene.without(scene.c, () -> scene.a.apply(put("v")));

        for (Class<?> type : List.of(Prepare.class, Accept.class)) {
            assertThat(scene.wire.sent(type))
                    .filteredOn(sent -> sent.to.equals(scene.b.id()))
                    .singleElement()
                    .satisfies(sent -> assertThat(sent.took()).isGreaterThanOrEqualTo(FSYNC));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void aProposerWaitsForItsOwnPromiseAndVote(String sync) {
        StrongScene scene = start(sync);
        scene.wire.drop(StrongMessage.class).to(scene.c);
        scene.a.slowDownFsyncs(FSYNC);

        Call first = scene.a.begin(put("v"));
        scene.run(FSYNC.minusMillis(1));
        assertThat(scene.wire.sent(Prepare.class)).isEmpty();
        first.await(Applied.class);

        assertThat(scene.a.begin(put("w")).took()).isGreaterThanOrEqualTo(FSYNC);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void aReadWaitsForTheFsyncOfTheVoteThatConfirmsIt(String sync) {
        StrongScene scene = start(sync);
        scene.a.apply(put("v"));
        scene.wire.drop(StrongMessage.class).to(scene.c);
        scene.b.slowDownFsyncs(FSYNC);
        scene.a.begin(put("w"));
        scene.until("the vote is applied", () -> scene.b.storedValue().equals("w"));

        assertThat(scene.b.begin(GET).took()).isGreaterThan(FSYNC.minusMillis(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void anAcknowledgedWriteSurvivesAPowerCutOfAllNodes(String sync) {
        StrongScene scene = start(sync);
        scene.a.apply(put("v"));

        scene.nodes.forEach(StrongNode::restart);
        scene.untilVoting(scene.a, scene.b, scene.c);

        assertThat(scene.b.get()).isEqualTo("v");
    }

    @Test
    void aKnownKeyCostsOneRoundTripAndOneFsyncAndAnyOtherOneMoreRoundTrip() {
        StrongScene scene = StrongScene.three();
        Duration trip = Duration.ofMillis(40);
        scene.a.apply(put("v"));
        scene.nodes.forEach(node -> node.slowDownFsyncs(FSYNC));
        scene.cluster.net.lag(scene.a.spec.at.host(), trip.dividedBy(2));
        scene.run(Duration.ofSeconds(1));

        assertTakes(scene.a.begin(put("w")), trip.plus(FSYNC));
        scene.run(Duration.ofSeconds(1));
        assertTakes(scene.a.begin(GET), trip);
        assertTakes(scene.a.begin(create("x")), trip);
        assertTakes(scene.a.begin(scene.otherKey(), GET, Attempt.NO_RETRY, 1_000), trip);
        assertTakes(
                scene.a.begin(scene.otherKey(), put("v"), Attempt.NO_RETRY, 1_000),
                trip.multipliedBy(2).plus(FSYNC));
    }

    private static void assertTakes(Call call, Duration expected) {
        assertThat(call.await()).isNotInstanceOf(RequestFailure.class);
        assertThat(call.took()).isBetween(expected, expected.plusMillis(15));
    }

    @Test
    void aReadAtAnyOwnerSendsOnePeekAndNothingElse() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.run(Duration.ofSeconds(1));
        scene.wire.forget();

        assertThat(scene.nodes).extracting(StrongNode::get).containsOnly("v");

        assertThat(scene.wire.sent(StrongMessage.class)).hasSize(3).allMatch(sent -> sent.request instanceof Peek);
    }

    @Test
    void oneFullDiskIsTolerated() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(add(1));
        scene.a.fillDisk();
        scene.run(Duration.ofSeconds(15));

        assertThat(scene.nodes).extracting(node -> node.apply(add(1)).number()).containsExactly(2L, 3L, 4L);
        assertThat(scene.a.get()).isEqualTo("4");
    }

    @Test
    void aFullDiskStopsNewValuesWhileAnotherOwnerIsDown() {
        StrongScene scene = StrongScene.three();
        scene.a.fillDisk();
        scene.b.kill();
        scene.run(Duration.ofSeconds(20));

        assertThat(scene.c.fail(put("v")).reason()).isEqualTo(Reason.DISK_FULL);
        assertThat(scene.c.get()).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aMajorityOfFullDisksAllowsOnlyReadsAndDeletes() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.a.fillDisk();
        scene.b.fillDisk();
        scene.run(Duration.ofSeconds(15));

        assertThat(scene.nodes)
                .extracting(node -> node.fail(put("w")))
                .allMatch(failure -> failure.reason() == Reason.DISK_FULL && failure.outcome() == Outcome.NONE);

        assertThat(scene.a.read(SETTLE)).isEqualTo("v");
        scene.c.apply(DELETE);
        assertThat(scene.b.get()).isEqualTo(StrongNode.ABSENT);
    }
}
