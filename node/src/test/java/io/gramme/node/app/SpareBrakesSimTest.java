package io.gramme.node.app;

import static io.gramme.node.app.SpareFixture.AMPLE;
import static io.gramme.node.app.SpareFixture.DELAY;
import static io.gramme.node.app.SpareFixture.KEYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.cluster.topology.Brake.Kind;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.ReplacementStatus.Stage;
import io.gramme.ring.FeatureLevel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The situations in which a spare must replace no member. */
@Tag("full")
class SpareBrakesSimTest {
    private static final long DISK_BYTES = 1L << 40;

    @Test
    void minorityReplacesNothing() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare("a");

        fixture.cluster.partition(fixture.addresses(0, 1, spare), fixture.addresses(2, 3, 4));

        fixture.assertHeldBy(0, Kind.SEVERAL_DOWN);
        fixture.cluster.net.heal();
        fixture.run(AMPLE);
        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.outage(0)).isNull();
    }

    @Test
    void majorityReplacesNeitherOfTwoMembers() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare("a");

        fixture.cluster.partition(fixture.addresses(0, 1, 2, spare), fixture.addresses(3, 4));

        fixture.assertHeldBy(0, Kind.SEVERAL_DOWN);
    }

    @Test
    void oneWayLinkReplacesNothing() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        fixture.addSpare("a");

        fixture.cluster.net.blockOneWay(
                List.of(fixture.node(3).spec.address.host()),
                List.of(fixture.node(0).spec.address.host()));
        fixture.run(AMPLE);

        assertThat(fixture.joinedCount()).isZero();
    }

    @Test
    void cutBetweenRegionsReplacesNothing() {
        SpareFixture fixture = new SpareFixture("aaaa", spec -> spec.inRegion(spec.name.equals("n4") ? "us" : "eu"));
        fixture.addSpare(spec -> spec.inRegion("eu"));
        fixture.addSpare(spec -> spec.inRegion("us"));

        fixture.cluster.net.blockRegionsOneWay("eu", "us");
        fixture.cluster.net.blockRegionsOneWay("us", "eu");
        fixture.run(AMPLE);

        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.outage(0)).isNull();
    }

    @Test
    void spareOfAnotherZoneDoesNotProveThatTheZoneWorks() {
        SpareFixture fixture = new SpareFixture("abc");
        fixture.addSpare(fixture.zone(0));

        fixture.kill(2);

        fixture.assertHeldBy(0, Kind.OTHER_ZONE);
        assertThat(fixture.node(0).alarms()).anyMatch(alarm -> alarm.contains("no spare is in its zone"));
    }

    @Test
    void rollingAndFullRestartsReplaceNothing() {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.addSpare("a");

        for (int member = 0; member < 3; member++) {
            fixture.kill(member);
            fixture.run(DELAY.minusSeconds(5));
            fixture.restart(member);
            fixture.run(Duration.ofSeconds(5));
        }
        fixture.kill(0, 1, 2);
        fixture.run(AMPLE);
        fixture.restart(0, 1);
        fixture.run(DELAY.minusSeconds(5));
        fixture.restart(2);
        fixture.run(AMPLE);

        assertThat(fixture.joinedCount()).isZero();
    }

    @Test
    void memberWhoseEndNoRunningNodeHasSeenStays() {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");

        fixture.kill(0, 1, 2, spare);
        fixture.restart(0, 1, spare);

        fixture.assertHeldBy(0, Kind.NOT_DEAD);
    }

    @Test
    void flappingMemberStays() {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.addSpare("a");

        for (int round = 0; round < 4; round++) {
            fixture.node(2).pause();
            fixture.awaitStage(0, Stage.COUNTING);
            fixture.run(DELAY.dividedBy(2));
            fixture.node(2).resume();
            fixture.await("the member is back", () -> fixture.outage(0) == null);
        }

        assertThat(fixture.joinedCount()).isZero();
    }

    @Test
    void stoppedMemberStaysEvenAfterTheProposerRestarts() {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.addSpare("a");

        fixture.node(2).stop();
        fixture.assertHeldBy(0, Kind.NOT_DEAD);
        fixture.kill(0);
        fixture.restart(0);

        fixture.assertHeldBy(0, Kind.NOT_DEAD);
        assertThat(fixture.outage(0).text()).contains("it was stopped on purpose");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clock jump", "proposer's pause", "proposer's restart", "spare's restart"})
    void nothingShortensTheDelay(String event) {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        fixture.run(DELAY);
        fixture.kill(2);
        fixture.awaitStage(0, Stage.COUNTING);

        if (event.equals("clock jump")) {
            fixture.cluster.alive().forEach(process -> process.clock.stepWall(3_600_000));
        } else if (event.equals("proposer's pause")) {
            fixture.run(DELAY.dividedBy(2));
            fixture.node(0).pause();
            fixture.run(Duration.ofSeconds(7));
            fixture.node(0).resume();
        } else {
            int restarted = event.equals("spare's restart") ? spare : 0;
            fixture.run(DELAY.dividedBy(2));
            fixture.kill(restarted);
            fixture.restart(restarted);
        }

        fixture.run(DELAY.minusSeconds(2));
        assertThat(fixture.joinedCount()).isZero();
        fixture.await("the commit", () -> fixture.hasJoined(spare));
    }

    @Test
    void waitsUntilAnotherMemberHasBeenUpForLong() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        int spare = fixture.addSpare("a");
        fixture.kill(3, 4);
        fixture.run(AMPLE);

        fixture.restart(3);
        fixture.run(DELAY.minusSeconds(2));

        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.outage(0).brake()).isEqualTo(Kind.UNSTEADY_MEMBER);
        fixture.await("the commit", () -> fixture.hasJoined(spare));
    }

    @Test
    void waitsForAMemberThatDoesNotAnswerThePoll() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        fixture.addSpare("a");

        fixture.kill(4);
        fixture.cluster.partition(fixture.addresses(0), fixture.addresses(3));

        fixture.assertHeldBy(0, Kind.NO_RESPONSE);
    }

    @Test
    void refusesANamesakeOnASmallDiskAndIgnoresOtherSpares() {
        SpareFixture fixture = new SpareFixture("aaa");
        fixture.addSpare("a");
        fixture.write(0, KEYS);
        fixture.kill(2);

        fixture.node(2).spec.with("node.replaceAfter", "30s").files = SimFiles.empty();
        fixture.restart(2);
        fixture.run(Duration.ofSeconds(5));
        leaveFree(fixture.node(2).spec.files, 8_000);

        fixture.assertHeldBy(0, Kind.NO_SPACE);
        assertThat(fixture.outage(1).text()).contains("volume is mounted");
    }

    @Test
    void theStatusReportsASpareThatIsTooSmallBeforeAnyMemberDies() {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        fixture.write(0, KEYS);
        fixture.run(Duration.ofSeconds(90));
        assertThat(NodeHealth.singleFailures(fixture.node(0).node).risks()).isEmpty();

        leaveFree(fixture.node(spare).spec.files, 8_000);
        fixture.run(Duration.ofSeconds(70));

        assertThat(NodeHealth.singleFailures(fixture.node(0).node).risks())
                .singleElement()
                .satisfies(risk -> assertThat(risk.remedy()).contains("give it a larger one"));
    }

    /** Leaves this much space below the default watermark. */
    private static void leaveFree(SimFiles disk, long bytes) {
        disk.setCapacity(DISK_BYTES);
        disk.setOtherUsageBytes(disk.space().freeBytes() - DISK_BYTES / 10 - bytes);
    }

    @Test
    void spareWithAFrozenDiskIsNotUsed() {
        SpareFixture fixture = new SpareFixture("aaa");
        int spare = fixture.addSpare("a");
        fixture.freezeDisk(spare);

        fixture.kill(2);
        fixture.run(AMPLE);

        assertThat(fixture.joinedCount()).isZero();
        assertThat(fixture.outage(0).brake()).isNotNull();
        assertThat(fixture.outage(0).overdue()).isTrue();
    }

    @Test
    void spareWithoutSpaceDoesNotBlockAnother() {
        for (int small = 3; small <= 4; small++) {
            SpareFixture fixture = new SpareFixture("aaa");
            fixture.addSpare("a");
            fixture.addSpare("a");
            fixture.write(0, KEYS);
            leaveFree(fixture.node(small).spec.files, 8_000);

            fixture.kill(2);

            fixture.awaitReplaced(2);
            assertThat(fixture.hasJoined(7 - small)).isTrue();
        }
    }

    @Test
    void waitsForADrainedSource() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        fixture.addSpare("a");

        fixture.node(3).node.drain();
        fixture.kill(4);

        fixture.assertHeldBy(0, Kind.UNFIT_NODE);
    }

    @Test
    void leavesTwoReplicasToTheOperator() {
        SpareFixture fixture = new SpareFixture("aaa", spec -> spec.with("replication.n", "2"));
        fixture.addSpare(spec -> spec.with("replication.n", "2"));

        fixture.kill(2);

        fixture.assertHeldBy(0, Kind.FEW_REPLICAS);
    }

    @Test
    void waitsForAnUnfinishedUpgrade() {
        SpareFixture fixture = new SpareFixture(
                "aaa",
                spec -> spec.maxLevel =
                        FeatureLevel.SUPPORTED.atMost(spec.name.equals("n1") ? 4 : FeatureLevel.NEWEST));
        fixture.addSpare("a");

        fixture.kill(2);

        fixture.assertHeldBy(0, Kind.UNFINISHED_UPGRADE);
    }

    @Test
    void waitsForAnOperatorsPlan() {
        SpareFixture fixture = new SpareFixture("aaaaa");
        fixture.addSpare("a");
        fixture.kill(4);
        fixture.awaitStage(0, Stage.COUNTING);

        // The moves to the dead member cannot end.
        fixture.commit(1, new PlanEdit.SetWeight(fixture.name(4), 200));

        fixture.assertHeldBy(0, Kind.RING_CHANGING);
    }
}
