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
    private static final EngineSettings SMALL_HEAP = EngineFixture.settings(2).withFlush(DELTA_BYTES, 1 << 20);
    /** The keys of one group, so that few writes fill many deltas. */
    private static final List<String> NAMES = IntStream.range(0, 2_000)
            .mapToObj(i -> "key" + i)
            .filter(name -> IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(EngineFixture.key(name))) == 0)
            .toList();

    private final Map<String, String> expected = new TreeMap<>();

    /** Overwrites and removes keys, compacts the log, and deletes the index. */
    private SimFiles withoutIndex() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.recording(), 1, SMALL_HEAP);
        Random random = new Random(2);
        for (int i = 0; i < 400; i++) {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            if (random.nextInt(5) == 0) {
                fixture.remove(name);
                expected.remove(name);
            } else {
                fixture.put(name, "value " + i);
                expected.put(name, "value " + i);
            }
        }
        compact(fixture);
        // The live records fit into one segment, so start a second.
        compact(fixture);
        return deleteIndex(fixture);
    }

    private static void compact(EngineFixture fixture) {
        fixture.engine.compact((segments, bytes) -> {});
        fixture.loops.settle();
    }

    private static SimFiles deleteIndex(EngineFixture fixture) throws IOException {
        fixture.close();
        for (String file : fixture.files.list(IndexGroups.directory(0))) {
            fixture.files.delete(IndexGroups.directory(0) + "/" + file);
        }
        return fixture.files.crash(Crash.everything());
    }

    private void assertComplete(EngineFixture fixture) {
        NAMES.forEach(name -> assertThat(fixture.get(name)).as(name).isEqualTo(expected.get(name)));
        assertThat(fixture.logDamage).isEmpty();
    }

    @Test
    void keepsTheDeltaWithinItsLimit() throws IOException {
        EngineFixture rebuilt = new EngineFixture(withoutIndex(), 3, SMALL_HEAP);

        assertThat(rebuilt.engine.groups().get(0).index().deltaBytes()).isLessThan(DELTA_BYTES);
        assertThat(rebuilt.engine.groups().get(0).index().runs()).hasSizeBetween(1, 3);
        assertComplete(rebuilt);
    }

    @Test
    void reportsEachSegment() throws IOException {
        SimFiles files = withoutIndex();
        int segments = files.list(SegmentFile.DIRECTORY).size();

        EngineFixture rebuilt = new EngineFixture(files, 3, SMALL_HEAP);

        assertThat(rebuilt.progress)
                .hasSizeGreaterThan(1)
                .isEqualTo(IntStream.range(0, segments)
                        .mapToObj(segmentsRead -> new RecoveryProgress(1, segmentsRead, segments, null))
                        .toList());
    }

    @Test
    void survivesACrashAfterEachDiskOperation() throws IOException {
        SimFiles files = withoutIndex();
        new EngineFixture(files, 3, SMALL_HEAP).put("another key", "value");

        for (int operations = 0; operations <= files.history().size(); operations++) {
            Crash crash = operations % 2 == 0 ? Crash.everything() : Crash.syncedOnly();
            assertComplete(new EngineFixture(files.atPrefix(operations).crash(crash), 4));
        }
    }

    @Test
    void doesNotReuseTheNamesOfLostRuns() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1, SMALL_HEAP.withFlush(1 << 20, 1 << 20));
        NAMES.forEach(name -> fixture.put(name, "value"));
        fixture.flush();
        List<String> lostRuns = fixture.engine.groups().get(0).index().runs();

        EngineFixture rebuilt = new EngineFixture(deleteIndex(fixture), 3, SMALL_HEAP.withFlush(8 << 10, 1 << 20));

        assertThat(rebuilt.engine.groups().get(0).index().runs()).isNotEmpty().doesNotContainAnyElementsOf(lostRuns);
    }

    @Test
    void theNextStartUsesTheRebuiltIndex() throws IOException {
        EngineFixture rebuilt = new EngineFixture(withoutIndex(), 3, SMALL_HEAP);
        rebuilt.put("another key", "value");

        EngineFixture restarted = new EngineFixture(rebuilt.files.crash(Crash.syncedOnly()), 4, SMALL_HEAP);

        assertThat(restarted.progress).isNotEmpty().allMatch(progress -> progress.rebuiltGroups() == 0);
        assertComplete(restarted);
    }

    @Test
    void aCrashRightAfterARebuildKeepsRecordsThatWereMovedOutOfALaterSegment() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1, SMALL_HEAP);
        fixture.put(NAMES.get(0), "x".repeat(1_000));
        compact(fixture);
        fixture.put(NAMES.get(1), "moved");
        fixture.put(NAMES.get(2), "x".repeat(1_000));
        fixture.put(NAMES.get(2), "new");
        compact(fixture);
        assertThat(SegmentFile.segments(fixture.files.list(SegmentFile.DIRECTORY)))
                .contains(1)
                .doesNotContain(2);
        EngineFixture rebuilt = new EngineFixture(deleteIndex(fixture), 3, SMALL_HEAP);

        EngineFixture restarted = new EngineFixture(rebuilt.files.crash(Crash.everything()), 4, SMALL_HEAP);

        assertThat(restarted.get(NAMES.get(1))).isEqualTo("moved");
    }

    @Test
    void continuesOnTheHeapIfTheDiskIsFull() throws IOException {
        SimFiles files = withoutIndex();
        files.setCapacity(files.space().totalBytes() - files.space().freeBytes() + 20_000);

        EngineFixture rebuilt = new EngineFixture(files, 3, SMALL_HEAP);

        assertComplete(rebuilt);
        assertThat(rebuilt.progress)
                .last()
                .extracting(RecoveryProgress::text)
                .asString()
                .contains("no space left");
    }

    @Test
    void aCopyOfAnOlderFrameDoesNotReplaceANewerOne() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1, SMALL_HEAP);
        String name = NAMES.get(0);
        fixture.put(name, "old");
        Frame old = new SegmentScan(fixture.files.open(SegmentFile.path(1)), 1, 0)
                .next()
                .detached();
        fixture.put(name, "new");
        ShardLog log = ((ShardStorage) fixture.storage(old.key())).log();
        log.reserve(old.frameBytes());
        log.appendMoved(old, new ShardLog.AppendReservation(old.frameBytes(), (position, durability) -> {}));
        fixture.flush();

        assertThat(new EngineFixture(deleteIndex(fixture), 3, SMALL_HEAP).get(name))
                .isEqualTo("new");
    }
}
