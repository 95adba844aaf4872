package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.PackingFixture.AGE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.sim.LogFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which segments are packed, and when. */
class PackingTest {
    private final PackingFixture fixture = new PackingFixture();
    private final SimFiles files = SimFiles.empty();

    private static Compression.Loader missingLibrary() {
        return () -> {
            throw new IOException("no libzstd-jni");
        };
    }

    @Test
    void packsSealedSegmentsOnceTheyHaveAged() {
        fixture.open(files).fill(50);
        long unpackedBytes = LogFiles.bytes(files);

        fixture.store.loops.advance(AGE_MILLIS - 1);
        assertThat(LogFiles.packed(files)).isEmpty();
        fixture.store.loops.advance(1);

        assertThat(LogFiles.unpacked(files)).isEmpty();
        assertThat(LogFiles.bytes(files)).isLessThan(unpackedBytes / 3);
        assertThat(fixture.store.engine.diskShare()).isBetween(0.1, 0.25);
        fixture.assertIntact();
        fixture.open(files.crash(Crash.syncedOnly())).assertIntact();
    }

    @Test
    void backgroundPackingWaitsForTheBudget() {
        List<Runnable> waiting = new ArrayList<>();
        fixture.throttle = (bytes, onAllowed) -> waiting.add(onAllowed);
        fixture.open(files).fill(20);

        fixture.store.loops.advance(2 * AGE_MILLIS);
        assertThat(LogFiles.packed(files)).isEmpty();
        while (!waiting.isEmpty()) {
            waiting.remove(0).run();
            fixture.store.loops.settle();
        }

        assertThat(LogFiles.unpacked(files)).isEmpty();
    }

    @Test
    void aRequestPacksEverythingIncludingTheRecordsThatItHasMoved() {
        fixture.open(files).fill(50);
        for (int i = 0; i < 50; i += 4) {
            fixture.put("k" + i);
        }

        long reportedBytes = fixture.compact();

        assertThat(LogFiles.unpacked(files)).isEmpty();
        assertThat(LogFiles.bytes(files)).isBetween(reportedBytes, reportedBytes + 100);
        assertThat(reportedBytes).isLessThan(12_000);
        fixture.assertIntact();
    }

    @Test
    void trainingHoldsUpNoFlushAndOutlastsTheDeletionOfItsSegment() {
        fixture.open(files).fill(10).store.holdsReads = true;
        fixture.store.loops.advance(AGE_MILLIS);
        assertThat(fixture.store.pendingReads).hasSize(1);

        fixture.fill(10).store.flush();
        assertThat(LogFiles.all(files)).doesNotContain(1);
        fixture.store.holdsReads = false;
        fixture.store.pendingReads.remove(0).run();
        fixture.compact();

        assertThat(LogFiles.unpacked(files)).isEmpty();
        fixture.assertIntact();
    }

    @Test
    void storesNoDictionaryThatTakesMoreThanItSaves() {
        fixture.settings = EngineSettings.of(EngineFixture.PARTITIONS, fixture.settings.treeKey(), 1);
        fixture.open(files).put("unique", CompressibleText.TENFOLD.of(1, 1_000_000));

        fixture.compact();

        int dictionaryBytes = LogFiles.read(files, 1, 18).getInt(14);
        assertThat(LogFiles.packed(files)).containsExactly(1);
        assertThat(dictionaryBytes).isZero();
    }

    @Test
    void leavesSegmentsThatSaveLessThanAFifth() {
        fixture.open(files);
        for (int i = 0; i < 10; i++) {
            fixture.put("k" + i, CompressibleText.INCOMPRESSIBLE.of(i, 7_000));
        }

        fixture.compact();

        assertThat(LogFiles.packed(files)).isEmpty();
        assertThat(fixture.store.engine.diskShare()).isEqualTo(1);
    }

    @Test
    void packsExistingDataOnlyAfterTheFeatureLevelHasRisen() {
        fixture.isLevelReached = false;
        fixture.open(files).fill(50).compact();
        fixture.store.loops.advance(2 * AGE_MILLIS);
        assertThat(LogFiles.packed(files)).isEmpty();
        assertThat(fixture.store.engine.packingObstacle()).contains("feature level is below 6");

        fixture.isLevelReached = true;
        fixture.store.loops.advance(AGE_MILLIS / 10);

        assertThat(LogFiles.unpacked(files)).isEmpty();
        fixture.assertIntact();
    }

    @Test
    void turningCompressionOffOnlyStopsPacking() {
        fixture.open(files).fill(20).compact();
        List<Integer> packed = LogFiles.packed(files);
        fixture.enabled = false;
        fixture.open(files.crash(Crash.syncedOnly()));
        for (int i = 0; i < 20; i++) {
            fixture.put("later" + i);
        }

        fixture.compact();

        assertThat(LogFiles.packed(fixture.store.files)).isNotEmpty().isSubsetOf(packed);
        assertThat(fixture.store.engine.diskShare()).isEqualTo(1);
        fixture.assertIntact();
    }

    @Test
    void runsWithoutTheLibraryUnlessASegmentIsPacked() {
        Compression.Loader library = fixture.codec;
        fixture.codec = missingLibrary();
        fixture.open(files).fill(20).compact();
        assertThat(fixture.store.engine.packingObstacle()).contains("zstd library cannot be loaded (no libzstd-jni)");
        fixture.assertIntact();
        fixture.codec = library;
        fixture.open(files.crash(Crash.syncedOnly())).compact();
        SimFiles packed = fixture.store.files.crash(Crash.syncedOnly());

        fixture.codec = missingLibrary();
        fixture.enabled = false;
        assertThatThrownBy(() -> fixture.open(packed))
                .hasMessageContaining("the log has packed segments, but the zstd library cannot be loaded");

        fixture.codec = library;
        fixture.open(packed).assertIntact();
    }

    @Test
    void aRecordOfTheLargestSizeIsPackedMovedAndRead() {
        fixture.settings = EngineSettings.of(EngineFixture.PARTITIONS, fixture.settings.treeKey(), 1);
        fixture.open(files).put("largest", "0123456789abcdef".repeat(LogSettings.DEFAULT.maxPayloadBytes() / 16));
        fixture.put("garbage", "g".repeat(4 << 20));
        assertThat(fixture.compact()).isLessThan(1 << 20);

        fixture.put("garbage", "none");

        assertThat(fixture.compact()).isLessThan(1 << 20);
        assertThat(LogFiles.all(files)).doesNotContain(1);
        fixture.assertIntact();
    }
}
