package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.add;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Promises and votes count only once they are durable, in either sync mode. */
@Tag("full")
class StrongDurabilitySimTest {
    private static final Duration FSYNC_LATENCY = Duration.ofMillis(100);

    private static StrongFixture start(String syncMode) {
        return StrongFixture.withThreeNodes("storage.sync", syncMode, "storage.syncInterval", "10s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void anAcceptorRepliesOnlyAfterItsFsync(String syncMode) {
        StrongFixture fixture = start(syncMode);
        fixture.b.slowDownFsyncs(FSYNC_LATENCY);

        fixture.runWithout(fixture.c, () -> fixture.a.apply(put("v")));

        for (Class<?> type : List.of(Prepare.class, Accept.class)) {
            assertThat(fixture.interceptor.sent(type))
                    .filteredOn(sent -> sent.to.equals(fixture.b.id()))
                    .singleElement()
                    .satisfies(sent -> assertThat(sent.latency()).isGreaterThanOrEqualTo(FSYNC_LATENCY));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void aProposerWaitsForItsOwnPromiseAndVote(String syncMode) {
        StrongFixture fixture = start(syncMode);
        fixture.interceptor.drop(StrongMessage.class).to(fixture.c);
        fixture.a.slowDownFsyncs(FSYNC_LATENCY);

        Call first = fixture.a.begin(put("v"));
        fixture.run(FSYNC_LATENCY.minusMillis(1));
        assertThat(fixture.interceptor.sent(Prepare.class)).isEmpty();
        first.await(Applied.class);

        assertThat(fixture.a.begin(put("w")).latency()).isGreaterThanOrEqualTo(FSYNC_LATENCY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void aReadWaitsForTheFsyncOfTheVoteThatConfirmsIt(String syncMode) {
        StrongFixture fixture = start(syncMode);
        fixture.a.apply(put("v"));
        fixture.interceptor.drop(StrongMessage.class).to(fixture.c);
        fixture.b.slowDownFsyncs(FSYNC_LATENCY);
        fixture.a.begin(put("w"));
        fixture.await("the vote is applied", () -> fixture.b.storedValue().equals("w"));

        assertThat(fixture.b.begin(GET).latency()).isGreaterThan(FSYNC_LATENCY.minusMillis(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "interval"})
    void anAcknowledgedWriteSurvivesAPowerCutOfAllNodes(String syncMode) {
        StrongFixture fixture = start(syncMode);
        fixture.a.apply(put("v"));

        fixture.nodes.forEach(StrongNode::restart);
        fixture.awaitVoting(fixture.a, fixture.b, fixture.c);

        assertThat(fixture.b.get()).isEqualTo("v");
    }

    @Test
    void aWriteCostsOneRoundTripAndOneFsyncAndANewKeyAnExtraRoundTrip() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        Duration roundTrip = Duration.ofMillis(40);
        fixture.a.apply(put("v"));
        fixture.nodes.forEach(node -> node.slowDownFsyncs(FSYNC_LATENCY));
        fixture.cluster.net.addLatency(fixture.a.spec.address.host(), roundTrip.dividedBy(2));
        fixture.run(Duration.ofSeconds(1));

        assertLatency(fixture.a.begin(put("w")), roundTrip.plus(FSYNC_LATENCY));
        fixture.run(Duration.ofSeconds(1));
        assertLatency(fixture.a.begin(GET), roundTrip);
        assertLatency(fixture.a.begin(create("x")), roundTrip);
        assertLatency(fixture.a.begin(fixture.otherKey(), GET, Attempt.NO_RETRY, 1_000), roundTrip);
        assertLatency(
                fixture.a.begin(fixture.otherKey(), put("v"), Attempt.NO_RETRY, 1_000),
                roundTrip.multipliedBy(2).plus(FSYNC_LATENCY));
    }

    private static void assertLatency(Call call, Duration expected) {
        assertThat(call.await()).isNotInstanceOf(RequestFailure.class);
        assertThat(call.latency()).isBetween(expected, expected.plusMillis(15));
    }

    @Test
    void aReadAtAnyOwnerSendsOnlyOneVoteCheck() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.run(Duration.ofSeconds(1));
        fixture.interceptor.clearLog();

        assertThat(fixture.nodes).extracting(StrongNode::get).containsOnly("v");

        assertThat(fixture.interceptor.sent(StrongMessage.class))
                .hasSize(3)
                .allMatch(sent -> sent.request instanceof VoteCheck);
    }

    @Test
    void oneFullDiskIsTolerated() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(add(1));
        fixture.a.fillDisk();
        fixture.run(Duration.ofSeconds(15));

        assertThat(fixture.nodes)
                .extracting(node -> node.apply(add(1)).sumOrToken())
                .containsExactly(2L, 3L, 4L);
        assertThat(fixture.a.get()).isEqualTo("4");
    }

    @Test
    void aFullDiskStopsNewValuesWhileAnotherOwnerIsDown() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.fillDisk();
        fixture.b.kill();
        fixture.run(Duration.ofSeconds(20));

        assertThat(fixture.c.expectFailure(put("v")).reason()).isEqualTo(Reason.DISK_FULL);
        assertThat(fixture.c.get()).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aMajorityOfFullDisksAllowsOnlyReadsAndDeletes() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.a.fillDisk();
        fixture.b.fillDisk();
        fixture.run(Duration.ofSeconds(15));

        assertThat(fixture.nodes)
                .extracting(node -> node.expectFailure(put("w")))
                .allMatch(failure -> failure.reason() == Reason.DISK_FULL && failure.outcome() == Outcome.NONE);

        assertThat(fixture.a.read(SETTLE)).isEqualTo("v");
        fixture.c.apply(DELETE);
        assertThat(fixture.b.get()).isEqualTo(StrongNode.ABSENT);
    }

    @Test
    void aDeleteOnFullDisksDoesNotFailWithThePutsThatAreQueuedAroundIt() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.nodes.forEach(StrongNode::fillDisk);
        fixture.run(Duration.ofSeconds(15));

        fixture.a.begin(SETTLE);
        fixture.a.begin(put("w"));
        Call delete = fixture.a.begin(DELETE);
        fixture.a.begin(put("x"));

        assertThat(delete.await()).isInstanceOf(StrongResult.Applied.class);
        assertThat(fixture.b.get()).isEqualTo(StrongNode.ABSENT);
    }
}
