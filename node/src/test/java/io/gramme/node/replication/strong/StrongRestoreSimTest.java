package io.gramme.node.replication.strong;

import static io.gramme.node.app.StrongCommands.compareAndSet;
import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.RingChangeFixture;
import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.store.causality.StrongBallot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strong keys whose owners have lost promises or votes. */
@Tag("full")
class StrongRestoreSimTest {
    private static final Duration LONG_WAIT = Duration.ofSeconds(30);

    @Test
    void aRejoinEndsTheBallotsThatCountedOnALostPromise() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes(StrongFixture.LONG_TIMEOUTS);
        SimFiles backup = fixture.c.backUp();
        fixture.proposeLocally();
        // The ballots end up above the first one that the restored node would choose.
        List.of(fixture.b, fixture.a).forEach(proposer -> proposer.apply(put("u")));
        Applied first = fixture.b.apply(put("v"));
        fixture.run(Duration.ofSeconds(1));
        fixture.interceptor.drop(StrongMessage.class).between(fixture.a, fixture.b);
        Rule delayedPromise = fixture.interceptor
                .holdReplies(Prepare.class)
                .from(fixture.a)
                .to(fixture.c)
                .once();
        Call delayedWrite = fixture.a.begin(fixture.key, compareAndSet(first, "x"), Attempt.NO_RETRY, 100_000);
        fixture.await("the promise is in flight", delayedPromise::isHolding);
        fixture.c.restore(backup);
        fixture.awaitVoting(fixture.c);

        fixture.b.apply(compareAndSet(first, "y"));
        assertThat(delayedWrite.isDone()).isFalse();
        delayedPromise.remove();

        assertThat(delayedWrite.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(fixture.c.get()).isEqualTo("y");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRejoinFetchesFromEveryOtherOwner(boolean sourceIsA) throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        StrongNode source = sourceIsA ? fixture.a : fixture.b;
        fixture.a.apply(put("v"));
        fixture.stopRepair();
        fixture.proposeLocally();
        source.proposeToMinority(put("x"));
        Rule droppedComparisons =
                fixture.interceptor.drop(TreeSumsRequest.class).to(source);

        fixture.c.losePromises();
        fixture.run(Duration.ofSeconds(15));
        assertThat(fixture.c.isVoting()).isFalse();

        droppedComparisons.remove();
        fixture.awaitVoting(fixture.c);
        assertThat(fixture.c.storedValue()).isEqualTo("x");
        assertThat(fixture.lossAlarms()).isEmpty();
    }

    @Test
    void aRestoredOwnerDoesNotVoteWhileTheOnlyOtherVoteIsUnreachable() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        SimFiles backup = fixture.c.backUp();
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("x")));
        fixture.a.kill();

        fixture.c.restore(backup);
        fixture.run(LONG_WAIT);
        assertThat(fixture.b.expectFailure(GET).reason()).isEqualTo(Reason.NO_MAJORITY);
        assertThat(fixture.c.expectFailure(put("y")).outcome()).isEqualTo(Outcome.NONE);
        assertThat(fixture.c.strong().status().waitingForOwner()).contains(fixture.partition);

        fixture.a.start();
        fixture.awaitVoting(fixture.a, fixture.c);
        assertThat(fixture.runWithout(fixture.a, fixture.b::get)).isEqualTo("x");
        assertThat(fixture.lossAlarms()).isEmpty();
    }

    @Test
    void aRestartDoesNotEndTheWaitForARejoin() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.a.kill();
        fixture.c.losePromises();
        fixture.run(Duration.ofSeconds(5));
        fixture.b.expectFailure(put("x"));

        fixture.c.restart();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.c.isVoting()).isFalse();
    }

    @Test
    void aRestoredDiskDoesNotResurrectAPurgedKey() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes(StrongFixture.FAST_PURGE);
        fixture.a.apply(put("v"));
        SimFiles backup = fixture.c.backUp();
        fixture.a.apply(DELETE);
        fixture.awaitPurged(fixture.a, fixture.b, fixture.c);
        fixture.await(
                "the ledgers have dropped the key",
                () -> fixture.nodes.stream().allMatch(node -> node.records().purgedRecord(fixture.key) == null));

        fixture.c.restore(backup);
        fixture.awaitVoting(fixture.c);

        assertThat(fixture.runWithout(fixture.a, fixture.c::get)).isEqualTo(StrongNode.ABSENT);
    }

    /** Flips a bit of a value in a node's log. */
    private static void corrupt(StrongNode node, String value) throws IOException {
        SimFiles disk = node.spec.files;
        for (String name : disk.list("log")) {
            ByteBuffer bytes = ByteBuffer.allocate((int) disk.size("log/" + name));
            try (Files.ReadFile file = disk.open("log/" + name)) {
                file.read(0, bytes);
            }
            int offset = new String(bytes.array(), ISO_8859_1).indexOf(value);
            if (offset >= 0) {
                disk.flipBit("log/" + name, offset, 0);
                return;
            }
        }
        throw new AssertionError("the log does not hold " + value);
    }

    @Test
    void aDamagedRecordIsNotReportedAsAbsent() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes("repair.auditInterval", "20s");
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("precious")));
        fixture.run(Duration.ofSeconds(1));
        fixture.isolate(fixture.a);

        corrupt(fixture.c, "precious");
        fixture.b.expectFailure(GET);
        fixture.c.expectFailure(create("x"));

        fixture.heal();
        fixture.await("the record is repaired", () -> fixture.c.storedValue().equals("precious"));
        assertThat(fixture.runWithout(fixture.a, fixture.b::get)).isEqualTo("precious");
    }

    @Test
    void anOwnerThatLostAVoteToDamageRejoins() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes("repair.auditInterval", "20s");
        fixture.a.apply(put("v"));
        fixture.a.proposeToMinority(put("stranded"));
        StrongBallot oldPromise = fixture.a.promise();

        corrupt(fixture.a, "stranded");
        assertThat(fixture.a.storedRecord()).isNull();
        fixture.await("the owner stops voting", () -> !fixture.a.isVoting());
        fixture.awaitVoting(fixture.a);

        assertThat(fixture.b.promise()).isGreaterThan(oldPromise);
        assertThat(fixture.a.get()).isEqualTo("v");
    }

    @Test
    void anOwnerWhoseLogWasDamagedWhileItWasDownRejoins() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("precious")));
        fixture.a.apply(fixture.otherKey(), put("later"));
        fixture.run(Duration.ofSeconds(1));
        fixture.a.kill();
        fixture.c.kill();

        corrupt(fixture.c, "precious");
        fixture.c.start();
        fixture.run(Duration.ofSeconds(15));
        fixture.b.expectFailure(GET);

        fixture.a.start();
        fixture.awaitVoting(fixture.a, fixture.c);
        assertThat(fixture.runWithout(fixture.a, fixture.b::get)).isEqualTo("precious");
    }

    private static void restoreAll(StrongFixture fixture, List<SimFiles> backups) {
        fixture.nodes.forEach(StrongNode::kill);
        for (int i = 0; i < backups.size(); i++) {
            fixture.nodes.get(i).spec.files = backups.get(i);
            fixture.nodes.get(i).start();
        }
        fixture.run(LONG_WAIT);
    }

    private static List<SimFiles> backUpAll(StrongFixture fixture) throws IOException {
        List<SimFiles> backups = new ArrayList<>();
        for (StrongNode node : fixture.nodes) {
            backups.add(node.backUp());
        }
        return backups;
    }

    @Test
    void aRestoredClusterResumesWithAnAlarmAndHigherTokens() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(fixture.otherKey(), put("kept"));
        List<SimFiles> backups = backUpAll(fixture);
        long lostToken = fixture.a.apply(acquire("first", 600_000)).sumOrToken();

        restoreAll(fixture, backups);

        assertThat(fixture.b.apply(acquire("second", 10_000)).sumOrToken()).isGreaterThan(lostToken);
        fixture.b
                .begin(fixture.otherKey(), create("x"), Attempt.NO_RETRY, 2_000)
                .await(Refused.class);
        assertThat(fixture.lossAlarms()).isNotEmpty();
    }

    /** Asserts that the key is unavailable until an operator accepts the loss, and that an alarm follows. */
    private static void assertNeedsRecovery(StrongFixture fixture, StrongNode survivor, String value) {
        int alarmsBefore = fixture.lossAlarms().size();
        fixture.run(LONG_WAIT);
        assertThat(survivor.expectFailure(GET).reason()).isEqualTo(Reason.NO_MAJORITY);
        assertThat(fixture.lossAlarms()).hasSize(alarmsBefore);

        fixture.recover(survivor);
        fixture.awaitVoting(fixture.a, fixture.b, fixture.c);
        fixture.run(Duration.ofSeconds(5));

        assertThat(survivor.get()).isEqualTo(value);
        assertThat(fixture.lossAlarms()).hasSizeGreaterThan(alarmsBefore);
    }

    @Test
    void aMajorityThatLostItsPromisesWaitsForARecovery() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.run(Duration.ofSeconds(1));

        fixture.b.losePromises();
        fixture.c.losePromises();

        assertNeedsRecovery(fixture, fixture.a, "v");
    }

    @Test
    void anEarlierRestoreOfTheClusterDoesNotAcceptALaterLoss() throws IOException {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        restoreAll(fixture, backUpAll(fixture));

        fixture.b.losePromises();
        fixture.c.losePromises();

        assertNeedsRecovery(fixture, fixture.a, "v");
    }

    @Test
    void anEarlierRecoveryDoesNotAcceptALaterLoss() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodes();
        fixture.a.apply(put("v"));
        List<SimFiles> backups = List.of(fixture.a.backUp(), fixture.c.backUp());
        fixture.a.losePromises();
        fixture.c.losePromises();
        assertNeedsRecovery(fixture, fixture.b, "v");
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("lost")));

        restoreWithStaleRing(fixture, backups);

        assertNeedsRecovery(fixture, fixture.b, "v");
    }

    @Test
    void backupsFromBeforeStrongKeysDoNotHideALostMajority() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodesNoStrongKeys();
        List<SimFiles> backups = List.of(fixture.a.backUp(), fixture.c.backUp());
        fixture.enableStrongKeys();
        fixture.runWithout(fixture.b, () -> fixture.a.apply(put("lost")));

        restoreWithStaleRing(fixture, backups);

        assertNeedsRecovery(fixture, fixture.b, StrongNode.ABSENT);
    }

    @Test
    void aRestoreBeforeStrongKeysWereEnabledNeedsNoRecovery() throws IOException {
        StrongFixture fixture = StrongFixture.withFiveNodesNoStrongKeys();
        restoreAll(fixture, backUpAll(fixture));
        fixture.nodes.forEach(StrongNode::restart);
        fixture.run(Duration.ofSeconds(10));

        fixture.enableStrongKeys();

        fixture.a.apply(put("v"));
        assertThat(fixture.lossAlarms()).isEmpty();
    }

    /** Restores two owners, which detect the restore before they have fetched the current ring. */
    private static void restoreWithStaleRing(StrongFixture fixture, List<SimFiles> backups) {
        Rule droppedRequests = fixture.interceptor.drop(Request.class).involving(fixture.a, fixture.c);
        fixture.a.restore(backups.get(0));
        fixture.c.restore(backups.get(1));
        fixture.run(Duration.ofSeconds(5));
        droppedRequests.remove();
    }

    @Test
    void aLostMajorityIsReplacedOnlyAfterARecovery() {
        StrongFixture fixture = StrongFixture.withThreeNodes();
        fixture.a.apply(put("v"));
        fixture.run(Duration.ofSeconds(1));
        StrongNode d = fixture.startSpareNode();
        StrongNode e = fixture.startSpareNode();
        fixture.a.kill();
        fixture.b.kill();
        fixture.run(LONG_WAIT);
        assertThat(fixture.c.expectFailure(put("x")).outcome()).isEqualTo(Outcome.NONE);

        fixture.recover(fixture.c, fixture.a, fixture.b);
        fixture.c.expectFailure(GET);
        fixture.commit(fixture.c, RingChangeFixture.joinPlan(d.process(), e.process()));
        fixture.awaitMoved(fixture.c, d, e);

        assertThat(fixture.runWithout(fixture.c, d::get)).isEqualTo("v");
    }
}
