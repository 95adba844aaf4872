package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.TermFixture.BY_A;
import static io.gramme.node.store.storage.engine.TermFixture.item;
import static io.gramme.node.store.storage.engine.TermFixture.itemGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.WriteKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The heap, disk space and event loop time that secondary indexes may take. */
class TermIndexLimitsTest {
    private static final long DELTA_BYTES = EngineFixture.settings(1).deltaBytes();
    private static final String LARGE_VALUE = "{'a':'x','filler':'" + "f".repeat(5_000) + "'}";

    private final ProbedCache cache = new ProbedCache();
    private TermFixture fixture = TermFixture.withSmallDeltas();

    private boolean accepts(WriteKind kind) {
        Storage.ReserveOutcome outcome = fixture.storage().reserve(kind, 100);
        if (outcome instanceof Storage.Reserved reserved) {
            fixture.storage().release(reserved.reservation());
            return true;
        }
        assertThat(outcome).isEqualTo(new Storage.Refused(Storage.RefusalReason.OVERLOADED));
        return false;
    }

    private long deltaBytes() {
        return fixture.group(itemGroup()).index().deltaBytes();
    }

    /** Returns the number of writes that the store accepted, at most 300. */
    private int writeUntilRefused() {
        int count = 0;
        for (; count < 300 && accepts(WriteKind.ORDINARY); count++) {
            fixture.put(item(count), "{'a':[1,2,3]}");
        }
        return count;
    }

    private void assertRefusesUntilTheBackgroundResumes() {
        fixture.store.setBackgroundPaused(true);
        writeUntilRefused();
        assertThat(deltaBytes()).isBetween(3 * DELTA_BYTES, 4 * DELTA_BYTES);
        assertThat(accepts(WriteKind.RELIEF)).isTrue();

        fixture.store.setBackgroundPaused(false);
        fixture.settle();
        assertThat(accepts(WriteKind.ORDINARY)).isTrue();
        fixture.assertReadyAndExact(BY_A);
    }

    @Test
    void writesAreRefusedWhileTheUncommittedOnesHaveMegabytesOfEntries() {
        fixture.build(BY_A);
        String json = "{'a':" + IntStream.range(0, 1_000).boxed().toList() + "}";
        int count = 0;
        for (; count < 100 && accepts(WriteKind.ORDINARY); count++) {
            fixture.write(EngineFixture.key("k".repeat(900) + count), TermFixture.value(json));
        }
        assertThat(count).isEqualTo(5);

        fixture.settle();
        assertThat(accepts(WriteKind.ORDINARY)).isTrue();
    }

    @Test
    void writesAreRefusedWhileAFlushIsStalled() {
        fixture.build(BY_A);
        assertRefusesUntilTheBackgroundResumes();
    }

    @Test
    void writesAreRefusedWhileTheManifestOfAFlushIsStalled() {
        fixture.build(BY_A);
        fixture.put(item(0), "{'a':0}");
        fixture.store.engine.flush();
        while (fixture.group(itemGroup()).index().canFreeze()
                || fixture.group(itemGroup()).index().isFlushing()) {
            assertThat(fixture.store.loops.runOne()).isTrue();
        }
        assertRefusesUntilTheBackgroundResumes();
    }

    @Test
    void noWriteIsRefusedWhileFlushesKeepUp() {
        fixture.build(BY_A);
        assertThat(writeUntilRefused()).isEqualTo(300);
    }

    @Test
    void aStoreWithoutIndexesRefusesNoWriteForAStalledFlush() {
        fixture.store.setBackgroundPaused(true);
        assertThat(writeUntilRefused()).isEqualTo(300);
        assertThat(deltaBytes()).isGreaterThan(3 * DELTA_BYTES);
    }

    @Test
    void aFillWaitsForFlushesBeforeWritesAreRefused() {
        fixture.putItems(600, "{'a':'x'}");
        fixture.store.fillNameIndex();
        fixture.store.flush();
        fixture.store.setBackgroundPaused(true);
        fixture.define(BY_A);
        IntStream.range(0, 1_000).forEach(step -> fixture.terms().work(4 << 10));

        assertThat(fixture.terms().work(4 << 10)).isEqualTo(new ShardTermIndexes.Step(0, false));
        assertThat(accepts(WriteKind.ORDINARY)).isTrue();
        fixture.store.setBackgroundPaused(false);
        fixture.finishWork();
        fixture.assertReadyAndExact(BY_A);
    }

    @Test
    void aFillWaitsWhileTheDiskIsNearlyFull() {
        fixture.store.fillNameIndex();
        fixture.store.files.setCapacity(1L << 30);
        fixture.store.files.setOtherUsageBytes((1L << 30) - (8 << 20));
        fixture.store.loops.advance(2_000);
        fixture.put(item(0), "{'a':'x'}");
        fixture.define(BY_A);
        assertThat(fixture.terms().work(4 << 10)).isEqualTo(new ShardTermIndexes.Step(0, false));

        fixture.store.files.setOtherUsageBytes(0);
        fixture.store.loops.advance(2_000);
        fixture.build(BY_A);
    }

    @Test
    void aStepOfAFillCountsTheTermsOfSmallValues() {
        fixture = TermFixture.withLargeDeltas();
        fixture.putItems(
                20,
                "{'a':@,'b':@}"
                        .replace("@", IntStream.range(0, 32).boxed().toList().toString()));
        fixture.store.fillNameIndex();
        fixture.define(TermFixture.BY_A_AND_B);
        long entriesBefore = fixture.store.engine.indexEntries();
        while (fixture.store.engine.indexEntries() < entriesBefore + 1_024) {
            fixture.terms().work(16 << 10);
        }
        assertThat(fixture.store.engine.indexEntries()).isLessThan(entriesBefore + 2 * 1_024);
    }

    /** Pauses the background executor, whose reads may block. */
    private void restartWithCache(int pages) {
        fixture.store.flush();
        fixture.store.close();
        fixture.store.files.setLatency(cache.withPages(pages));
        fixture.open(fixture.store.files);
        fixture.store.fillNameIndex();
        fixture.store.setBackgroundPaused(true);
        fixture.store.files.pageCache().evictAll();
        cache.blockingReads.clear();
        cache.bytesRead = 0;
    }

    private void putLargeItems() {
        fixture = TermFixture.withLargeDeltas();
        fixture.store.fillNameIndex();
        fixture.putItems(60, LARGE_VALUE);
    }

    @Test
    void aFillAScanAndADropDoNotBlockOnAColdCache() {
        putLargeItems();
        restartWithCache(2);
        fixture.define(BY_A);
        fixture.finishWork();
        assertThat(cache.blockingReads).isEmpty();

        fixture.store.setBackgroundPaused(false);
        restartWithCache(2);
        List<Integer> found = new ArrayList<>();
        fixture.storage().prefetcher().read(() -> fixture.findItems(BY_A, "x").size(), found::add);
        assertThat(found).isEmpty();
        fixture.settle();
        assertThat(found).containsExactly(60);

        fixture.store.files.pageCache().evictAll();
        fixture.define();
        fixture.finishWork();
        assertThat(cache.blockingReads).isEmpty();
    }

    @Test
    void aWriteAndARemovalThatNeedOnlyTheHeaderDoNotBlockOnAColdCache() {
        putLargeItems();
        fixture.build(BY_A);
        restartWithCache(2);
        fixture.storage()
                .prefetcher()
                .whenCached(item(1), Part.HEADER, 0, () -> fixture.write(item(1), TermFixture.value("{'a':'y'}")));
        fixture.storage()
                .prefetcher()
                .forEach(
                        List.of(item(20), item(40)),
                        key -> key,
                        Part.HEADER,
                        key -> fixture.store.remove(KeySpace.LIVE, key, durability -> {}),
                        () -> {});
        fixture.settle();

        assertThat(cache.blockingReads).isEmpty();
        assertThat(fixture.findItems(BY_A, "x")).hasSize(57);
    }

    @Test
    void aStepOfAFillReadsAheadOnlyTheRecordsThatItIndexes() {
        putLargeItems();
        restartWithCache(10_000);
        fixture.define(BY_A);
        while (cache.bytesRead == 0) {
            fixture.storage().prefetcher().read(() -> fixture.terms().work(32 << 10), step -> {});
            fixture.settle();
        }
        // Once by a reader thread, and once by the loop.
        assertThat(cache.bytesRead).isLessThan(2 * ((32 << 10) + 2L * LARGE_VALUE.length()));
    }
}
