package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.ScriptedFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.Refused;
import io.gramme.node.store.storage.Storage.Reserved;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SyncMode;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The requests that the engine rejects, and the faults that stop it. */
class EngineLimitsTest {
    private static Storage.ReserveOutcome reserve(EngineOnDisk disk, WriteKind kind, int bytes) {
        return disk.storage(EngineOnDisk.key("k")).reserve(kind, bytes);
    }

    @Test
    void refusesARecordThatIsTooLargeAtTheBound() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        assertThat(reserve(disk, WriteKind.ORDINARY, 64 << 10)).isInstanceOf(Reserved.class);
        assertThat(reserve(disk, WriteKind.ORDINARY, (64 << 10) + 1)).isEqualTo(new Refused(RefusalReason.TOO_LARGE));
    }

    @Test
    void aRecordLargerThanASegmentHasASegmentOfItsOwn() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        String large = "x".repeat(60_000);
        disk.put("large", large);
        disk.put("small", "y");
        EngineOnDisk next = new EngineOnDisk(disk.files.crash(Crash.syncedOnly()), 2);
        assertThat(next.get("large")).isEqualTo(large);
        assertThat(next.get("small")).isEqualTo("y");
    }

    @Test
    void completesAnAdmittedWriteIfThereIsNoInodeForTheNextSegment() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        disk.put("small", "y");
        disk.files.outOfInodes(true);
        String large = "x".repeat(20_000);
        List<String> durable = new ArrayList<>();
        disk.put("large", large, () -> durable.add("large"));
        disk.loops.pass(100);
        assertThat(disk.fatal).isEmpty();
        assertThat(durable).containsExactly("large");
        assertThat(reserve(disk, WriteKind.RELIEF, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));

        SimFiles crashed = disk.files.crash(Crash.syncedOnly());
        crashed.outOfInodes(false);
        assertThat(new EngineOnDisk(crashed, 2).get("large")).isEqualTo(large);
    }

    @Test
    void limitsOutstandingWritesUntilTheyAreCommittedOrReleased() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        Storage storage = disk.storage(EngineOnDisk.key("k"));
        List<Storage.Reservation> rooms = new ArrayList<>();
        Storage.ReserveOutcome outcome = storage.reserve(WriteKind.ORDINARY, 60_000);
        while (outcome instanceof Reserved reserved) {
            rooms.add(reserved.reservation());
            outcome = storage.reserve(WriteKind.ORDINARY, 60_000);
        }
        assertThat(outcome).isEqualTo(new Refused(RefusalReason.OVERLOADED));
        assertThat(rooms).hasSize((1 << 20) / 61_300);
        storage.release(rooms.remove(0));
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Reserved.class);
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Refused.class);
        rooms.forEach(room ->
                storage.write(room, Space.LIVE, EngineOnDisk.key("k"), EngineOnDisk.entry(new byte[9]), d -> {}));
        disk.loops.settle();
        assertThat(storage.reserve(WriteKind.ORDINARY, 60_000)).isInstanceOf(Reserved.class);
    }

    @Test
    void aFullDiskRefusesNewDataWhileReadsAndRemovalsGoOn() {
        SimFiles files = SimFiles.empty();
        LogSettings full = new LogSettings(
                SyncMode.GROUP,
                8 << 10,
                2 << 10,
                1 << 20,
                4 << 10,
                10,
                false,
                new LogSettings.DiskLimits(0.5, 2_500_000));
        EngineOnDisk disk = new EngineOnDisk(files, 1, EngineOnDisk.settings(2).withLog(full));
        disk.put("k", "v");
        files.capacity(8_000_000);
        int stored = 0;
        Storage.ReserveOutcome outcome = reserve(disk, WriteKind.ORDINARY, 3_000);
        while (outcome instanceof Reserved reserved && stored < 5_000) {
            disk.storage(EngineOnDisk.key("k")).release(reserved.reservation());
            disk.put("k" + stored++, "v".repeat(3_000));
            outcome = reserve(disk, WriteKind.ORDINARY, 3_000);
        }
        assertThat(disk.fatal).isEmpty();
        assertThat(outcome).isEqualTo(new Refused(RefusalReason.DISK_FULL));
        assertThat(disk.get("k")).isEqualTo("v");
        Storage.ReserveOutcome relief = reserve(disk, WriteKind.RELIEF, 0);
        assertThat(relief).isInstanceOf(Reserved.class);
        disk.storage(EngineOnDisk.key("k"))
                .remove(((Reserved) relief).reservation(), Space.LIVE, EngineOnDisk.key("k"), d -> {});
        disk.loops.settle();
        assertThat(disk.get("k")).isNull();
        disk.files.capacity(Long.MAX_VALUE / 4);
        disk.loops.pass(2_000);
        assertThat(reserve(disk, WriteKind.ORDINARY, 3_000)).isInstanceOf(Reserved.class);
        assertThat(disk.fatal).isEmpty();
    }

    /** Production settings; only the volume is small. */
    private static EngineOnDisk onVolumeOf(SimFiles files, long bytes) {
        files.capacity(bytes);
        EngineSettings production =
                EngineSettings.of(new Partitions(32), EngineOnDisk.settings(2).treeKey(), 2);
        return new EngineOnDisk(files, 1, production.fitting(bytes));
    }

    @Test
    void aSmallVolumeTakesWritesUpToItsWatermark() {
        for (long mebibytes : new long[] {100, 400, 2_000}) {
            SimFiles files = SimFiles.empty();
            EngineOnDisk disk = onVolumeOf(files, mebibytes << 20);
            assertThat(reserve(disk, WriteKind.ORDINARY, 1 << 20))
                    .as("%s MiB", mebibytes)
                    .isInstanceOf(Reserved.class);
            files.setOthersBytes((mebibytes << 20) * 91 / 100);
            disk.loops.pass(1_000);
            assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));
            assertThat(reserve(disk, WriteKind.RELIEF, 1)).isInstanceOf(Reserved.class);
        }
    }

    @Test
    void aSmallVolumeHoldsItsLiveDataHoweverOftenItIsOverwritten() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = onVolumeOf(files, 48L << 20);
        String value = "v".repeat(50_000);
        for (int i = 0; i < 3_000; i++) {
            disk.put("k" + i % 40, value + i);
            disk.loops.pass(5);
        }
        assertThat(disk.fatal).isEmpty();
        assertThat(disk.get("k39")).isEqualTo(value + 2_999);
        assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);
    }

    @Test
    void dataThatAFullDiskRejectsIsWrittenLater() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = onVolumeOf(files, 400L << 20);
        for (int i = 0; i < 500; i++) {
            disk.put("k" + i, "v".repeat(1_000));
        }
        files.setOthersBytes(400L << 20);
        disk.engine.flush();
        disk.loops.pass(5_000);
        assertThat(disk.fatal).isEmpty();
        assertThat(disk.get("k77")).hasSize(1_000);

        files.setOthersBytes(0);
        disk.loops.pass(5_000);
        assertThat(disk.fatal).isEmpty();
        assertThat(disk.engine.groups())
                .anySatisfy(group -> assertThat(group.index().runs()).isNotEmpty());
        assertThat(new EngineOnDisk(files.crash(Crash.syncedOnly()), 2).get("k77"))
                .hasSize(1_000);
    }

    @Test
    void aRunThatExhaustedTheDiskIsWrittenLater() {
        SimFiles files = SimFiles.empty();
        EngineSettings base = EngineOnDisk.settings(2);
        EngineOnDisk disk = new EngineOnDisk(
                files,
                1,
                new EngineSettings(
                        base.partitions(), base.treeKey(), 2, base.log(), base.merge(), 64 << 20, 64 << 20, 16, 0.6));
        Random random = new Random(1);
        for (int stored = 0; stored < 4_000; ) {
            String name = random.ints(1_000, '!', '~')
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            Key key = EngineOnDisk.key(name);
            if (Groups.ofPartition(EngineOnDisk.PARTITIONS.of(key)) == 0) {
                disk.put(Space.LIVE, key, new byte[] {'v'}, durability -> {});
                disk.loops.settle();
                stored++;
            }
        }
        long used = files.space().totalBytes() - files.space().freeBytes();
        files.capacity(used + (2 << 20));
        disk.engine.flush();
        disk.loops.pass(3_000);
        assertThat(disk.fatal).isEmpty();
        assertThat(disk.engine.groups().get(0).index().runs()).isEmpty();

        files.capacity(100 << 20);
        disk.loops.pass(3_000);
        assertThat(disk.engine.groups().get(0).index().runs()).isNotEmpty();
    }

    @Test
    void deletesOnAFullDiskDoNotFlushTheIndexConstantly() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = onVolumeOf(files, 8L << 30);
        for (int i = 0; i < 6_000; i++) {
            disk.put("k" + i, "v".repeat(100));
        }
        files.setOthersBytes((8L << 30) * 92 / 100);
        disk.loops.pass(2_000);
        for (int i = 0; i < 6_000; i++) {
            removeToFreeSpace(disk, "k" + i);
            disk.loops.pass(5);
        }
        assertThat(disk.engine.groups())
                .allSatisfy(group -> assertThat(group.index().runs())
                        .allSatisfy(run -> assertThat(Integer.parseInt(run, 16)).isLessThan(20)));
    }

    private static void removeToFreeSpace(EngineOnDisk disk, String name) {
        Reserved room = (Reserved) reserve(disk, WriteKind.RELIEF, 0);
        disk.storage(EngineOnDisk.key(name))
                .remove(room.reservation(), Space.LIVE, EngineOnDisk.key(name), durability -> {});
    }

    @Test
    void aFewDeletesOnAFullDiskFreeTheirSpaceWithinSeconds() {
        EngineOnDisk disk = onVolumeOf(SimFiles.empty(), 48L << 20);
        int stored = 0;
        while (reserve(disk, WriteKind.ORDINARY, 100_000) instanceof Reserved reserved) {
            disk.storage(EngineOnDisk.key("k")).release(reserved.reservation());
            disk.put("k" + stored++, "v".repeat(100_000));
            disk.loops.pass(5);
        }
        for (int i = 0; i < stored / 2; i++) {
            removeToFreeSpace(disk, "k" + i);
        }
        disk.loops.pass(15_000);
        assertThat(reserve(disk, WriteKind.ORDINARY, 100_000)).isInstanceOf(Reserved.class);
        assertThat(disk.fatal).isEmpty();
    }

    @Test
    void aDiskSuddenlyFilledByOtherProcessesStopsNoNodeAndLosesNoWrite() {
        for (SyncMode sync : SyncMode.values()) {
            SimFiles files = SimFiles.empty();
            files.capacity(400L << 20);
            EngineSettings small = EngineOnDisk.settings(2);
            EngineOnDisk disk =
                    new EngineOnDisk(files, 1, small.withLog(small.log().withSync(sync)));
            disk.put("before", "v");
            files.setOthersBytes(400L << 20);
            List<String> acknowledged = new ArrayList<>();
            disk.put("during", "v", () -> acknowledged.add("during"));
            disk.put("also", "v", () -> acknowledged.add("also"));
            disk.engine.compact((segments, bytes) -> {});
            disk.loops.pass(3_000);
            assertThat(disk.fatal).as("%s", sync).isEmpty();
            assertThat(acknowledged).isEmpty();

            files.setOthersBytes(0);
            disk.loops.pass(2_000);
            assertThat(disk.fatal).isEmpty();
            assertThat(acknowledged).containsExactlyInAnyOrder("during", "also");
            EngineOnDisk next = new EngineOnDisk(files.crash(Crash.syncedOnly()), 2);
            assertThat(next.get("during")).isEqualTo("v");
            assertThat(next.get("also")).isEqualTo("v");
        }
    }

    @Test
    void aLargeVolumeKeepsTheDefaultSettings() {
        EngineSettings production =
                EngineSettings.of(new Partitions(32), EngineOnDisk.settings(2).treeKey(), 2);
        assertThat(production.fitting(8L << 30)).isEqualTo(production);
    }

    @Test
    void detectsExternalDiskUseWithinASecondWhileIdle() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = onVolumeOf(files, 8L << 30);
        disk.put("k", "v");
        disk.loops.pass(10_000);
        assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);

        files.setOthersBytes(8L << 30);
        disk.loops.pass(1_000);
        assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.DISK_FULL));
        files.setOthersBytes(0);
        disk.loops.pass(1_000);
        assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isInstanceOf(Reserved.class);
    }

    @Test
    void anFsyncErrorStopsTheNodeAndNothingUnforcedIsAcknowledged() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = new EngineOnDisk(files, 1);
        disk.put("before", "v");
        ScriptedFaults faults = new ScriptedFaults();
        faults.failForceAfter(0);
        files.inject(faults);
        List<String> acknowledged = new ArrayList<>();
        disk.put("during", "v", () -> acknowledged.add("during"));
        disk.loops.settle();
        disk.put("after", "v", () -> acknowledged.add("after"));
        disk.loops.settle();
        assertThat(acknowledged).isEmpty();
        assertThat(disk.fatal).hasSize(1);
        assertThat(disk.fatal.get(0))
                .contains("could not be written or fsynced")
                .contains("injected fsync error");
        EngineOnDisk next = new EngineOnDisk(files.crash(Crash.syncedOnly()), 2);
        assertThat(next.get("before")).isEqualTo("v");
    }

    @Test
    void aShortWriteStopsTheNodeAndTheTornFrameIsCutOff() {
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = new EngineOnDisk(files, 1);
        disk.put("before", "v");
        ScriptedFaults faults = new ScriptedFaults();
        faults.failAppendAfter(50);
        files.inject(faults);
        disk.put("during", "v".repeat(200), () -> {
            throw new IllegalStateException("acknowledged");
        });
        disk.loops.settle();
        assertThat(disk.fatal).hasSize(1);
        EngineOnDisk next = new EngineOnDisk(files.crash(Crash.everything()), 2);
        assertThat(next.get("before")).isEqualTo("v");
        assertThat(next.get("during")).isNull();
        assertThat(next.logDamage).isEmpty();
    }

    @Test
    void intervalSyncAcknowledgesAsBufferedAndForcesWithinTheInterval() {
        LogSettings log = EngineOnDisk.settings(2).log().withSync(SyncMode.INTERVAL);
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = new EngineOnDisk(files, 1, EngineOnDisk.settings(2).withLog(log));
        List<Storage.Durability> reported = new ArrayList<>();
        disk.put(Space.LIVE, EngineOnDisk.key("k"), new byte[] {'v'}, reported::add);
        disk.loops.settle();
        assertThat(reported).containsExactly(Storage.Durability.BUFFERED);
        assertThat(new EngineOnDisk(files.image(Crash.syncedOnly()), 2).get("k"))
                .isNull();
        disk.loops.pass(10);
        assertThat(new EngineOnDisk(files.image(Crash.syncedOnly()), 3).get("k"))
                .isEqualTo("v");
    }

    /** Peers remember the reported log end, and treat a disk with a shorter log as an older copy (swarm seed 13173). */
    @Test
    void intervalSyncReportsOnlyALogEndThatSurvivesAPowerLoss() {
        LogSettings log = EngineOnDisk.settings(1).log().withSync(SyncMode.INTERVAL);
        SimFiles files = SimFiles.empty();
        EngineOnDisk disk = new EngineOnDisk(files, 1, EngineOnDisk.settings(1).withLog(log));
        for (int i = 0; i < 20; i++) {
            disk.put(Space.LIVE, EngineOnDisk.key("k"), new byte[] {'v'}, durability -> {});
            disk.loops.settle();
            long syncedEnd = disk.engine.syncedEnd();
            assertThat(new EngineOnDisk(files.image(Crash.syncedOnly()), 2, EngineOnDisk.settings(1))
                            .engine.openedEnd())
                    .isGreaterThanOrEqualTo(syncedEnd);
            disk.loops.pass(3);
        }
        assertThat(disk.engine.syncedEnd()).isGreaterThan(disk.engine.openedEnd());
    }

    @Test
    void twoProcessesOnOneDirectoryAreRefused() {
        SimFiles files = SimFiles.empty();
        new EngineOnDisk(files, 1);
        assertThatThrownBy(() -> new EngineOnDisk(files, 2)).hasMessageContaining("locked");
    }

    @Test
    void aDirectoryOfANewerFormatOrOfOtherPartitionsIsRefused() throws IOException {
        SimFiles files = SimFiles.empty();
        new EngineOnDisk(files, 1).close();
        EngineSettings other = new EngineSettings(
                new Partitions(64),
                EngineOnDisk.settings(2).treeKey(),
                2,
                LogSettings.DEFAULT,
                EngineOnDisk.settings(2).merge(),
                1,
                1,
                1,
                0);
        assertThatThrownBy(() -> new EngineOnDisk(files.image(Crash.everything()), 2, other))
                .hasMessageContaining("32 partitions, but the configuration has 64");
        new DurableCell(files, "", "MANIFEST")
                .write(ByteBuffer.allocate(4).putInt(2).array());
        assertThatThrownBy(() -> new EngineOnDisk(files.crash(Crash.everything()), 3))
                .hasMessageContaining("format 2, this version reads 1");
    }

    @Test
    void rejectsReadsAndWritesAfterClose() {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1);
        disk.put("k", "v");
        disk.close();
        assertThat(disk.read("k")).isInstanceOf(Storage.Unreadable.class);
        assertThat(reserve(disk, WriteKind.ORDINARY, 1)).isEqualTo(new Refused(RefusalReason.STOPPED));
    }
}
