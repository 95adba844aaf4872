package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    static List<String> takeSnapshot(EngineFixture fixture, String name) {
        List<String> results = new ArrayList<>();
        fixture.engine.snapshot(name, List.of(), new Engine.SnapshotListener() {
            @Override
            public void onTaken(String directory) {
                results.add(directory);
            }

            @Override
            public void onFailed(IOException failure) {
                results.add("failed: " + failure.getMessage());
            }
        });
        return results;
    }

    private static void fill(EngineFixture fixture, int round) {
        for (int i = 0; i < 120; i++) {
            fixture.put("k" + i, "a value long enough to fill segments, round " + round + " of key " + i);
        }
    }

    /** A copy of a linked segment's live records would take space and free none. */
    @Test
    void compactionOnAFullDiskLeavesTheSegmentsOfASnapshotAlone() throws IOException {
        int diskBytes = 32 << 20;
        SimFiles files = SimFiles.empty();
        files.setCapacity(diskBytes);
        EngineSettings small = EngineFixture.settings(1);
        EngineFixture fixture = new EngineFixture(
                files,
                1,
                EngineSettings.of(small.partitions(), small.treeKey(), 1).scaledToVolume(diskBytes));
        IntStream.range(0, 200).forEach(i -> fixture.put("k" + i, "v".repeat(100_000)));
        List<String> results = takeSnapshot(fixture, "first");
        fixture.flush();
        assertThat(results).containsExactly("snapshots/first");
        IntStream.range(0, 200).filter(i -> i % 3 == 0).forEach(i -> fixture.remove("k" + i));
        fixture.flush();

        files.setOtherUsageBytes(files.space().freeBytes() - diskBytes / 11);
        long freeBytes = files.space().freeBytes();
        fixture.loops.advance(120_000);

        assertThat(files.space().freeBytes()).isGreaterThan(freeBytes - 100_000);
        fixture.engine.deleteSnapshot("first", () -> {}, failure -> results.add(failure.toString()));
        fixture.loops.advance(120_000);
        assertThat(files.space().freeBytes()).isGreaterThan(freeBytes + 2_000_000);
    }

    @Test
    void aSnapshotContainsTheDurableDataAndIgnoresLaterChanges() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1);
        fill(fixture, 0);
        fill(fixture, 1);
        List<String> snapshotResults = takeSnapshot(fixture, "first");
        // Writes, flushes and compaction continue while files are linked; an active segment would grow under its link.
        for (int round = 2; round < 12; round++) {
            fill(fixture, round);
        }
        fixture.flush();
        assertThat(snapshotResults).containsExactly("snapshots/first");
        SimFiles target = SimFiles.empty();
        Restore.copy(fixture.files, "snapshots/first", target);
        EngineFixture restored = new EngineFixture(target.crash(Crash.syncedOnly()), 2);
        assertThat(restored.engine.wasRestored()).isTrue();
        assertThat(restored.logDamage).isEmpty();
        assertThat(restored.indexDamage).isEmpty();
        for (int i = 0; i < 120; i++) {
            assertThat(restored.get("k" + i)).contains("of key " + i).doesNotContain("round 0 ");
        }
        restored.engine.clearMarkers();
        // A node raises its generation again if a peer reports a later one than the snapshot.
        restored.engine.clearMarkers();
        EngineFixture restarted = new EngineFixture(restored.files.crash(Crash.syncedOnly()), 3);
        assertThat(restarted.engine.wasRestored()).isFalse();
        assertThat(fixture.engine.wasRestored()).isFalse();
    }

    @Test
    void deletesASnapshotWithoutFreeInodesButNotWhileItIsWritten() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 4);
        fill(fixture, 0);
        List<String> results = new ArrayList<>();
        List<String> snapshotResults = takeSnapshot(fixture, "s");
        fixture.engine.deleteSnapshot("s", () -> results.add("deleted"), e -> results.add(e.getMessage()));
        fixture.loops.settle();
        assertThat(snapshotResults).containsExactly("snapshots/s");
        assertThat(results).singleElement().asString().contains("is being written");

        fixture.files.setOutOfInodes(true);
        fixture.engine.deleteSnapshot("s", () -> results.add("deleted"), error -> results.add(error.getMessage()));
        fixture.loops.settle();
        assertThat(results).endsWith("deleted");
        fixture.files.setOutOfInodes(false);
        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 5);
        assertThat(restarted.engine.snapshots()).isEmpty();
        assertThat(restarted.get("k0")).endsWith("round 0 of key 0");
    }

    @Test
    void aCorruptOrIncompleteSnapshotIsNotRestored() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 4);
        fill(fixture, 0);
        takeSnapshot(fixture, "s");
        fixture.loops.settle();
        SimFiles incomplete = fixture.files.crashImage(Crash.syncedOnly());
        incomplete.delete("snapshots/s/SNAPSHOT");
        SimFiles target = SimFiles.empty();
        assertThatThrownBy(() -> Restore.copy(incomplete, "snapshots/s", target))
                .hasMessageContaining("no complete snapshot");
        assertThat(target.list(""))
                .as("the corrected command needs an empty directory")
                .isEmpty();
        fixture.files.flipBit("snapshots/s/log/0000000001.seg", 700, 2);
        assertThatThrownBy(() -> Restore.copy(fixture.files, "snapshots/s", target))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("checksum");
        assertThatThrownBy(() -> Restore.copy(fixture.files, "snapshots/s", target))
                .hasMessageContaining("an earlier restore did not finish");
    }

    @Test
    void rejectsADuplicateSnapshotName() {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 5);
        fill(fixture, 0);
        takeSnapshot(fixture, "s");
        fixture.loops.settle();
        List<String> second = takeSnapshot(fixture, "s");
        fixture.loops.settle();
        assertThat(second).singleElement().asString().startsWith("failed: snapshots/s already exists;");
    }
}
