package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.Prefetcher.Part;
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

    private final SlowReads clock = new SlowReads();
    private final EngineFixture fixture = open(SimFiles.empty());
    private final Prefetcher prefetcher = fixture.engine.storage(0).prefetcher();
    private final List<String> completed = new ArrayList<>();

    @BeforeEach
    void fillAndEvict() {
        for (int i = 0; i < KEYS; i++) {
            fixture.put("key" + i, VALUE);
        }
        fixture.flush();
        fixture.files.setLatency(clock);
        fixture.get("key0");
    }

    private void finishReads() {
        while (!fixture.pendingReads.isEmpty()) {
            fixture.pendingReads.remove(0).run();
            fixture.loops.settle();
        }
    }

    @Test
    void probesOnlyAfterASlowReadAndStopsWhenAllIsCached() {
        for (int i = 0; i < 256; i++) {
            prefetcher.mustWait(key("key0"), Part.RECORD);
        }
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();

        // The last round of probes found nothing, so the next needs two slow reads.
        fixture.get("key1");
        assertThat(prefetcher.mustWait(key("key2"), Part.RECORD)).isFalse();
        fixture.get("key3");

        assertThat(prefetcher.mustWait(key("key2"), Part.RECORD)).isTrue();
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();
    }

    @Test
    void slowReadsOfCachedDataStartProbesLessAndLessOften() {
        int[] probes = {0};
        ShardPrefetcher preempted = new ShardPrefetcher(
                (space, key, part) -> probes[0] += space == KeySpace.LIVE ? 1 : 0,
                new ShardPrefetcher.Ports(clock, Runnable::run, Runnable::run, false, () -> -1));
        int reads = 100_000;
        for (int i = 0; i < reads; i++) {
            preempted.mustWait(key("key0"), Part.RECORD);
            preempted.onRead(i % 100 == 0 ? 1_000_000 : 1_000);
        }
        assertThat(probes[0]).isBetween(reads / 20, reads / 10);
    }

    @Test
    void aSlowReadStartsProbesOnlyIfItsThreadHasReadFromADisk() {
        int[] probes = {0};
        long[] diskBytes = {0};
        ShardPrefetcher preempted = new ShardPrefetcher(
                (space, key, part) -> probes[0]++,
                new ShardPrefetcher.Ports(clock, Runnable::run, Runnable::run, false, () -> diskBytes[0]));
        for (int i = 0; i < 1_100; i++) {
            assertThat(probes[0]).as("before read %d", i).matches(count -> count == 0 || diskBytes[0] > 0);
            diskBytes[0] += i < 1_000 ? 0 : 4_096;
            preempted.onRead(1_000_000);
            preempted.mustWait(key("key0"), Part.READ);
        }
        assertThat(probes[0]).isPositive();
    }

    @Test
    void aPrefetchedReadWaitsForNeitherTheIndexNorTheLog() {
        fixture.close();
        EngineFixture restarted = open(fixture.files);
        fixture.files.pageCache().evictAll();
        restarted.get("key0");
        fixture.files.pageCache().evictAll();

        restarted.engine.storage(0).prefetcher().whenCached(key("key1"), Part.RECORD, 0, () -> {
            long nanosBefore = clock.nanos;
            completed.add(restarted.get("key1"));
            assertThat(clock.nanos).isEqualTo(nanosBefore);
        });
        for (int read = 0; read < 2; read++) {
            assertThat(completed).isEmpty();
            restarted.pendingReads.remove(0).run();
            restarted.loops.settle();
        }

        assertThat(completed).containsExactly(VALUE);
    }

    @Test
    void prefetchesTheHintOfAKeyWithoutALiveRecord() {
        Key hinted = key("hinted");
        fixture.put(KeySpace.HINT, hinted, new byte[5_000], durability -> {});
        fixture.loops.settle();
        fixture.files.pageCache().evictAll();

        prefetcher.whenCached(hinted, Part.RECORD, 0, () -> completed.add("hint"));
        finishReads();

        long nanosBefore = clock.nanos;
        assertThat(completed).containsExactly("hint");
        assertThat(fixture.engine.storage(0).read(KeySpace.HINT, hinted)).isInstanceOf(Storage.Found.class);
        assertThat(clock.nanos).isEqualTo(nanosBefore);
    }

    @Test
    void tasksOfOneKeyKeepTheirOrderAndShareTheRead() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> completed.add("first"));
        fixture.get("key1");

        assertThat(prefetcher.mustWait(key("key1"), Part.HEADER)).isTrue();
        prefetcher.whenCached(key("key1"), Part.HEADER, 0, () -> completed.add("second"));
        assertThat(fixture.pendingReads).hasSize(1);
        finishReads();

        assertThat(completed).containsExactly("first", "second");
        assertThat(prefetcher.mustWait(key("key1"), Part.RECORD)).isFalse();
    }

    @Test
    void reportsThatItIsFullAndKeepsTasksWaitingInOrder() {
        List<String> tasks = IntStream.range(0, 63).mapToObj(i -> "task" + i).toList();
        for (String name : tasks) {
            assertThat(prefetcher.isFull()).isFalse();
            prefetcher.whenCached(key("key1"), Part.RECORD, 1 << 20, () -> completed.add(name));
        }
        assertThat(prefetcher.isFull()).isTrue();
        assertThat(completed).isEmpty();

        finishReads();

        assertThat(completed).isEqualTo(tasks);
        assertThat(prefetcher.isFull()).isFalse();
    }

    @Test
    void readsTheCurrentRecordIfCompactionDeletesTheSegmentMeanwhile() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> completed.add(fixture.get("key1")));
        List<String> segmentsBefore = fixture.files.list(SegmentFile.DIRECTORY);
        for (int i = 0; i < KEYS; i++) {
            fixture.put("key" + i, "new");
        }
        fixture.engine.compact((segments, bytes) -> {});
        fixture.loops.settle();
        assertThat(fixture.files.list(SegmentFile.DIRECTORY)).doesNotContainAnyElementsOf(segmentsBefore.subList(0, 4));

        finishReads();

        assertThat(completed).containsExactly("new");
    }

    @Test
    void aBatchReadsAFewRecordsAtATime() {
        List<Key> keys = IntStream.range(1, KEYS).mapToObj(i -> key("key" + i)).toList();

        List<Key> visited = new ArrayList<>();
        prefetcher.forEach(keys, key -> key, Part.RECORD, visited::add, () -> completed.add("batch"));

        assertThat(fixture.pendingReads).hasSize(ShardPrefetcher.READS_PER_BATCH);
        finishReads();
        assertThat(completed).containsExactly("batch");
        assertThat(visited).isEqualTo(keys);
        assertThat(keys).noneMatch(key -> prefetcher.mustWait(key, Part.RECORD));
    }

    @Test
    void aBatchNoticesAColdCacheWithoutASlowRead() {
        fixture.close();
        EngineFixture restarted = open(fixture.files);
        fixture.files.pageCache().evictAll();
        long nanosBefore = clock.nanos;

        restarted
                .engine
                .storage(0)
                .prefetcher()
                .forEach(List.of("key1"), EngineFixture::key, Part.RECORD, restarted::get, () -> {});

        assertThat(clock.nanos).isEqualTo(nanosBefore);
        assertThat(restarted.pendingReads).isNotEmpty();
    }

    @Test
    void dropsWaitingTasksWhenTheStoreCloses() {
        prefetcher.whenCached(key("key1"), Part.RECORD, 0, () -> completed.add("late"));

        fixture.close();
        finishReads();

        assertThat(completed).isEmpty();
    }

    private EngineFixture open(SimFiles files) {
        EngineMeter meter = new EngineMeter(clock, () -> new StorageMetrics() {});
        return new EngineFixture(files, 1, EngineFixture.settings(1), BackgroundThrottle.UNLIMITED, meter);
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
        public long completionNanos() {
            return nanos;
        }

        @Override
        public long eventId() {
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
