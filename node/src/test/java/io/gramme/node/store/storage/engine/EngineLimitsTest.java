package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.Refused;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SyncMode;
import io.gramme.node.store.tree.TreeKey;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that the engine rejects, and the faults that stop it. */
@Tag("full")
class EngineLimitsTest {
    private static Storage.ReserveOutcome reserve(EngineFixture fixture, WriteKind kind, int bytes) {
        return fixture.storage(EngineFixture.key("k")).reserve(kind, bytes);
    }

    @Test
    void rejectsARecordOneByteOverTheLimit() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 64 << 10)).isInstanceOf(Reserved.class);
        assertThat(reserve(fixture, WriteKind.ORDINARY, (64 << 10) + 1))
                .isEqualTo(new Refused(RefusalReason.TOO_LARGE));
    }

    @Test
    void aRecordLargerThanASegmentHasASegmentOfItsOwn() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        String large = "x".repeat(60_000);
        fixture.put("large", large);
        fixture.put("small", "y");
        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 2);
        assertThat(restarted.get("large")).isEqualTo(large);
        assertThat(restarted.get("small")).isEqualTo("y");
    }

    @Test
    void completesAnAdmittedWriteIfThereIsNoInodeForTheNextSegment() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        fixture.put("small", "y");
        fixture.files.setOutOfInodes(true);
        String large = "x".repeat(20_000);
        List<String> durable = new ArrayList<>();
        fixture.put("large", large, () -> durable.add("large"));
        fixture.loops.advance(100);
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(durable).containsExactly("large");
        assertThat(reserve(fixture, WriteKind.RELIEF, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));

        SimFiles crashed = fixture.files.crash(Crash.syncedOnly());
        crashed.setOutOfInodes(false);
        assertThat(new EngineFixture(crashed, 2).get("large")).isEqualTo(large);
    }

    @Test
    void limitsOutstandingWritesUntilTheyAreCommittedOrReleased() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        Storage storage = fixture.storage(EngineFixture.key("k"));
        List<Storage.Reservation> reservations = new ArrayList<>();
        Storage.ReserveOutcome outcome = storage.reserve(WriteKind.ORDINARY, 60_000);
        while (outcome instanceof Reserved reserved) {
            reservations.add(reserved.reservation());
            outcome = storage.reserve(WriteKind.ORDINARY, 60_000);
        }
        assertThat(outcome).isEqualTo(new Refused(RefusalReason.OVERLOADED));
        assertThat(reservations).hasSize((1 << 20) / 61_300);
        storage.release(reservations.remove(0));
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Reserved.class);
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Refused.class);
        reservations.forEach(reservation -> storage.write(
                reservation, KeySpace.LIVE, EngineFixture.key("k"), EngineFixture.entry(new byte[9]), d -> {}));
        fixture.loops.settle();
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Reserved.class);
    }

    @Test
    void aFullDiskRejectsNewDataButServesReadsAndRemovals() {
        SimFiles files = SimFiles.empty();
        LogSettings logSettings = new LogSettings(
                SyncMode.GROUP,
                8 << 10,
                2 << 10,
                1 << 20,
                4 << 10,
                10,
                false,
                new LogSettings.DiskLimits(0.5, 2_500_000));
        EngineFixture fixture =
                new EngineFixture(files, 1, EngineFixture.settings(2).withLog(logSettings));
        fixture.put("k", "v");
        files.setCapacity(8_000_000);
        int stored = 0;
        Storage.ReserveOutcome outcome = reserve(fixture, WriteKind.ORDINARY, 3_000);
        while (outcome instanceof Reserved reserved && stored < 5_000) {
            fixture.storage(EngineFixture.key("k")).release(reserved.reservation());
            fixture.put("k" + stored++, "v".repeat(3_000));
            outcome = reserve(fixture, WriteKind.ORDINARY, 3_000);
        }
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(outcome).isEqualTo(new Refused(RefusalReason.DISK_FULL));
        assertThat(fixture.get("k")).isEqualTo("v");
        Storage.ReserveOutcome reliefOutcome = reserve(fixture, WriteKind.RELIEF, 0);
        assertThat(reliefOutcome).isInstanceOf(Reserved.class);
        fixture.storage(EngineFixture.key("k"))
                .remove(((Reserved) reliefOutcome).reservation(), KeySpace.LIVE, EngineFixture.key("k"), d -> {});
        fixture.loops.settle();
        assertThat(fixture.get("k")).isNull();
        fixture.files.setCapacity(Long.MAX_VALUE / 4);
        fixture.loops.advance(2_000);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 3_000)).isInstanceOf(Reserved.class);
        assertThat(fixture.fatalErrors).isEmpty();
    }

    /** Production settings; only the volume is small. */
    private static EngineFixture onVolumeOf(SimFiles files, long bytes) {
        files.setCapacity(bytes);
        EngineSettings production =
                EngineSettings.of(new Partitions(32), EngineFixture.settings(2).treeKey(), 2);
        return new EngineFixture(files, 1, production.scaledToVolume(bytes));
    }

    @Test
    void aSmallVolumeAcceptsWritesUpToItsWatermark() {
        for (long mebibytes : new long[] {100, 400, 2_000}) {
            SimFiles files = SimFiles.empty();
            EngineFixture fixture = onVolumeOf(files, mebibytes << 20);
            assertThat(reserve(fixture, WriteKind.ORDINARY, 1 << 20))
                    .as("%s MiB", mebibytes)
                    .isInstanceOf(Reserved.class);
            files.setOtherUsageBytes((mebibytes << 20) * 91 / 100);
            fixture.loops.advance(1_000);
            assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));
            assertThat(reserve(fixture, WriteKind.RELIEF, 1)).isInstanceOf(Reserved.class);
        }
    }

    @Test
    void repeatedOverwritesDoNotFillASmallVolume() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = onVolumeOf(files, 48L << 20);
        String value = "v".repeat(50_000);
        for (int i = 0; i < 3_000; i++) {
            fixture.put("k" + i % 40, value + i);
            fixture.loops.advance(5);
        }
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(fixture.get("k39")).isEqualTo(value + 2_999);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);
    }

    @Test
    void dataThatAFullDiskRejectsIsWrittenLater() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = onVolumeOf(files, 400L << 20);
        for (int i = 0; i < 500; i++) {
            fixture.put("k" + i, "v".repeat(1_000));
        }
        files.setOtherUsageBytes(400L << 20);
        fixture.engine.flush();
        fixture.loops.advance(5_000);
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(fixture.get("k77")).hasSize(1_000);

        files.setOtherUsageBytes(0);
        fixture.loops.advance(5_000);
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(fixture.engine.groups())
                .anySatisfy(group -> assertThat(group.index().runs()).isNotEmpty());
        assertThat(new EngineFixture(files.crash(Crash.syncedOnly()), 2).get("k77"))
                .hasSize(1_000);
    }

    @Test
    void aRunThatExhaustedTheDiskIsWrittenLater() {
        SimFiles files = SimFiles.empty();
        EngineSettings base = EngineFixture.settings(2);
        EngineFixture fixture = new EngineFixture(
                files,
                1,
                new EngineSettings(
                        base.partitions(),
                        base.treeKey(),
                        2,
                        base.log(),
                        base.mergePolicy(),
                        64 << 20,
                        64 << 20,
                        16,
                        0.6,
                        600_000));
        Random random = new Random(1);
        for (int stored = 0; stored < 4_000; ) {
            String name = random.ints(1_000, '!', '~')
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            Key key = EngineFixture.key(name);
            if (IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(key)) == 0) {
                fixture.put(KeySpace.LIVE, key, new byte[] {'v'}, durability -> {});
                fixture.loops.settle();
                stored++;
            }
        }
        long usedBytes = files.space().totalBytes() - files.space().freeBytes();
        files.setCapacity(usedBytes + (2 << 20));
        fixture.engine.flush();
        fixture.loops.advance(3_000);
        assertThat(fixture.fatalErrors).isEmpty();
        assertThat(fixture.engine.groups().get(0).index().runs()).isEmpty();

        files.setCapacity(100 << 20);
        fixture.loops.advance(3_000);
        assertThat(fixture.engine.groups().get(0).index().runs()).isNotEmpty();
    }

    @Test
    void deletesOnAFullDiskDoNotFlushTheIndexConstantly() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = onVolumeOf(files, 8L << 30);
        for (int i = 0; i < 6_000; i++) {
            fixture.put("k" + i, "v".repeat(100));
        }
        files.setOtherUsageBytes((8L << 30) * 92 / 100);
        fixture.loops.advance(2_000);
        for (int i = 0; i < 6_000; i++) {
            removeToFreeSpace(fixture, "k" + i);
            fixture.loops.advance(5);
        }
        assertThat(fixture.engine.groups())
                .allSatisfy(group -> assertThat(group.index().runs())
                        .allSatisfy(run -> assertThat(Integer.parseInt(run, 16)).isLessThan(20)));
    }

    private static void removeToFreeSpace(EngineFixture fixture, String name) {
        Reserved reserved = (Reserved) reserve(fixture, WriteKind.RELIEF, 0);
        fixture.storage(EngineFixture.key(name))
                .remove(reserved.reservation(), KeySpace.LIVE, EngineFixture.key(name), durability -> {});
    }

    @Test
    void aFewDeletesOnAFullDiskFreeTheirSpaceWithinSeconds() {
        EngineFixture fixture = onVolumeOf(SimFiles.empty(), 48L << 20);
        int stored = 0;
        while (reserve(fixture, WriteKind.ORDINARY, 100_000) instanceof Reserved reserved) {
            fixture.storage(EngineFixture.key("k")).release(reserved.reservation());
            fixture.put("k" + stored++, "v".repeat(100_000));
            fixture.loops.advance(5);
        }
        for (int i = 0; i < stored / 2; i++) {
            removeToFreeSpace(fixture, "k" + i);
        }
        fixture.loops.advance(15_000);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 100_000)).isInstanceOf(Reserved.class);
        assertThat(fixture.fatalErrors).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void anAppendIsRepeatedForAWhileIfTheFullDiskHasSpaceAgain(int fullAppends) {
        SimFiles files = SimFiles.empty();
        files.setCapacity(400L << 20);
        EngineFixture fixture = new EngineFixture(files, 1);
        files.inject(new DiskFaults() {
            private int appends;

            @Override
            public int bytesAppended(String path, int bytes) {
                files.setOtherUsageBytes(appends++ < fullAppends ? 400L << 20 : 0);
                return bytes;
            }

            @Override
            public boolean failsSpaceQuery() {
                files.setOtherUsageBytes(0);
                return false;
            }
        });
        List<String> acknowledged = new ArrayList<>();

        fixture.put("key", "v", () -> acknowledged.add("key"));
        fixture.loops.advance(2_000);

        assertThat(acknowledged).hasSize(fullAppends == 1 ? 1 : 0);
        assertThat(fixture.fatalErrors).hasSize(fullAppends == 1 ? 0 : 1);
    }

    @Test
    void theLogLeavesRoomForARestartOnADiskThatIsSuddenlyAlmostFull() throws IOException {
        SimFiles files = SimFiles.empty();
        files.setCapacity(400L << 20);
        EngineFixture fixture =
                new EngineFixture(files, 1, EngineSettings.of(EngineFixture.PARTITIONS, new TreeKey(1, 2), 1));
        fixture.put("before", "v");
        files.setOtherUsageBytes(files.space().freeBytes() - (200 << 10));

        List<String> acknowledged = new ArrayList<>();
        for (int i = 0; acknowledged.size() == i; i++) {
            fixture.put("key" + i, "v".repeat(1_000), () -> acknowledged.add("key"));
            fixture.loops.advance(1);
        }

        assertThat(files.space().freeBytes()).isBetween(48L << 10, 66L << 10);
    }

    /** With a few bytes left, the first append is partly written before it fails. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aDiskSuddenlyFilledByOtherProcessesStopsNoNodeAndLosesNoWrite(int freeBytes) throws IOException {
        for (SyncMode sync : SyncMode.values()) {
            SimFiles files = SimFiles.empty();
            files.setCapacity(400L << 20);
            EngineSettings small = EngineFixture.settings(2);
            EngineFixture fixture =
                    new EngineFixture(files, 1, small.withLog(small.log().withSync(sync)));
            fixture.put("before", "v");
            files.setOtherUsageBytes(files.space().freeBytes() - freeBytes);
            List<String> acknowledged = new ArrayList<>();
            fixture.put("during", "v", () -> acknowledged.add("during"));
            fixture.put("also", "v", () -> acknowledged.add("also"));
            fixture.engine.compact((segments, bytes) -> {});
            fixture.loops.advance(3_000);
            assertThat(fixture.fatalErrors).as("%s", sync).isEmpty();
            assertThat(acknowledged).isEmpty();

            files.setOtherUsageBytes(0);
            fixture.loops.advance(2_000);
            assertThat(fixture.fatalErrors).isEmpty();
            assertThat(acknowledged).containsExactlyInAnyOrder("during", "also");
            EngineFixture restarted = new EngineFixture(files.crash(Crash.syncedOnly()), 2);
            assertThat(restarted.get("during")).isEqualTo("v");
            assertThat(restarted.get("also")).isEqualTo("v");
        }
    }

    @Test
    void aLargeVolumeKeepsTheDefaultSettings() {
        EngineSettings production =
                EngineSettings.of(new Partitions(32), EngineFixture.settings(2).treeKey(), 2);
        assertThat(production.scaledToVolume(8L << 30)).isEqualTo(production);
    }

    @Test
    void detectsExternalDiskUseWithinASecondWhileIdle() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = onVolumeOf(files, 8L << 30);
        fixture.put("k", "v");
        fixture.loops.advance(10_000);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);

        files.setOtherUsageBytes(8L << 30);
        fixture.loops.advance(1_000);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));
        files.setOtherUsageBytes(0);
        fixture.loops.advance(1_000);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);
    }

    @Test
    void anFsyncErrorStopsTheNodeAndNothingUnforcedIsAcknowledged() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = new EngineFixture(files, 1);
        fixture.put("before", "v");
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        files.inject(faults);
        List<String> acknowledged = new ArrayList<>();
        fixture.put("during", "v", () -> acknowledged.add("during"));
        fixture.loops.settle();
        fixture.put("after", "v", () -> acknowledged.add("after"));
        fixture.loops.settle();
        assertThat(acknowledged).isEmpty();
        assertThat(fixture.fatalErrors).hasSize(1);
        assertThat(fixture.fatalErrors.get(0))
                .contains("could not be written or fsynced")
                .contains("injected fsync error");
        EngineFixture restarted = new EngineFixture(files.crash(Crash.syncedOnly()), 2);
        assertThat(restarted.get("before")).isEqualTo("v");
    }

    @Test
    void aShortWriteStopsTheNodeAndTheTornFrameIsTruncated() {
        SimFiles files = SimFiles.empty();
        EngineFixture fixture = new EngineFixture(files, 1);
        fixture.put("before", "v");
        ScriptedFaults faults = new ScriptedFaults();
        faults.failAppendAfter(50);
        files.inject(faults);
        fixture.put("during", "v".repeat(200), () -> {
            throw new IllegalStateException("acknowledged");
        });
        fixture.loops.settle();
        assertThat(fixture.fatalErrors).hasSize(1);
        EngineFixture restarted = new EngineFixture(files.crash(Crash.everything()), 2);
        assertThat(restarted.get("before")).isEqualTo("v");
        assertThat(restarted.get("during")).isNull();
        assertThat(restarted.logDamage).isEmpty();
    }

    @Test
    void intervalSyncAcknowledgesAsBufferedAndForcesWithinTheInterval() {
        LogSettings log = EngineFixture.settings(2).log().withSync(SyncMode.INTERVAL);
        SimFiles files = SimFiles.empty();
        EngineFixture fixture =
                new EngineFixture(files, 1, EngineFixture.settings(2).withLog(log));
        List<Storage.Durability> reported = new ArrayList<>();
        fixture.put(KeySpace.LIVE, EngineFixture.key("k"), new byte[] {'v'}, reported::add);
        fixture.loops.settle();
        assertThat(reported).containsExactly(Storage.Durability.BUFFERED);
        assertThat(new EngineFixture(files.crashImage(Crash.syncedOnly()), 2).get("k"))
                .isNull();
        fixture.loops.advance(10);
        assertThat(new EngineFixture(files.crashImage(Crash.syncedOnly()), 3).get("k"))
                .isEqualTo("v");
    }

    /** Peers remember the reported log end, and treat a disk with a shorter log as an older copy (swarm seed 13173). */
    @Test
    void intervalSyncReportsOnlyALogEndThatSurvivesAPowerLoss() {
        LogSettings log = EngineFixture.settings(1).log().withSync(SyncMode.INTERVAL);
        SimFiles files = SimFiles.empty();
        EngineFixture fixture =
                new EngineFixture(files, 1, EngineFixture.settings(1).withLog(log));
        for (int i = 0; i < 20; i++) {
            fixture.put(KeySpace.LIVE, EngineFixture.key("k"), new byte[] {'v'}, durability -> {});
            fixture.loops.settle();
            long syncedEnd = fixture.engine.syncedEnd();
            assertThat(new EngineFixture(files.crashImage(Crash.syncedOnly()), 2, EngineFixture.settings(1))
                            .engine.logEndAtOpen())
                    .isGreaterThanOrEqualTo(syncedEnd);
            fixture.loops.advance(3);
        }
        assertThat(fixture.engine.syncedEnd()).isGreaterThan(fixture.engine.logEndAtOpen());
    }

    @Test
    void twoProcessesOnOneDirectoryAreRefused() {
        SimFiles files = SimFiles.empty();
        new EngineFixture(files, 1);
        assertThatThrownBy(() -> new EngineFixture(files, 2)).hasMessageContaining("locked");
    }

    @Test
    void rejectsADirectoryWithANewerFormatOrAnotherPartitionCount() throws IOException {
        SimFiles files = SimFiles.empty();
        new EngineFixture(files, 1).close();
        EngineSettings other = new EngineSettings(
                new Partitions(64),
                EngineFixture.settings(2).treeKey(),
                2,
                LogSettings.DEFAULT,
                EngineFixture.settings(2).mergePolicy(),
                1,
                1,
                1,
                0,
                600_000);
        assertThatThrownBy(() -> new EngineFixture(files.crashImage(Crash.everything()), 2, other))
                .hasMessageContaining("32 partitions, but the configuration has 64");
        new DurableCell(files, "", "MANIFEST")
                .write(ByteBuffer.allocate(4).putInt(2).array());
        assertThatThrownBy(() -> new EngineFixture(files.crash(Crash.everything()), 3))
                .hasMessageContaining("format 2, this version reads 1");
    }

    @Test
    void rejectsReadsAndWritesAfterClose() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        fixture.put("k", "v");
        fixture.close();
        assertThat(fixture.read("k")).isInstanceOf(Storage.Unreadable.class);
        assertThat(reserve(fixture, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.STOPPED));
    }
}
