package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.log.SegmentScan;
import io.gramme.node.store.storage.log.ShardLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rebuilds an index that is much larger than the deltas may be. */
class IndexRebuildTest {
    private static final int DELTA_BYTES = 1 << 10;
    private static final EngineSettings SMALL_HEAP = EngineOnDisk.settings(2).withFlush(DELTA_BYTES, 1 << 20);
    /** The keys of one group, so that few writes fill many deltas. */
    private static final List<String> NAMES = IntStream.range(0, 2_000)
            .mapToObj(i -> "key" + i)
            .filter(name -> Groups.ofPartition(EngineOnDisk.PARTITIONS.of(EngineOnDisk.key(name))) == 0)
            .toList();

    private final Map<String, String> expected = new TreeMap<>();

    /** Overwrites and removes keys, compacts the log, and deletes the index. */
    private SimFiles withoutIndex() throws IOException {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.recording(), 1, SMALL_HEAP);
        Random random = new Random(2);
        for (int i = 0; i < 400; i++) {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            if (random.nextInt(5) == 0) {
                disk.remove(name);
                expected.remove(name);
            } else {
                disk.put(name, "value " + i);
                expected.put(name, "value " + i);
            }
        }
        compact(disk);
        // The live records fit into one segment, so start a second.
        compact(disk);
        return deleteIndex(disk);
    }

    private static void compact(EngineOnDisk disk) {
        disk.engine.compact((segments, bytes) -> {});
        disk.loops.settle();
    }

    private static SimFiles deleteIndex(EngineOnDisk disk) throws IOException {
        disk.close();
        for (String file : disk.files.list(Groups.directory(0))) {
            disk.files.delete(Groups.directory(0) + "/" + file);
        }
        return disk.files.crash(Crash.everything());
    }

    private void assertComplete(EngineOnDisk disk) {
        NAMES.forEach(name -> assertThat(disk.get(name)).as(name).isEqualTo(expected.get(name)));
        assertThat(disk.logDamage).isEmpty();
    }

    @Test
    void keepsTheDeltaWithinItsLimit() throws IOException {
        EngineOnDisk rebuilt = new EngineOnDisk(withoutIndex(), 3, SMALL_HEAP);

        assertThat(rebuilt.engine.groups().get(0).index().deltaBytes()).isLessThan(DELTA_BYTES);
        assertThat(rebuilt.engine.groups().get(0).index().runs()).hasSizeBetween(1, 3);
        assertComplete(rebuilt);
    }

    @Test
    void reportsEachSegment() throws IOException {
        SimFiles files = withoutIndex();
        int segments = files.list(SegmentFile.DIRECTORY).size();

        EngineOnDisk rebuilt = new EngineOnDisk(files, 3, SMALL_HEAP);

        assertThat(rebuilt.progress)
                .hasSizeGreaterThan(1)
                .isEqualTo(IntStream.range(0, segments)
                        .mapToObj(read -> new RecoveryProgress(1, read, segments, null))
                        .toList());
    }

    @Test
    void survivesACrashAfterEachDiskOperation() throws IOException {
        SimFiles files = withoutIndex();
        new EngineOnDisk(files, 3, SMALL_HEAP).put("another key", "value");

        for (int operations = 0; operations <= files.history().size(); operations++) {
            Crash crash = operations % 2 == 0 ? Crash.everything() : Crash.syncedOnly();
            assertComplete(new EngineOnDisk(files.atPrefix(operations).crash(crash), 4));
        }
    }

    @Test
    void doesNotReuseTheNamesOfLostRuns() throws IOException {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1, SMALL_HEAP.withFlush(1 << 20, 1 << 20));
        NAMES.forEach(name -> disk.put(name, "value"));
        disk.flush();
        List<String> lost = disk.engine.groups().get(0).index().runs();

        EngineOnDisk rebuilt = new EngineOnDisk(deleteIndex(disk), 3, SMALL_HEAP.withFlush(8 << 10, 1 << 20));

        assertThat(rebuilt.engine.groups().get(0).index().runs()).isNotEmpty().doesNotContainAnyElementsOf(lost);
    }

    @Test
    void theNextStartUsesTheRebuiltIndex() throws IOException {
        EngineOnDisk rebuilt = new EngineOnDisk(withoutIndex(), 3, SMALL_HEAP);
        rebuilt.put("another key", "value");

        EngineOnDisk next = new EngineOnDisk(rebuilt.files.crash(Crash.syncedOnly()), 4, SMALL_HEAP);

        assertThat(next.progress).isNotEmpty().allMatch(progress -> progress.rebuiltGroups() == 0);
        assertComplete(next);
    }

    @Test
    void aCrashRightAfterARebuildKeepsRecordsThatWereMovedOutOfALaterSegment() throws IOException {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1, SMALL_HEAP);
        disk.put(NAMES.get(0), "x".repeat(1_000));
        compact(disk);
        disk.put(NAMES.get(1), "moved");
        disk.put(NAMES.get(2), "x".repeat(1_000));
        disk.put(NAMES.get(2), "new");
        compact(disk);
        assertThat(SegmentFile.segments(disk.files.list(SegmentFile.DIRECTORY)))
                .contains(1)
                .doesNotContain(2);
        EngineOnDisk rebuilt = new EngineOnDisk(deleteIndex(disk), 3, SMALL_HEAP);

        EngineOnDisk next = new EngineOnDisk(rebuilt.files.crash(Crash.everything()), 4, SMALL_HEAP);

        assertThat(next.get(NAMES.get(1))).isEqualTo("moved");
    }

    @Test
    void continuesOnTheHeapIfTheDiskIsFull() throws IOException {
        SimFiles files = withoutIndex();
        files.capacity(files.space().totalBytes() - files.space().freeBytes() + 20_000);

        EngineOnDisk rebuilt = new EngineOnDisk(files, 3, SMALL_HEAP);

        assertComplete(rebuilt);
        assertThat(rebuilt.progress)
                .last()
                .extracting(RecoveryProgress::text)
                .asString()
                .contains("no space left");
    }

    @Test
    void aCopyOfAnOlderFrameDoesNotReplaceANewerOne() throws IOException {
        EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1, SMALL_HEAP);
        String name = NAMES.get(0);
        disk.put(name, "old");
        Frame old = new SegmentScan(disk.files.open(SegmentFile.path(1)), 1, 0)
                .next()
                .detached();
        disk.put(name, "new");
        ShardLog log = ((ShardStorage) disk.storage(old.key())).log();
        log.reserve(old.frameBytes());
        log.move(old, new ShardLog.Grant(old.frameBytes(), (position, durability) -> {}));
        disk.flush();

        assertThat(new EngineOnDisk(deleteIndex(disk), 3, SMALL_HEAP).get(name)).isEqualTo("new");
    }
}
