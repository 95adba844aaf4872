package io.gramme.node.app;

import static io.gramme.node.app.StrongCommands.create;
import static io.gramme.node.app.StrongCommands.put;
import static io.gramme.node.app.StrongCommands.swap;
import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.GET;
import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.app.Wiretap.Rule;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strong keys whose owners have lost promises or votes. */
class StrongRestoreSimTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @Test
    void aRejoinEndsTheBallotsThatCountedOnALostPromise() throws IOException {
        StrongScene scene = StrongScene.three(StrongScene.LONG_TIMEOUTS);
        SimFiles backup = scene.c.backUp();
        scene.proposeLocally();
        // The ballots end up above the first one that the restored node would choose.
        List.of(scene.b, scene.a).forEach(proposer -> proposer.apply(put("u")));
        Applied first = scene.b.apply(put("v"));
        scene.run(Duration.ofSeconds(1));
        scene.wire.drop(StrongMessage.class).between(scene.a, scene.b);
        Rule promise =
                scene.wire.holdReplies(Prepare.class).from(scene.a).to(scene.c).once();
        Call late = scene.a.begin(scene.key, swap(first, "x"), Attempt.NO_RETRY, 100_000);
        scene.until("the promise is in flight", promise::isHolding);
        scene.c.restore(backup);
        scene.untilVoting(scene.c);

        scene.b.apply(swap(first, "y"));
        assertThat(late.isDone()).isFalse();
        promise.end();

        assertThat(late.await(Refused.class).reason()).isEqualTo(Refusal.PRECONDITION_FAILED);
        assertThat(scene.c.get()).isEqualTo("y");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRejoinFetchesFromEveryOtherOwner(boolean first) throws IOException {
        StrongScene scene = StrongScene.three();
        StrongNode source = first ? scene.a : scene.b;
        scene.a.apply(put("v"));
        scene.stopRepair();
        scene.proposeLocally();
        source.strand(put("x"));
        Rule comparison = scene.wire.drop(TreeSumsRequest.class).to(source);

        scene.c.losePromises();
        scene.run(Duration.ofSeconds(15));
        assertThat(scene.c.votes()).isFalse();

        comparison.end();
        scene.untilVoting(scene.c);
        assertThat(scene.c.storedValue()).isEqualTo("x");
        assertThat(scene.lossAlarms()).isEmpty();
    }

    @Test
    void aRestoredOwnerDoesNotVoteWhileTheOnlyOtherVoteIsUnreachable() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        SimFiles backup = scene.c.backUp();
        scene.without(scene.b, () -> scene.a.apply(put("x")));
        scene.a.kill();

        scene.c.restore(backup);
        scene.run(LONG);
        assertThat(scene.b.fail(GET).reason()).isEqualTo(Reason.NO_MAJORITY);
        assertThat(scene.c.fail(put("y")).outcome()).isEqualTo(Outcome.NONE);
        assertThat(scene.c.strong().status().waitingForOwner()).contains(scene.partition);

        scene.a.start();
        scene.untilVoting(scene.a, scene.c);
        assertThat(scene.without(scene.a, scene.b::get)).isEqualTo("x");
        assertThat(scene.lossAlarms()).isEmpty();
    }

    @Test
    void aRestartDoesNotEndTheWaitForARejoin() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.a.kill();
        scene.c.losePromises();
        scene.run(Duration.ofSeconds(5));
        scene.b.fail(put("x"));

        scene.c.restart();
        scene.run(Duration.ofSeconds(10));

        assertThat(scene.c.votes()).isFalse();
    }

    @Test
    void aRestoredDiskDoesNotResurrectAPurgedKey() throws IOException {
        StrongScene scene = StrongScene.three(StrongScene.PURGING);
        scene.a.apply(put("v"));
        SimFiles backup = scene.c.backUp();
        scene.a.apply(DELETE);
        scene.untilPurged(scene.a, scene.b, scene.c);
        scene.until(
                "the ledgers have dropped the key",
                () -> scene.nodes.stream().allMatch(node -> node.records().purged(scene.key) == null));

        scene.c.restore(backup);
        scene.untilVoting(scene.c);

        assertThat(scene.without(scene.a, scene.c::get)).isEqualTo(StrongNode.ABSENT);
    }

    /** Flips a bit of a value in a node's log. */
    private static void corrupt(StrongNode node, String value) throws IOException {
        SimFiles disk = node.spec.files;
        for (String name : disk.list("log")) {
            ByteBuffer bytes = ByteBuffer.allocate((int) disk.size("log/" + name));
            try (Files.ReadFile file = disk.open("log/" + name)) {
                file.read(0, bytes);
            }
            int at = new String(bytes.array(), ISO_8859_1).indexOf(value);
            if (at >= 0) {
                disk.flipBit("log/" + name, at, 0);
                return;
            }
        }
        throw new AssertionError("the log does not hold " + value);
    }

    @Test
    void aDamagedRecordIsNotReportedAsAbsent() throws IOException {
        StrongScene scene = StrongScene.three("repair.auditInterval", "20s");
        scene.without(scene.b, () -> scene.a.apply(put("precious")));
        scene.run(Duration.ofSeconds(1));
        scene.isolate(scene.a);

        corrupt(scene.c, "precious");
        scene.b.fail(GET);
        scene.c.fail(create("x"));

        scene.heal();
        scene.until("the record is repaired", () -> scene.c.storedValue().equals("precious"));
        assertThat(scene.without(scene.a, scene.b::get)).isEqualTo("precious");
    }

    @Test
    void anOwnerThatLostAVoteToDamageRejoins() throws IOException {
        StrongScene scene = StrongScene.three("repair.auditInterval", "20s");
        scene.a.apply(put("v"));
        scene.a.strand(put("stranded"));
        StrongBallot before = scene.a.promise();

        corrupt(scene.a, "stranded");
        assertThat(scene.a.stored()).isNull();
        scene.until("the owner stops voting", () -> !scene.a.votes());
        scene.untilVoting(scene.a);

        assertThat(scene.b.promise()).isGreaterThan(before);
        assertThat(scene.a.get()).isEqualTo("v");
    }

    @Test
    void anOwnerWhoseLogWasDamagedWhileItWasDownRejoins() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.without(scene.b, () -> scene.a.apply(put("precious")));
        scene.a.apply(scene.otherKey(), put("later"));
        scene.run(Duration.ofSeconds(1));
        scene.a.kill();
        scene.c.kill();

        corrupt(scene.c, "precious");
        scene.c.start();
        scene.run(Duration.ofSeconds(15));
        scene.b.fail(GET);

        scene.a.start();
        scene.untilVoting(scene.a, scene.c);
        assertThat(scene.without(scene.a, scene.b::get)).isEqualTo("precious");
    }

    private static void restoreAll(StrongScene scene, List<SimFiles> backups) {
        scene.nodes.forEach(StrongNode::kill);
        for (int i = 0; i < backups.size(); i++) {
            scene.nodes.get(i).spec.files = backups.get(i);
            scene.nodes.get(i).start();
        }
        scene.run(LONG);
    }

    private static List<SimFiles> backUpAll(StrongScene scene) throws IOException {
        List<SimFiles> backups = new ArrayList<>();
        for (StrongNode node : scene.nodes) {
            backups.add(node.backUp());
        }
        return backups;
    }

    @Test
    void aRestoredClusterResumesWithAnAlarmAndHigherTokens() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(scene.otherKey(), put("kept"));
        List<SimFiles> backups = backUpAll(scene);
        long forgotten = scene.a.apply(acquire("first", 600_000)).number();

        restoreAll(scene, backups);

        assertThat(scene.b.apply(acquire("second", 10_000)).number()).isGreaterThan(forgotten);
        scene.b.begin(scene.otherKey(), create("x"), Attempt.NO_RETRY, 2_000).await(Refused.class);
        assertThat(scene.lossAlarms()).isNotEmpty();
    }

    /** Asserts that the key is unavailable until an operator accepts the loss, and that an alarm follows. */
    private static void assertNeedsRecovery(StrongScene scene, StrongNode survivor, String value) {
        int alarms = scene.lossAlarms().size();
        scene.run(LONG);
        assertThat(survivor.fail(GET).reason()).isEqualTo(Reason.NO_MAJORITY);
        assertThat(scene.lossAlarms()).hasSize(alarms);

        scene.recover(survivor);
        scene.untilVoting(scene.a, scene.b, scene.c);
        scene.run(Duration.ofSeconds(5));

        assertThat(survivor.get()).isEqualTo(value);
        assertThat(scene.lossAlarms()).hasSizeGreaterThan(alarms);
    }

    @Test
    void aMajorityThatLostItsPromisesWaitsForARecovery() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.run(Duration.ofSeconds(1));

        scene.b.losePromises();
        scene.c.losePromises();

        assertNeedsRecovery(scene, scene.a, "v");
    }

    @Test
    void anEarlierRestoreOfTheClusterDoesNotAcceptALaterLoss() throws IOException {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        restoreAll(scene, backUpAll(scene));

        scene.b.losePromises();
        scene.c.losePromises();

        assertNeedsRecovery(scene, scene.a, "v");
    }

    @Test
    void anEarlierRecoveryDoesNotAcceptALaterLoss() throws IOException {
        StrongScene scene = StrongScene.five();
        scene.a.apply(put("v"));
        List<SimFiles> backups = List.of(scene.a.backUp(), scene.c.backUp());
        scene.a.losePromises();
        scene.c.losePromises();
        assertNeedsRecovery(scene, scene.b, "v");
        scene.without(scene.b, () -> scene.a.apply(put("lost")));

        restoreWithALateRing(scene, backups);

        assertNeedsRecovery(scene, scene.b, "v");
    }

    @Test
    void backupsFromBeforeStrongKeysDoNotHideALostMajority() throws IOException {
        StrongScene scene = StrongScene.fiveDisabled();
        List<SimFiles> backups = List.of(scene.a.backUp(), scene.c.backUp());
        scene.enable();
        scene.without(scene.b, () -> scene.a.apply(put("lost")));

        restoreWithALateRing(scene, backups);

        assertNeedsRecovery(scene, scene.b, StrongNode.ABSENT);
    }

    @Test
    void aRestoreBeforeStrongKeysWereEnabledNeedsNoRecovery() throws IOException {
        StrongScene scene = StrongScene.fiveDisabled();
        restoreAll(scene, backUpAll(scene));
        scene.nodes.forEach(StrongNode::restart);
        scene.run(Duration.ofSeconds(10));

        scene.enable();

        scene.a.apply(put("v"));
        assertThat(scene.lossAlarms()).isEmpty();
    }

    /** Restores two owners, which detect the restore before they have fetched the present ring. */
    private static void restoreWithALateRing(StrongScene scene, List<SimFiles> backups) {
        Rule oldRing = scene.wire.drop(Request.class).around(scene.a, scene.c);
        scene.a.restore(backups.get(0));
        scene.c.restore(backups.get(1));
        scene.run(Duration.ofSeconds(5));
        oldRing.end();
    }

    @Test
    void aLostMajorityIsReplacedOnlyAfterARecovery() {
        StrongScene scene = StrongScene.three();
        scene.a.apply(put("v"));
        scene.run(Duration.ofSeconds(1));
        StrongNode d = scene.spare();
        StrongNode e = scene.spare();
        scene.a.kill();
        scene.b.kill();
        scene.run(LONG);
        assertThat(scene.c.fail(put("x")).outcome()).isEqualTo(Outcome.NONE);

        scene.recover(scene.c, scene.a, scene.b);
        scene.c.fail(GET);
        scene.commit(scene.c, RingMoves.join(d.process(), e.process()));
        scene.untilMoved(scene.c, d, e);

        assertThat(scene.without(scene.c, d::get)).isEqualTo("v");
    }
}
