package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SyncMode;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Specific crash scenarios that lost or resurrected data in similar stores. */
@Tag("full")
class CrashScenariosTest {
    private static final String FILLER = "a value that is long enough to fill segments of a few kilobytes soon ";

    /** Queues the steps of background work, so that a test controls when compaction continues. */
    private static final class ManualThrottle implements BackgroundThrottle {
        final List<Runnable> pending = new ArrayList<>();
        boolean paused;

        @Override
        public void acquire(long bytes, Runnable next) {
            if (paused) {
                pending.add(next);
            } else {
                next.run();
            }
        }
    }

    private static void fill(EngineFixture fixture, String prefix, int keys, int round) {
        for (int i = 0; i < keys; i++) {
            fixture.put(prefix + i, FILLER + round + "/" + i);
        }
    }

    private static EngineFixture restartAfterPowerLoss(EngineFixture fixture) {
        return new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 99);
    }

    @Test
    void aRelocationAfterANewerPutDoesNotResurrectTheOldRecord() {
        for (long seed = 0; seed < 30; seed++) {
            EngineFixture fixture = new EngineFixture(SimFiles.empty(), seed);
            fill(fixture, "cold", 10, 0);
            // One record in each cold segment stays live while all others become obsolete.
            for (int round = 1; round < 12; round++) {
                fill(fixture, "hot", 40, round);
                // Not awaited: these overtake the relocation that runs meanwhile.
                for (int i = 0; i < 10; i++) {
                    int version = round;
                    fixture.put("cold" + i, FILLER + "newer " + version, () -> {});
                    fixture.loops.runSome(3);
                }
                fixture.flush();
            }
            fixture.loops.settle();
            EngineFixture restarted = restartAfterPowerLoss(fixture);
            for (int i = 0; i < 10; i++) {
                assertThat(restarted.get("cold" + i)).as("seed %s", seed).isEqualTo(FILLER + "newer 11");
            }
        }
    }

    @Test
    void anIdleGroupDoesNotPinTheReplayStart() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 3);
        Key idleKey = EngineFixture.key("quiet");
        fixture.put("quiet", "written once");
        int group = IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(idleKey));
        for (int i = 0; i < 4_000; i++) {
            Key key = EngineFixture.key("busy" + i % 50);
            if (IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(key)) != group) {
                fixture.put("busy" + i % 50, FILLER + i);
            }
        }
        assertThat(fixture.files.list("log")).doesNotContain("0000000001.seg").hasSizeLessThan(25);
        EngineFixture restarted = restartAfterPowerLoss(fixture);
        assertThat(restarted.get("quiet")).isEqualTo("written once");
        assertThat(restarted.logDamage).isEmpty();
    }

    @Test
    void aCorruptSyncedFrameIsReportedAndLaterFramesAreKept() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = new EngineFixture(files, 4);
        fixture.put("k", "acknowledged");
        long sizeBefore = size(files, "log/0000000001.seg");
        // Two batches reach the page cache under one fsync that never happens.
        Storage storage = fixture.storage(EngineFixture.key("k"));
        assertThat(storage).isNotNull();
        fixture.put("k", "torn", () -> {});
        fixture.loops.settle();
        long sizeAfter = size(files, "log/0000000001.seg");
        fixture.put("k", "beyond", () -> {});
        fixture.loops.settle();
        SimFiles damaged = corruptBetween(files, sizeBefore, sizeAfter);
        EngineFixture restarted = new EngineFixture(damaged, 5);
        // "beyond" was written after "torn" was durable, so this is reported as damage, and the readable frames are
        // kept.
        assertThat(restarted.logDamage).hasSize(1);
        assertThat(restarted.get("k")).isEqualTo("beyond");
    }

    private static SimFiles corruptBetween(SimFiles files, long from, long to) {
        try {
            files.flipBit("log/0000000001.seg", (from + to) / 2, 3);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return files.crash(Crash.everything());
    }

    private static long size(SimFiles files, String path) {
        try {
            return files.size(path);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void unsyncedFramesAfterATornOneAreTruncatedPermanently() {
        for (long seed = 0; seed < 200; seed++) {
            SimFiles files = SimFiles.empty();
            EngineFixture fixture = new EngineFixture(files, seed);
            fixture.put("k", "acknowledged");
            files.inject(new FailingFsync());
            for (int i = 0; i < 8; i++) {
                fixture.put("k" + i, FILLER.repeat(10) + i, () -> {});
            }
            fixture.loops.settle();
            EngineFixture restarted = new EngineFixture(files.crash(Crash.arbitrary(new SeededRandomness(seed))), seed);
            assertThat(restarted.logDamage).as("seed %s", seed).isEmpty();
            assertThat(restarted.get("k")).isEqualTo("acknowledged");
            List<String> recoveredValues = values(restarted);
            restarted.put("later", "x");
            EngineFixture restartedAgain = restartAfterPowerLoss(restarted);
            assertThat(restartedAgain.logDamage).as("seed %s", seed).isEmpty();
            assertThat(values(restartedAgain)).isEqualTo(recoveredValues);
        }
    }

    /** Makes fsyncs fail, so that a commit stays in the page cache and nothing is acknowledged. */
    private static final class FailingFsync implements DiskFaults {
        @Override
        public boolean failsForce(String path) {
            throw new IllegalStateException("the process dies inside fsync");
        }
    }

    private static List<String> values(EngineFixture fixture) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            values.add(String.valueOf(fixture.get("k" + i)));
        }
        return values;
    }

    @Test
    void aDamagedRunIsRebuiltAndRemovedKeysStayRemovedThoughTheirRemovalsWereCompacted() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 6);
        // The old records are in segments that are kept, because most of their other frames are live.
        for (int i = 0; i < 120; i++) {
            fixture.put("kept" + i, FILLER + "0/" + i);
            if (i % 6 == 0) {
                fixture.put("gone" + i / 6, FILLER + "0/" + i);
            }
        }
        // Their removals are in segments that compaction deletes, because those have no other live frames.
        for (int round = 1; round < 20; round++) {
            fill(fixture, "hot", 60, round);
            fixture.remove("gone" + round);
        }
        fixture.remove("gone0");
        for (int round = 20; round < 30; round++) {
            fill(fixture, "hot", 60, round);
            fixture.flush();
        }
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            for (String name : fixture.files.list(IndexGroups.directory(group))) {
                if (name.contains(".")) {
                    fixture.files.flipBit(IndexGroups.directory(group) + "/" + name, 20, 1);
                }
            }
        }
        EngineFixture restarted = restartAfterPowerLoss(fixture);
        assertThat(restarted.indexDamage).isNotEmpty();
        assertThat(restarted.files.list("log")).contains("0000000001.seg").doesNotContain("0000000012.seg");
        for (int i = 0; i < 20; i++) {
            assertThat(restarted.get("gone" + i)).as("gone%s", i).isNull();
            assertThat(restarted.get("kept" + i)).isEqualTo(FILLER + "0/" + i);
        }
        assertThat(restarted.get("hot7")).isEqualTo(FILLER + "29/7");
        restarted.flush();
        EngineFixture restartedAgain = restartAfterPowerLoss(restarted);
        assertThat(restartedAgain.indexDamage).isEmpty();
        assertThat(restartedAgain.get("gone3")).isNull();
        assertThat(restartedAgain.get("kept3")).isEqualTo(FILLER + "0/3");
    }

    @Test
    void pausedCompactionKeepsTheSourceUntilEveryManifestIsPastIt() throws IOException {
        ManualThrottle throttle = new ManualThrottle();
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 8, EngineFixture.settings(2), throttle);
        fill(fixture, "cold", 5, 0);
        throttle.paused = true;
        for (int round = 1; round < 10; round++) {
            fill(fixture, "hot", 40, round);
        }
        fixture.flush();
        EngineFixture restarted = restartAfterPowerLoss(fixture);
        for (int i = 0; i < 5; i++) {
            assertThat(restarted.get("cold" + i)).isEqualTo(FILLER + "0/" + i);
        }
        assertThat(restarted.storage(EngineFixture.key("cold1")).header(KeySpace.LIVE, EngineFixture.key("cold1")))
                .isInstanceOf(Storage.HeaderFound.class);
    }

    /** Commits stay in the page cache until a segment is full or an fsync is requested. */
    private static EngineSettings withRareFsyncs(int segmentBytes) {
        LogSettings log = EngineFixture.settings(2).log();
        return EngineFixture.settings(2)
                .withLog(new LogSettings(
                        SyncMode.INTERVAL,
                        segmentBytes,
                        log.batchBytes(),
                        log.outstandingBytes(),
                        log.maxPayloadBytes(),
                        60_000,
                        log.preallocate(),
                        log.disk()));
    }

    /** The log's fsync fails, as it does when power is lost before it completes. */
    private static final class FailingLogFsync implements DiskFaults {
        @Override
        public boolean failsForce(String path) {
            return path.startsWith("log/");
        }
    }

    @Test
    void aRelocatedSegmentStaysUntilItsCopiesAreDurable() {
        ManualThrottle throttle = new ManualThrottle();
        throttle.paused = true;
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 9, withRareFsyncs(8 << 10), throttle);
        fill(fixture, "cold", 5, 0);
        fill(fixture, "hot", 60, 1);
        fixture.flush();
        // When the second segment is full, the live frames of the first are copied, but not synced.
        fill(fixture, "hot", 60, 2);
        assertThat(throttle.pending).as("the relocation is in progress").isNotEmpty();
        fixture.files.inject(new FailingLogFsync());
        throttle.paused = false;
        throttle.pending.forEach(Runnable::run);
        fixture.loops.settle();
        assertThat(fixture.fatalErrors)
                .as("the fsync of the copies was attempted")
                .hasSize(1);
        EngineFixture restarted = restartAfterPowerLoss(fixture);
        for (int i = 0; i < 5; i++) {
            assertThat(restarted.get("cold" + i)).isEqualTo(FILLER + "0/" + i);
        }
    }

    /** The state in a cell must never be ahead of the log (swarm seed 1182). */
    @Test
    void forcedWritesSurviveAPowerLossUnderIntervalSync() {
        for (long seed = 0; seed < 30; seed++) {
            EngineFixture fixture = new EngineFixture(SimFiles.empty(), seed, withRareFsyncs(64 << 10));
            Key key = EngineFixture.key("key");
            fixture.put("key", "old");
            boolean[] forced = new boolean[1];
            // More than two batches, so that the last is still queued when the fsync is requested.
            for (int i = 0; i < 60; i++) {
                fixture.put(KeySpace.LIVE, key, (FILLER + i).getBytes(StandardCharsets.UTF_8), durability -> {});
            }
            fixture.put("key", "forced", () -> {});
            fixture.storage(key).force(() -> forced[0] = true);
            while (!forced[0]) {
                assertThat(fixture.loops.runOne()).as("seed %s", seed).isTrue();
            }
            SimFiles afterForce = fixture.files.crash(Crash.syncedOnly());
            assertThat(new EngineFixture(afterForce, 99).get("key"))
                    .as("seed %s", seed)
                    .isEqualTo("forced");
        }
    }
}
