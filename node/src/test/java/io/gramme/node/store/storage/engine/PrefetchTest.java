package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineOnDisk.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The prefetcher of a real engine, on a disk whose uncached reads take a millisecond. */
class PrefetchTest {
    private static final int KEYS = 30;
    /** A page each, so that reading one record does not cache the next. */
    private static final String VALUE = "v".repeat(5_000);

    private final SlowReads time = new SlowReads();
    private final EngineOnDisk disk = open(SimFiles.empty());
    private final Prefetcher prefetcher = disk.engine.storage(0).prefetcher();
    private final List<String> done = new ArrayList<>();

    @BeforeEach
    void fillAndEvict() {
        for (int i = 0; i < KEYS; i++) {
            disk.put("key" + i, VALUE);
        }
        disk.flush();
        disk.files.slowDown(time);
        disk.get("key0");
    }

    private void finishReads() {
        while (!disk.readers.isEmpty()) {
            disk.readers.remove(0).run();
            disk.loops.settle();
        }
    }

    @Test
    void probesOnlyAfterASlowReadAndStopsWhenAllIsCached() {
        for (int i = 0; i < ShardPrefetcher.PROBES_AFTER_MISS; i++) {
            prefetcher.mustWait(key("key0"), Part.RECORD);
        }
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();

        // The last round of probes found nothing, so the next needs two slow reads.
        disk.get("key1");
        assertThat(prefetcher.mustWait(key("key2"), Part.RECORD)).isFalse();
        disk.get("key3");

        assertThat(prefetcher.mustWait(key("key2"), Part.RECORD)).isTrue();
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();
    }

    @Test
    void slowReadsOfCachedDataStartProbesLessAndLessOften() {
        int[] probes = {0};
        ShardPrefetcher preempted = new ShardPrefetcher(
                (key, part) -> {
                    probes[0]++;
                    return null;
                },
                Runnable::run,
                Runnable::run);
        int reads = 100_000;
        for (int i = 0; i < reads; i++) {
            preempted.mustWait(key("key0"), Part.RECORD);
            preempted.onRead(i % 100 == 0 ? 1_000_000 : 1_000);
        }
        assertThat(probes[0]).isBetween(reads / 20, reads / 10);
    }

    @Test
    void aPrefetchedReadWaitsForNeitherTheIndexNorTheLog() {
        disk.close();
        EngineOnDisk next = open(disk.files);
        disk.files.pageCache().evictAll();

        next.engine.storage(0).prefetcher().whenCached(key("key1"), Part.RECORD, 0, () -> {
            long before = time.nanos;
            done.add(next.get("key1"));
            assertThat(time.nanos).isEqualTo(before);
        });
        for (int read = 0; read < 2; read++) {
            assertThat(done).isEmpty();
            next.readers.remove(0).run();
            next.loops.settle();
        }

        assertThat(done).containsExactly(VALUE);
    }

    @Test
    void prefetchesTheHintOfAKeyWithoutALiveRecord() {
        Key hinted = key("hinted");
        disk.put(Space.HINT, hinted, new byte[5_000], durability -> {});
        disk.loops.settle();
        disk.files.pageCache().evictAll();

        prefetcher.whenCached(hinted, Part.RECORD, 0, () -> done.add("hint"));
        finishReads();

        long before = time.nanos;
        assertThat(done).containsExactly("hint");
        assertThat(disk.engine.storage(0).read(Space.HINT, hinted)).isInstanceOf(Storage.Found.class);
        assertThat(time.nanos).isEqualTo(before);
    }

    @Test
    void tasksOfOneKeyKeepTheirOrderAndShareTheRead() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> done.add("first"));
        disk.get("key1");

        assertThat(prefetcher.mustWait(key("key1"), Part.HEADER)).isTrue();
        prefetcher.whenCached(key("key1"), Part.HEADER, 0, () -> done.add("second"));
        assertThat(disk.readers).hasSize(1);
        finishReads();

        assertThat(done).containsExactly("first", "second");
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();
    }

    @Test
    void runsTasksInOrderWithoutWaitingWhenTooMuchIsHeld() {
        for (int i = 0; i < 31; i++) {
            String name = "task" + i;
            prefetcher.whenCached(key("key1"), Part.RECORD, 1 << 20, () -> done.add(name));
        }
        assertThat(done).isEmpty();

        prefetcher.whenCached(key("key1"), Part.RECORD, 1 << 20, () -> done.add("task31"));

        List<String> all = IntStream.range(0, 32).mapToObj(i -> "task" + i).toList();
        assertThat(done).isEqualTo(all);
        finishReads();
        assertThat(done).isEqualTo(all);
    }

    @Test
    void readsTheCurrentRecordIfCompactionDeletesTheSegmentMeanwhile() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> done.add(disk.get("key1")));
        List<String> before = disk.files.list(SegmentFile.DIRECTORY);
        for (int i = 0; i < KEYS; i++) {
            disk.put("key" + i, "new");
        }
        disk.engine.compact((segments, bytes) -> {});
        disk.loops.settle();
        assertThat(disk.files.list(SegmentFile.DIRECTORY)).doesNotContainAnyElementsOf(before.subList(0, 4));

        finishReads();

        assertThat(done).containsExactly("new");
    }

    @Test
    void aBatchReadsAFewRecordsAtATime() {
        List<Key> keys = IntStream.range(0, KEYS).mapToObj(i -> key("key" + i)).toList();

        prefetcher.whenAllCached(() -> keys, () -> done.add("batch"));

        assertThat(disk.readers).hasSize(ShardPrefetcher.READS_PER_BATCH);
        finishReads();
        assertThat(done).containsExactly("batch");
        assertThat(keys).noneMatch(key -> prefetcher.mustWait(key, Part.RECORD));
    }

    @Test
    void dropsWaitingTasksWhenTheStoreCloses() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> done.add("late"));

        disk.close();
        finishReads();

        assertThat(done).isEmpty();
    }

    private EngineOnDisk open(SimFiles files) {
        EngineMeter meter = new EngineMeter(time, () -> new StorageMetrics() {});
        return new EngineOnDisk(files, 1, EngineOnDisk.settings(1), BackgroundThrottle.UNLIMITED, meter);
    }

    /** A clock that only uncached reads advance. */
    private static final class SlowReads implements DiskLatency, Clock {
        long nanos;

        @Override
        public void onAccess(Access access, String path, long bytes) {
            nanos += access == Access.UNCACHED_READ ? 1_000_000 : 0;
        }

        @Override
        public int cachedPages() {
            return 10_000;
        }

        @Override
        public long nowNanos() {
            return nanos;
        }

        @Override
        public long doneNanos() {
            return nanos;
        }

        @Override
        public long turn() {
            return 0;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long monotonicNanos() {
            return nanos;
        }
    }
}
