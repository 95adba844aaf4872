package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.MerkleTrees;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads of a real engine whose page cache holds two pages, so that nothing stays in it until it is used. */
class SmallCacheTest {
    private static final Key COLLECTION = Key.of("b", "collection");
    private static final int PARTITION = EngineFixture.PARTITIONS.of(COLLECTION);

    private final SimFiles files = SimFiles.empty();
    private final ProbedCache cache = new ProbedCache();
    private EngineFixture fixture = open();

    private EngineFixture open() {
        EngineSettings small = EngineFixture.settings(1);
        return new EngineFixture(
                files,
                1,
                new EngineSettings(
                        small.partitions(),
                        small.treeKey(),
                        1,
                        small.log(),
                        new MergePolicy(3),
                        8 << 20,
                        64 << 20,
                        4_096,
                        0.6,
                        600_000));
    }

    private void restartWithSmallCache() {
        fixture.flush();
        fixture.close();
        files.setLatency(cache.withPages(2));
        fixture = open();
        fixture.loops.settle();
        cache.blockingReads.clear();
    }

    private Storage storage() {
        return fixture.storage(PARTITION);
    }

    private void finishReads() {
        fixture.loops.settle();
        while (!fixture.pendingReads.isEmpty()) {
            fixture.pendingReads.remove(0).run();
            fixture.loops.settle();
        }
    }

    /** Stores items of one partition, and returns them in the order of a scan. */
    private List<Key> fill(int count) {
        IntStream.range(0, count).forEach(i -> fixture.putValue(COLLECTION.item("item" + i)));
        fixture.loops.settle();
        return fixture.keysWithValues(PARTITION);
    }

    private void remove(List<Key> keys) {
        keys.forEach(key -> fixture.remove(KeySpace.LIVE, key, durability -> {}));
        fixture.loops.settle();
    }

    @Test
    void aScanOfSeveralUncachedPagesReturnsEveryKey() {
        List<Key> keys = fill(4_000);
        restartWithSmallCache();
        List<KeyPage> pages = new ArrayList<>();

        storage().scanPage(KeySpace.LIVE, PARTITION, null, 5_000, pages::add);
        assertThat(pages).isEmpty();
        finishReads();

        assertThat(pages).singleElement().extracting(KeyPage::keys).isEqualTo(keys);
        assertThat(cache.blockingReads).isEmpty();
    }

    @Test
    void aKeyStaysReadableForTheLaterStepsOfItsRequestAndForItsCommit() {
        Key key = fill(10).get(0);
        fixture.put(KeySpace.LEDGER, key, new byte[] {7}, durability -> {});
        fixture.loops.settle();
        restartWithSmallCache();

        storage().prefetcher().whenCached(key, Part.RECORD, 0, () -> {});
        finishReads();
        files.pageCache().evictAll();
        assertThat(storage().read(KeySpace.LEDGER, key)).isInstanceOf(Storage.Found.class);
        fixture.put(KeySpace.LIVE, key, new byte[] {9}, durability -> {});
        fixture.put(KeySpace.HINT, key, new byte[] {8}, durability -> {});
        fixture.loops.settle();

        assertThat(((Storage.Found) storage().read(KeySpace.LIVE, key)).entry().payload())
                .containsExactly(9);
        assertThat(cache.blockingReads).isEmpty();
    }

    @Test
    void aReadSkipsAnEmptyKeySpaceEvenIfItFillsMeanwhile() {
        Key key = fill(10).get(0);
        fixture.put(KeySpace.HINT, key, new byte[] {7}, durability -> {});
        fixture.loops.settle();
        fixture.flush();
        fixture.remove(KeySpace.HINT, key, durability -> {});
        fixture.loops.settle();
        restartWithSmallCache();
        storage().prefetcher().whenCached(key, Part.READ, 0, () -> {});
        finishReads();
        files.pageCache().evictAll();

        assertThat(storage().prefetcher().mustWait(key, Part.READ)).isFalse();
        assertThat(storage().header(KeySpace.HINT, key)).isEqualTo(Storage.Absent.ABSENT);
        assertThat(cache.blockingReads).isEmpty();
        assertThat(storage().prefetcher().mustWait(key, Part.RECORD))
                .as("a write needs the removal")
                .isTrue();

        storage()
                .prefetcher()
                .whenCached(
                        key, Part.RECORD, 0, () -> fixture.put(KeySpace.HINT, key, new byte[] {8}, durability -> {}));
        finishReads();
        assertThat(storage().read(KeySpace.HINT, key)).isInstanceOf(Storage.Found.class);
    }

    @Test
    void aScanYieldsOnRemovalsAndSeesTheChangesMadeMeanwhile() {
        List<Key> keys = fill(24 * PendingRead.MAX_REMOVALS_PER_ATTEMPT);
        Key last = keys.get(keys.size() - 1);
        remove(keys.subList(2, keys.size() - 1));
        List<KeyPage> pages = new ArrayList<>();
        int[] attempts = {0};

        storage()
                .prefetcher()
                .read(
                        () -> {
                            attempts[0]++;
                            return KeyPage.read(storage().scan(KeySpace.LIVE, PARTITION, null), 10, Long.MAX_VALUE);
                        },
                        pages::add);
        while (attempts[0] < 2) {
            assertThat(fixture.loops.runOne()).isTrue();
        }
        // Both keys lie in the part that the scan has passed.
        int[] attemptsAtCommit = {0};
        fixture.putValue(keys.get(5));
        fixture.remove(KeySpace.LIVE, keys.get(0), durability -> attemptsAtCommit[0] = attempts[0]);
        fixture.loops.settle();

        assertThat(attemptsAtCommit[0]).as("the commit falls within the scan").isBetween(2, attempts[0] - 1);
        assertThat(pages).singleElement().extracting(KeyPage::keys).isEqualTo(List.of(keys.get(1), keys.get(5), last));
    }

    @Test
    void aFailedLoadIsAFailureAndNotTheEndOfTheScan() {
        fill(10);
        restartWithSmallCache();
        files.inject(new DiskFaults() {
            @Override
            public boolean failsRead(String path, long position, long bytes) {
                return path.endsWith(".run");
            }
        });
        List<KeyPage> pages = new ArrayList<>();

        storage().scanPage(KeySpace.LIVE, PARTITION, null, 100, pages::add);
        finishReads();

        assertThat(pages).singleElement().matches(KeyPage::failed);
    }

    @Test
    void aBatchOfCachedKeysLetsOtherTasksRun() {
        List<Key> keys = fill(3 * ShardPrefetcher.ITEMS_PER_TASK);
        List<Key> visited = new ArrayList<>();

        storage().prefetcher().forEach(keys, key -> key, Part.RECORD, visited::add, () -> {});
        assertThat(visited).hasSize(ShardPrefetcher.ITEMS_PER_TASK);
        fixture.loops.settle();

        assertThat(visited).isEqualTo(keys);
    }

    @Test
    void aReadThatMayBeRepeatedCannotWrite() {
        assertThatThrownBy(() -> storage()
                        .prefetcher()
                        .read(() -> storage().reserve(Storage.WriteKind.RELIEF, 0), reserved -> {}))
                .isInstanceOf(Invariants.BrokenInvariant.class);
    }

    @Test
    void knowsWithoutAReadWhetherAPartitionHasHints() {
        Key hinted = COLLECTION.item("hinted");
        fixture.put(KeySpace.HINT, hinted, new byte[1], durability -> {});
        assertThat(storage().isEmpty(KeySpace.HINT, PARTITION)).isFalse();
        fixture.loops.settle();
        restartWithSmallCache();

        assertThat(storage().isEmpty(KeySpace.HINT, PARTITION)).isFalse();
        assertThat(storage().isEmpty(KeySpace.RETIRED, PARTITION)).isTrue();
        assertThat(cache.blockingReads).isEmpty();
        fixture.remove(KeySpace.HINT, hinted, durability -> {});
        fixture.loops.settle();
        assertThat(storage().isEmpty(KeySpace.HINT, PARTITION)).isTrue();
    }

    @Test
    void checksALargeLeafInStepsWhileItChanges() {
        List<Key> keys = fill(3_000);
        int leaf = EngineFixture.PARTITIONS.leaf(keys.get(0).hash());
        List<Key> more = IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> COLLECTION.item("more" + i))
                .filter(key -> EngineFixture.PARTITIONS.leaf(key.hash()) == leaf)
                .limit(GroupTrees.MAX_ENTRIES_PER_CHECK + 10)
                .toList();
        more.forEach(fixture::putValue);
        fixture.loops.settle();
        MerkleTrees trees = (MerkleTrees) storage();
        List<Key> ordered = fixture.keysWithValues(PARTITION);

        MerkleTrees.CheckResult result = trees.checkLeaf(PARTITION, leaf);
        assertThat(result).isEqualTo(MerkleTrees.CheckResult.UNFINISHED);
        remove(List.of(ordered.get(0)));
        fixture.putValue(ordered.get(1));
        fixture.loops.settle();
        while (result == MerkleTrees.CheckResult.UNFINISHED) {
            result = trees.checkLeaf(PARTITION, leaf);
        }

        assertThat(result).isEqualTo(MerkleTrees.CheckResult.MATCHED);
    }
}
