package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node whose wall clock is far ahead of its peers' stamps no writes, and a wrong clock neither shortens nor extends a
 * TTL.
 */
class ClockSimTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private static PurgeScene scene(long seed) throws Exception {
        PurgeScene scene = PurgeScene.three(seed);
        scene.run(Duration.ofSeconds(10));
        return scene;
    }

    private static Process process(PurgeScene scene, int node) {
        return scene.nodes.get(node);
    }

    private static long peersOf(Process process) {
        return process.node.shards.get(0).clocks().wallMillis();
    }

    /** Returns how far the timestamp of a key's newest version is ahead of a correct clock. */
    private static long aheadMillis(PurgeScene scene, Key key, Process right) {
        KeyRecord held = Objects.requireNonNull(scene.storedRecord(1, key));
        long newest = held.siblings().stream()
                .mapToLong(sibling -> HybridClock.millis(sibling.hlc()))
                .max()
                .orElseThrow();
        return newest - right.clock.wallMillis();
    }

    @Test
    void everyNodeEstimatesTheClocksOfItsPeers() throws Exception {
        PurgeScene scene = scene(41);
        for (Process each : scene.nodes) {
            assertThat(peersOf(each) - each.clock.wallMillis()).isBetween(-50L, 50L);
        }
        process(scene, 1).clock.stepWall(4_000);
        process(scene, 2).clock.stepWall(4_000);
        scene.run(Duration.ofSeconds(10));
        assertThat(peersOf(process(scene, 0)) - process(scene, 0).clock.wallMillis())
                .isBetween(3_950L, 4_050L);
    }

    @Test
    void afterAClockJumpPeersStampItsWritesAndItRaisesAnAlarm() throws Exception {
        PurgeScene scene = scene(42);
        Process jumped = process(scene, 0);
        Process right = process(scene, 1);
        jumped.clock.stepWall(HOUR_MILLIS);
        for (int i = 0; i < 20; i++) {
            Key key = Key.of("cart", "k" + i);
            scene.put(0, key, "v");
            scene.run(Duration.ofMillis(200));
            assertThat(aheadMillis(scene, key, right)).as(key.toString()).isLessThan(HybridClock.FAR_AHEAD_MILLIS);
        }
        scene.run(Duration.ofSeconds(6));
        assertThat(jumped.alarms())
                .anyMatch(text -> text.matches("this node's clock is 3(600|599) s ahead of its peers.*"));
        assertThat(jumped.node.publisher().writeBlocks()).contains(WriteBlock.CLOCK);

        jumped.clock.stepWall(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(6));
        assertThat(jumped.node.publisher().writeBlocks()).doesNotContain(WriteBlock.CLOCK);
        scene.put(0, Key.of("cart", "again"), "v");
    }

    @Test
    void aSlowClockBlocksNoWritesAndAFastOneOnlyItsOwn() throws Exception {
        PurgeScene scene = scene(43);
        process(scene, 1).clock.stepWall(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(10));
        for (int node = 0; node < 3; node++) {
            assertThat(process(scene, node).node.publisher().writeBlocks())
                    .as("node " + node)
                    .isEmpty();
        }
        assertThat(process(scene, 1).alarms())
                .anyMatch(text -> text.matches("this node's clock is 3(600|599) s behind its peers.*"));
        assertThat(process(scene, 0).alarms()).noneMatch(text -> text.contains("clock"));
        process(scene, 1).clock.stepWall(2 * HOUR_MILLIS);
        scene.run(Duration.ofSeconds(10));
        assertThat(List.of(0, 1, 2))
                .filteredOn(node ->
                        process(scene, node).node.publisher().writeBlocks().contains(WriteBlock.CLOCK))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {-24 * HOUR_MILLIS, -600_000, -9_000, 9_000, 600_000, 24 * HOUR_MILLIS})
    void readsThroughANodeWithAWrongClockHonourTheTtl(long offsetMillis) throws Exception {
        PurgeScene scene = scene(51);
        Key key = Key.of("cart", "five minutes");
        scene.putExpiring(0, key, "v", Duration.ofMinutes(5));
        process(scene, 1).clock.stepWall(offsetMillis);
        assertThat(scene.get(1, key)).as("at once").containsExactly("v");
        scene.run(Duration.ofMinutes(4));
        assertThat(scene.get(1, key)).as("after four minutes").containsExactly("v");
        scene.run(Duration.ofMinutes(2));
        assertThat(scene.get(1, key)).as("after six minutes").isEmpty();
        assertThat(scene.get(0, key)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-24 * HOUR_MILLIS, -600_000, -9_000, 9_000})
    void writesThroughANodeWithAWrongClockExpireOnTime(long offsetMillis) throws Exception {
        PurgeScene scene = scene(52);
        byte[] bucket = "sessions".getBytes(StandardCharsets.UTF_8);
        BucketSettings minute = new BucketSettings(null, null, null, null, null, null, 60_000L, null, null);
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(bucket, minute, edited -> {}));
        process(scene, 1).clock.stepWall(offsetMillis);
        scene.run(Duration.ofSeconds(3));
        for (int i = 0; i < 10; i++) {
            scene.put(1, Key.of("sessions", "k" + i), "v");
        }
        scene.run(Duration.ofSeconds(55));
        for (int i = 0; i < 10; i++) {
            assertThat(scene.get(i % 3, Key.of("sessions", "k" + i))).containsExactly("v");
        }
        scene.run(Duration.ofSeconds(10));
        for (int i = 0; i < 10; i++) {
            assertThat(scene.get(i % 3, Key.of("sessions", "k" + i))).isEmpty();
        }
    }

    @Test
    void aNodeThatStartsWithAWrongClockNeverHidesLiveValues() throws Exception {
        for (int seed = 56; seed < 61; seed++) {
            PurgeScene scene = scene(seed);
            Key key = Key.of("cart", "five minutes");
            scene.putExpiring(0, key, "v", Duration.ofMinutes(5));
            scene.kill(1);
            scene.run(Duration.ofSeconds(2));
            Process again = scene.cluster.start(process(scene, 1).spec);
            again.clock.stepWall(600_000);
            scene.nodes.set(1, again);
            scene.cluster.runUntil("it serves", again.node::isReady);
            ReadResult first = scene.read(1, key, null);
            assertThat(first).as("seed %d", seed).isNotInstanceOf(ReadResult.NotFound.class);
        }
    }

    /** With a slow clock, the node's writes would always lose to older ones. */
    @Test
    void aNodeWithASlowClockStampsWritesWithClusterTime() throws Exception {
        PurgeScene scene = scene(53);
        byte[] bucket = "flags".getBytes(StandardCharsets.UTF_8);
        BucketSettings lww =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
        Node first = scene.nodes.get(0).node;
        first.control().execute(() -> first.bucketEditor(0).replace(bucket, lww, edited -> {}));
        process(scene, 1).clock.stepWall(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(3));
        for (int i = 0; i < 10; i++) {
            Key key = Key.of("flags", "k" + i);
            scene.put(1, key, "v");
            KeyRecord held = Objects.requireNonNull(scene.storedRecord(0, key));
            long stamped = HybridClock.millis(held.siblings().get(0).hlc());
            assertThat(process(scene, 0).clock.wallMillis() - stamped).isBetween(-1_000L, 1_000L);
        }
    }

    @Test
    void withOnePeerLeftExpiryUsesTheLastKnownClocks() throws Exception {
        PurgeScene scene = scene(54);
        process(scene, 1).clock.stepWall(-HOUR_MILLIS);
        scene.run(Duration.ofSeconds(10));
        scene.kill(2);
        scene.run(Duration.ofMinutes(3));
        Key key = Key.of("cart", "k");
        scene.putExpiring(0, key, "v", Duration.ofMinutes(1));
        assertThat(scene.get(1, key)).containsExactly("v");
        scene.run(Duration.ofSeconds(62));
        assertThat(scene.get(0, key)).isEmpty();
        assertThat(scene.get(1, key)).isEmpty();
    }

    /**
     * A purged key stays in the ledger for ten minutes, even if a clock jumps. Otherwise an older copy could resurrect
     * it.
     */
    @Test
    void aClockJumpDoesNotExpirePurgeLedgerEntries() throws Exception {
        PurgeScene scene = scene(55);
        Key key = Key.of("cart", "purged");
        scene.put(0, key, "v");
        KeyRecord old = Objects.requireNonNull(scene.storedRecord(1, key));
        scene.delete(0, key);
        scene.run(PurgeScene.LONG);
        assertThat(scene.isPurged(key)).isTrue();
        assertThat(scene.isListed(1, key)).isTrue();
        process(scene, 1).clock.stepWall(24 * HOUR_MILLIS);
        scene.run(Duration.ofMinutes(2));
        assertThat(scene.isListed(1, key)).isTrue();
        scene.deliverLate(0, 1, key, old);
        assertThat(scene.isPurged(key)).isTrue();
    }

    @Test
    void peerClockSamplesExpireAfterAMinute() throws Exception {
        PurgeScene scene = scene(44);
        scene.kill(1);
        scene.kill(2);
        scene.run(Duration.ofSeconds(50));
        assertThat(peersOf(process(scene, 0))).isPositive();
        scene.run(Duration.ofSeconds(20));
        assertThat(peersOf(process(scene, 0))).isEqualTo(PeerClocks.UNKNOWN);
    }
}
