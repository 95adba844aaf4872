package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.clocks.PeerClocks;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose wall clock is far ahead of its peers' does not timestamp writes, and a wrong clock neither shortens nor
 * extends a TTL.
 */
@Tag("full")
class ClockSimTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private static PurgeFixture startCluster(long seed) throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(seed);
        fixture.run(Duration.ofSeconds(10));
        return fixture;
    }

    private static Process process(PurgeFixture fixture, int node) {
        return fixture.nodes.get(node);
    }

    private static long peerWallMillis(Process process) {
        return process.node.shards.get(0).clocks().wallMillis();
    }

    /** Returns how far the timestamp of a key's newest version is ahead of a correct clock. */
    private static long aheadMillis(PurgeFixture fixture, Key key, Process correctNode) {
        KeyRecord stored = Objects.requireNonNull(fixture.storedRecord(1, key));
        long newestMillis = stored.siblings().stream()
                .mapToLong(sibling -> HybridClock.millis(sibling.hlc()))
                .max()
                .orElseThrow();
        return newestMillis - correctNode.clock.wallMillis();
    }

    @Test
    void everyNodeEstimatesTheClocksOfItsPeers() throws Exception {
        PurgeFixture fixture = startCluster(41);
        for (Process peer : fixture.nodes) {
            assertThat(peerWallMillis(peer) - peer.clock.wallMillis()).isBetween(-50L, 50L);
        }
        process(fixture, 1).clock.stepWall(4_000);
        process(fixture, 2).clock.stepWall(4_000);
        fixture.run(Duration.ofSeconds(10));
        assertThat(peerWallMillis(process(fixture, 0))
                        - process(fixture, 0).clock.wallMillis())
                .isBetween(3_950L, 4_050L);
    }

    @Test
    void afterAClockJumpPeersTimestampItsWritesAndItRaisesAnAlarm() throws Exception {
        PurgeFixture fixture = startCluster(42);
        Process jumped = process(fixture, 0);
        Process correctNode = process(fixture, 1);
        jumped.clock.stepWall(HOUR_MILLIS);
        for (int i = 0; i < 20; i++) {
            Key key = Key.of("cart", "k" + i);
            fixture.put(0, key, "v");
            fixture.run(Duration.ofMillis(200));
            assertThat(aheadMillis(fixture, key, correctNode))
                    .as(key.toString())
                    .isLessThan(HybridClock.FAR_AHEAD_MILLIS);
        }
        fixture.run(Duration.ofSeconds(6));
        assertThat(jumped.alarms())
                .anyMatch(text -> text.matches("this node's clock is 3(600|599) s ahead of its peers.*"));
        assertThat(jumped.node.publisher().writeBlocks()).contains(WriteBlock.CLOCK_AHEAD);

        jumped.clock.stepWall(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(6));
        assertThat(jumped.node.publisher().writeBlocks()).doesNotContain(WriteBlock.CLOCK_AHEAD);
        fixture.put(0, Key.of("cart", "again"), "v");
    }

    @Test
    void aSlowClockBlocksNoWritesAndAFastOneOnlyItsOwn() throws Exception {
        PurgeFixture fixture = startCluster(43);
        process(fixture, 1).clock.stepWall(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(10));
        for (int node = 0; node < 3; node++) {
            assertThat(process(fixture, node).node.publisher().writeBlocks())
                    .as("node " + node)
                    .isEmpty();
        }
        assertThat(process(fixture, 1).alarms())
                .anyMatch(text -> text.matches("this node's clock is 3(600|599) s behind its peers.*"));
        assertThat(process(fixture, 0).alarms()).noneMatch(text -> text.contains("clock"));
        process(fixture, 1).clock.stepWall(2 * HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(10));
        assertThat(List.of(0, 1, 2))
                .filteredOn(node ->
                        process(fixture, node).node.publisher().writeBlocks().contains(WriteBlock.CLOCK_AHEAD))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {-24 * HOUR_MILLIS, -600_000, -9_000, 9_000, 600_000, 24 * HOUR_MILLIS})
    void readsThroughANodeWithAWrongClockHonourTheTtl(long offsetMillis) throws Exception {
        PurgeFixture fixture = startCluster(51);
        Key key = Key.of("cart", "five minutes");
        fixture.putExpiring(0, key, "v", Duration.ofMinutes(5));
        process(fixture, 1).clock.stepWall(offsetMillis);
        assertThat(fixture.get(1, key)).as("at once").containsExactly("v");
        fixture.run(Duration.ofMinutes(4));
        assertThat(fixture.get(1, key)).as("after four minutes").containsExactly("v");
        fixture.run(Duration.ofMinutes(2));
        assertThat(fixture.get(1, key)).as("after six minutes").isEmpty();
        assertThat(fixture.get(0, key)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-24 * HOUR_MILLIS, -600_000, -9_000, 9_000})
    void writesThroughANodeWithAWrongClockExpireOnTime(long offsetMillis) throws Exception {
        PurgeFixture fixture = startCluster(52);
        byte[] bucket = "sessions".getBytes(StandardCharsets.UTF_8);
        BucketSettings oneMinuteTtl = new BucketSettings(null, null, null, null, null, null, 60_000L, null, null);
        Node first = fixture.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(bucket, oneMinuteTtl, Deadline.NONE, edited -> {}));
        process(fixture, 1).clock.stepWall(offsetMillis);
        fixture.run(Duration.ofSeconds(3));
        for (int i = 0; i < 10; i++) {
            fixture.put(1, Key.of("sessions", "k" + i), "v");
        }
        fixture.run(Duration.ofSeconds(55));
        for (int i = 0; i < 10; i++) {
            assertThat(fixture.get(i % 3, Key.of("sessions", "k" + i))).containsExactly("v");
        }
        fixture.run(Duration.ofSeconds(10));
        for (int i = 0; i < 10; i++) {
            assertThat(fixture.get(i % 3, Key.of("sessions", "k" + i))).isEmpty();
        }
    }

    @Test
    void aNodeThatStartsWithAWrongClockNeverHidesLiveValues() throws Exception {
        for (int seed = 56; seed < 61; seed++) {
            PurgeFixture fixture = startCluster(seed);
            Key key = Key.of("cart", "five minutes");
            fixture.putExpiring(0, key, "v", Duration.ofMinutes(5));
            fixture.kill(1);
            fixture.run(Duration.ofSeconds(2));
            Process restarted = fixture.cluster.start(process(fixture, 1).spec);
            restarted.clock.stepWall(600_000);
            fixture.nodes.set(1, restarted);
            fixture.cluster.runUntil("it serves", restarted.node::isReady);
            ReadResult firstRead = fixture.read(1, key, null);
            assertThat(firstRead).as("seed %d", seed).isNotInstanceOf(ReadResult.NotFound.class);
        }
    }

    /** With a slow clock, the node's writes would always lose to older ones. */
    @Test
    void aNodeWithASlowClockTimestampsWritesWithClusterTime() throws Exception {
        PurgeFixture fixture = startCluster(53);
        byte[] bucket = "flags".getBytes(StandardCharsets.UTF_8);
        BucketSettings lww =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
        Node first = fixture.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(bucket, lww, Deadline.NONE, edited -> {}));
        process(fixture, 1).clock.stepWall(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(3));
        for (int i = 0; i < 10; i++) {
            Key key = Key.of("flags", "k" + i);
            fixture.put(1, key, "v");
            KeyRecord stored = Objects.requireNonNull(fixture.storedRecord(0, key));
            long timestampMillis = HybridClock.millis(stored.siblings().get(0).hlc());
            assertThat(process(fixture, 0).clock.wallMillis() - timestampMillis).isBetween(-1_000L, 1_000L);
        }
    }

    @Test
    void withOnePeerLeftExpiryUsesTheLastKnownClocks() throws Exception {
        PurgeFixture fixture = startCluster(54);
        process(fixture, 1).clock.stepWall(-HOUR_MILLIS);
        fixture.run(Duration.ofSeconds(10));
        fixture.kill(2);
        fixture.run(Duration.ofMinutes(3));
        Key key = Key.of("cart", "k");
        fixture.putExpiring(0, key, "v", Duration.ofMinutes(1));
        assertThat(fixture.get(1, key)).containsExactly("v");
        fixture.run(Duration.ofSeconds(62));
        assertThat(fixture.get(0, key)).isEmpty();
        assertThat(fixture.get(1, key)).isEmpty();
    }

    /**
     * A purged key stays in the ledger for ten minutes, even if a clock jumps. Otherwise an older copy could resurrect
     * it.
     */
    @Test
    void aClockJumpDoesNotExpirePurgeLedgerEntries() throws Exception {
        PurgeFixture fixture = startCluster(55);
        Key key = Key.of("cart", "purged");
        fixture.put(0, key, "v");
        KeyRecord oldRecord = Objects.requireNonNull(fixture.storedRecord(1, key));
        fixture.delete(0, key);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(key)).isTrue();
        assertThat(fixture.isInLedger(1, key)).isTrue();
        process(fixture, 1).clock.stepWall(24 * HOUR_MILLIS);
        fixture.run(Duration.ofMinutes(2));
        assertThat(fixture.isInLedger(1, key)).isTrue();
        fixture.deliverLate(0, 1, key, oldRecord);
        assertThat(fixture.isPurged(key)).isTrue();
    }

    @Test
    void aNodeThatHasNotJoinedFollowsACorrectionOfTheMembersClocks() throws Exception {
        PurgeFixture fixture = startCluster(45);
        List<Process> members = List.copyOf(fixture.nodes);
        members.forEach(member -> member.clock.stepWall(HOUR_MILLIS));
        fixture.nodes.add(
                fixture.cluster.start(new Spec("n4", PurgeFixture.PORTS.get(3), PurgeFixture.PORTS.subList(0, 3))));
        fixture.run(Duration.ofSeconds(10));
        members.forEach(member -> member.clock.stepWall(-HOUR_MILLIS));
        fixture.run(Duration.ofSeconds(10));

        Key key = Key.of("cart", "five minutes");
        fixture.putExpiring(0, key, "v", Duration.ofMinutes(5));
        assertThat(process(fixture, 3).node.shards.get(0).records())
                .as("the store of a node that has not joined")
                .isNull();
        assertThat(fixture.get(3, key)).containsExactly("v");
    }

    @Test
    void peerClockSamplesExpireAfterAMinute() throws Exception {
        PurgeFixture fixture = startCluster(44);
        fixture.kill(1);
        fixture.kill(2);
        fixture.run(Duration.ofSeconds(50));
        assertThat(peerWallMillis(process(fixture, 0))).isPositive();
        fixture.run(Duration.ofSeconds(20));
        assertThat(peerWallMillis(process(fixture, 0))).isEqualTo(PeerClocks.UNKNOWN);
    }
}
