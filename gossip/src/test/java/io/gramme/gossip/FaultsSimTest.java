package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Faults that a membership protocol must survive, on virtual time. {@code -Dgramme.gossip.large=true} also runs them
 * with 500 members, which takes minutes; {@code -Dgramme.gossip.seeds=n} multiplies the runs.
 */
@Tag("full")
class FaultsSimTest {
    private static final int SEEDS = Integer.getInteger("gramme.gossip.seeds", 1);
    private static final int[] SIZES =
            Boolean.getBoolean("gramme.gossip.large") ? new int[] {3, 50, 500} : new int[] {3, 50};
    private static final MeasurementTable MEASUREMENTS =
            new MeasurementTable("Faults", "scenario", "members", "runs", "outcome");

    @AfterAll
    static void printMeasurements() {
        MEASUREMENTS.print();
    }

    @Test
    void oneSlowMemberCausesNoFalseDeaths() {
        for (int size : new int[] {3, 50}) {
            int runs = 6 * SEEDS;
            int suspicions = 0;
            int deaths = 0;
            int runsDeclaredDead = 0;
            for (int seed = 1; seed <= runs; seed++) {
                long stallMillis = 5_000 + 25_000L * (seed - 1) / (runs - 1);
                FalsePositives falsePositives =
                        Scenarios.oneSlowMember(new SimCluster(seed, size).start(), stallMillis);
                suspicions += falsePositives.suspicions;
                deaths += falsePositives.deaths;
                runsDeclaredDead += falsePositives.slowMemberDeclaredDead ? 1 : 0;
            }
            MEASUREMENTS.row(
                    "one member stalls 5 to 30 s",
                    size,
                    runs,
                    deaths + " false deaths and " + suspicions + " false suspicions of others; the slow one seen dead"
                            + " in " + runsDeclaredDead + " runs, alive everywhere after each");
            assertThat(deaths).isZero();
        }
    }

    @Test
    void allMembersAreVisibleAfterAMassRestart() {
        for (int size : new int[] {3, 50}) {
            long maxMillis = 0;
            for (int seed = 1; seed <= 3 * SEEDS; seed++) {
                maxMillis = Math.max(maxMillis, Scenarios.massRestart(new SimCluster(seed, size).start()));
            }
            MEASUREMENTS.row(
                    "all restart at once (memberlist#311)",
                    size,
                    3 * SEEDS,
                    "every node sees every new run after at most " + MeasurementTable.seconds(maxMillis));
        }
    }

    @Test
    void aPartitionOfHalfAnHourHeals() {
        for (int size : SIZES) {
            runPartitionScenario(size);
        }
    }

    private void runPartitionScenario(int size) {
        SimCluster cluster = new SimCluster(7, size).start();
        int half = size / 2;
        cluster.network.link = (from, to) -> from.number < half == to.number < half;
        cluster.network.run(30 * 60_000);
        assertThat(cluster.nodes.get(0).stateOf(cluster.nodes.get(size - 1))).isEqualTo(MemberState.DEAD);
        assertThat(cluster.nodes.get(size - 1).stateOf(cluster.nodes.get(0))).isEqualTo(MemberState.DEAD);
        cluster.network.link = (from, to) -> true;
        long healMillis = cluster.runUntil(120_000, cluster::isConverged);
        MEASUREMENTS.row(
                "30 minutes of partition into halves",
                size,
                1,
                "all nodes see each other " + MeasurementTable.seconds(healMillis) + " after the heal");
        assertThat(healMillis).isLessThanOrEqualTo(60_000);
    }

    @Test
    void twentyPercentPacketLossCausesNoFalseDeaths() {
        for (int size : SIZES) {
            runPacketLossScenario(size, false);
        }
        runPacketLossScenario(50, true);
    }

    private void runPacketLossScenario(int size, boolean tcpFails) {
        SimCluster cluster = new SimCluster(11, size).start();
        FalsePositives falsePositives = new FalsePositives();
        cluster.network.observer = falsePositives;
        cluster.network.lossRate = 0.2;
        cluster.network.tcpFails = tcpFails;
        cluster.network.run(180_000);
        String scenario = "20 % of packets lost for 3 minutes" + (tcpFails ? ", TCP does not send again" : "");
        MEASUREMENTS.row(
                scenario,
                size,
                1,
                falsePositives.deaths + " deaths, " + falsePositives.suspicions
                        + " suspicions, summed over the members' tables");
        assertThat(falsePositives.deaths).isZero();
        SimNode victim = cluster.nodes.get(size - 1);
        falsePositives.faulty.add(victim);
        victim.kill();
        long detectionMillis = cluster.runUntil(120_000, () -> cluster.allSee(victim, MemberState.DEAD));
        MEASUREMENTS.row(
                "a real death amid it", size, 1, "dead everywhere after " + MeasurementTable.seconds(detectionMillis));
    }

    @Test
    void aOneWayLinkCausesNoFalseDeaths() {
        for (int size : SIZES) {
            SimCluster cluster = new SimCluster(13, size).start();
            FalsePositives falsePositives = new FalsePositives();
            cluster.network.observer = falsePositives;
            cluster.network.link = (from, to) -> !(from.number == 0 && to.number == 1);
            cluster.network.run(300_000);
            MEASUREMENTS.row(
                    "one link carries one way only for 5 minutes",
                    size,
                    1,
                    falsePositives.deaths + " deaths, " + falsePositives.suspicions + " suspicions");
            assertThat(falsePositives.deaths).isZero();
        }
    }

    @Test
    void aMemberThatReceivesNothingCausesNoFalseDeaths() {
        SimCluster cluster = new SimCluster(37, 50).start();
        SimNode inboundBlocked = cluster.nodes.get(7);
        FalsePositives falsePositives = new FalsePositives();
        falsePositives.faulty.add(inboundBlocked);
        cluster.network.observer = falsePositives;
        cluster.network.link = (from, to) -> to != inboundBlocked;
        cluster.network.run(180_000);
        MEASUREMENTS.row(
                "one member sends but hears nothing for 3 minutes",
                50,
                1,
                falsePositives.deaths + " false deaths and " + falsePositives.suspicions
                        + " false suspicions of others, summed over the members' tables; it is seen dead");
        assertThat(falsePositives.deaths).isZero();
        assertThat(cluster.allSee(inboundBlocked, MemberState.DEAD)).isTrue();
        cluster.network.link = (from, to) -> true;
        cluster.runUntil(60_000, cluster::isConverged);
    }

    @Test
    void aRestartAtTheSameAddressReplacesTheOldProcessWithoutFalseDeaths() {
        for (int size : SIZES) {
            SimCluster cluster = new SimCluster(17, size).start();
            SimNode restarted = cluster.nodes.get(size - 1);
            FalsePositives falsePositives = new FalsePositives();
            cluster.network.observer = falsePositives;
            restarted.kill();
            cluster.network.run(100);
            restarted.start(cluster.seeds);
            long convergenceMillis = cluster.runUntil(10_000, cluster::isConverged);
            MEASUREMENTS.row(
                    "restart at the same address",
                    size,
                    1,
                    "new run seen everywhere after " + MeasurementTable.seconds(convergenceMillis) + ", "
                            + falsePositives.deaths + " deaths");
            assertThat(convergenceMillis).isLessThanOrEqualTo(6_000);
            assertThat(falsePositives.deaths).isZero();
        }
    }

    @Test
    void aStuckProcessIsSeenAsDeadAndReturnsWhenItRecovers() {
        SimCluster cluster = new SimCluster(19, 3).start();
        SimNode stuck = cluster.nodes.get(2);
        stuck.applyEffects(stuck.gossip.onHealth(cluster.network.now(), false), null);
        stuck.acksTcp = false;
        cluster.runUntil(15_000, () -> cluster.allSee(stuck, MemberState.DEAD));
        stuck.acksTcp = true;
        stuck.applyEffects(stuck.gossip.onHealth(cluster.network.now(), true), null);
        long rejoinMillis = cluster.runUntil(40_000, cluster::isConverged);
        MEASUREMENTS.row(
                "a process whose loops are stuck",
                3,
                1,
                "seen dead; alive " + MeasurementTable.seconds(rejoinMillis) + " after");
    }

    @Test
    void aCopiedDiskIsRefusedWhileItsOriginalResponds() {
        SimCluster cluster = new SimCluster(23, 5).start();
        SimNode original = cluster.nodes.get(4);
        SimNode copy = copyOf(original, cluster);
        copy.startWithNonce(99, cluster.seeds, List.of());
        cluster.network.run(8_000);
        assertThat(copy.identityEffects)
                .anySatisfy(effect -> assertThat(effect).isInstanceOfSatisfying(Effect.Refused.class, refused -> {
                    assertThat(refused.known()).isEqualTo(original.process);
                    assertThat(refused.verdict()).isEqualTo(Effect.CloneVerdict.REFUSED);
                }));
        assertThat(original.identityEffects).noneMatch(effect -> effect instanceof Effect.Refused);
        assertThat(cluster.nodes)
                .filteredOn(node -> node != original && node != copy)
                .allMatch(node -> node.seesAlive(original));
        assertThat(cluster.nodes.stream().flatMap(node -> node.identityEffects.stream()))
                .anyMatch(effect -> effect instanceof Effect.IdentityConflict);
        MEASUREMENTS.row("cloned identity, original alive", 5, 1, "the copy is refused, the original stays a member");
    }

    /** The disk of a running process: the copy starts with a higher boot counter than the original has. */
    @Test
    void aCopyOfARunningDiskIsRefusedWhileItsOriginalResponds() {
        SimCluster cluster = new SimCluster(31, 5).start();
        SimNode original = cluster.nodes.get(1);
        SimNode copy = copyOf(original, cluster);
        copy.start(cluster.seeds);
        cluster.network.run(8_000);
        assertThat(copy.identityEffects)
                .anySatisfy(effect -> assertThat(effect).isInstanceOfSatisfying(Effect.Refused.class, refused -> {
                    assertThat(refused.known()).isEqualTo(original.process);
                    assertThat(refused.verdict()).isEqualTo(Effect.CloneVerdict.REFUSED);
                }));
        assertThat(original.identityEffects)
                .noneMatch(effect -> effect instanceof Effect.Refused || effect instanceof Effect.RestoredDiskDetected);
        assertThat(cluster.nodes)
                .filteredOn(node -> node != original && node != copy)
                .allMatch(node -> node.seesAlive(original));
        MEASUREMENTS.row("copy of a running disk", 5, 1, "the copy is refused, the original stays a member");
    }

    /** A node that moves without leaving first is treated as a copy until its old process is seen as dead. */
    @Test
    void aNodeThatMovedIsAcceptedOnceItsOldProcessIsSeenAsDead() {
        SimCluster cluster = new SimCluster(37, 5).start();
        SimNode old = cluster.nodes.get(4);
        old.kill();
        SimNode moved = copyOf(old, cluster);
        moved.start(cluster.seeds);
        long rejoinMillis =
                cluster.runUntil(30_000, () -> cluster.running().stream().allMatch(node -> node.seesAlive(moved)));
        assertThat(moved.identityEffects).noneMatch(effect -> effect instanceof Effect.Refused);
        MEASUREMENTS.row(
                "restart at another address, at once",
                5,
                1,
                "new run seen everywhere after " + MeasurementTable.seconds(rejoinMillis));
    }

    @Test
    void aRestoredProcessThatRaisesItsBootCounterIsNotReportedAsItsOwnCopy() {
        for (int raiseAfterMillis = 0; raiseAfterMillis < 10; raiseAfterMillis++) {
            SimCluster cluster = new SimCluster(29, 5).start();
            SimNode node = cluster.nodes.get(4);
            node.kill();
            node.startWithNonce(99, cluster.seeds, List.of());
            cluster.network.run(raiseAfterMillis);

            node.bootCounter++;
            node.applyEffects(node.gossip.onNewGeneration(cluster.network.now(), node.bootCounter, node.marks), null);
            cluster.network.run(8_000);

            assertThat(cluster.nodes.stream().flatMap(each -> each.identityEffects.stream()))
                    .noneMatch(effect -> effect instanceof Effect.IdentityConflict conflict
                            && conflict.known().nonce() == conflict.newProcess().nonce());
        }
    }

    @Test
    void aCopiedDiskCountsAsRestoredOnceItsOriginalIsDead() {
        SimCluster cluster = new SimCluster(29, 5).start();
        SimNode original = cluster.nodes.get(4);
        original.kill();
        cluster.runUntil(30_000, () -> cluster.allSee(original, MemberState.DEAD));
        SimNode copy = copyOf(original, cluster);
        copy.startWithNonce(99, cluster.seeds, List.of());
        cluster.network.run(3_000);
        Effect.Refused refused = copy.identityEffects.stream()
                .filter(Effect.Refused.class::isInstance)
                .map(Effect.Refused.class::cast)
                .findFirst()
                .orElseThrow();
        assertThat(refused.verdict()).isEqualTo(Effect.CloneVerdict.RESTORED);
        copy.bootCounter++;
        copy.marks = new DiskWatermarks(copy.marks.generation() + 1, 0, 0);
        copy.applyEffects(copy.gossip.onNewGeneration(cluster.network.now(), copy.bootCounter, copy.marks), null);
        long rejoinMillis = cluster.runUntil(
                20_000,
                () -> cluster.running().stream()
                        .allMatch(node -> node == copy
                                || node.gossip.findMember(copy.id).process.bootCounter() == copy.bootCounter));
        MEASUREMENTS.row(
                "cloned identity, original dead",
                5,
                1,
                "told that the disk counts as restored; a member " + MeasurementTable.seconds(rejoinMillis)
                        + " after raising its counters");
    }

    @Test
    void aNodeRestoredFromABackupLearnsOfItsHigherMarks() {
        SimCluster cluster = new SimCluster(31, 3).start();
        SimNode node = cluster.nodes.get(2);
        node.applyEffects(node.gossip.onMarks(cluster.network.now(), new DiskWatermarks(1, 20, 5_000)), null);
        cluster.network.run(40_000);
        node.kill();
        node.marks = new DiskWatermarks(1, 10, 100);
        node.start(cluster.seeds);
        cluster.network.run(3_000);
        assertThat(node.identityEffects)
                .anySatisfy(effect -> assertThat(effect)
                        .isInstanceOfSatisfying(
                                Effect.RestoredDiskDetected.class,
                                detected -> assertThat(
                                                detected.reported().marks().logSequence())
                                        .isEqualTo(5_000)));
        MEASUREMENTS.row(
                "a disk put back from a backup", 3, 1, "told of its greater log sequence at the first exchange");
    }

    private static SimNode copyOf(SimNode original, SimCluster cluster) {
        SimNode copy = cluster.network.add(100);
        copy.id = original.id;
        copy.bootCounter = original.bootCounter;
        copy.marks = original.marks;
        return copy;
    }
}
