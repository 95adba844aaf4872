package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.RefusalReason;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.sim.CompressibleText;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small disk with data that compresses tenfold, so that whatever is rewritten first takes ten times its space. */
@Tag("full")
class ExpansionTest {
    private static final int VOLUME_BYTES = 8 << 20;
    private static final int WATERMARK_FREE_BYTES = VOLUME_BYTES / 5;
    /** Other files take most of the volume, which keeps the test short. */
    private static final int OTHER_BYTES = 5 << 20;

    private static final int SEGMENT_BYTES = 60 << 10;
    private static final int VALUE_BYTES = 5_000;
    /** They are all in one index group, because the smallest runs of sixteen would fill this disk. */
    private static final List<String> NAMES = IntStream.range(0, 120_000)
            .mapToObj(number -> "k" + number)
            .filter(name -> IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(EngineFixture.key(name))) == 0)
            .toList();

    private static SimFiles fullDisk;
    private static int keys;

    private final PackingFixture fixture = new PackingFixture();

    private static String value(int number) {
        return CompressibleText.TENFOLD.of(number, VALUE_BYTES);
    }

    private void open(SimFiles files) {
        LogSettings base = LogSettings.DEFAULT;
        LogSettings log = new LogSettings(
                base.sync(),
                SEGMENT_BYTES,
                8 << 10,
                SEGMENT_BYTES,
                SEGMENT_BYTES,
                10,
                false,
                new LogSettings.DiskLimits(0.2, 8L * SEGMENT_BYTES));
        fixture.settings = EngineSettings.of(EngineFixture.PARTITIONS, fixture.settings.treeKey(), 1)
                .withLog(log)
                .withFlush(64 << 10, 32L * SEGMENT_BYTES);
        fixture.open(files);
    }

    /** Retries while the store is overloaded, and returns the reason of any other refusal. */
    private @Nullable RefusalReason write(WriteKind kind, int number, @Nullable String value) {
        Key key = EngineFixture.key(NAMES.get(number));
        Storage storage = fixture.store.storage(key);
        int bytes = value == null ? 0 : value.length();
        for (int attempt = 0; ; attempt++) {
            Storage.ReserveOutcome outcome = storage.reserve(kind, bytes);
            if (outcome instanceof Storage.Reserved reserved) {
                if (value == null) {
                    storage.remove(reserved.reservation(), KeySpace.LIVE, key, durability -> {});
                } else {
                    Storage.Entry entry = EngineFixture.entry(value.getBytes(StandardCharsets.UTF_8));
                    storage.write(reserved.reservation(), KeySpace.LIVE, key, entry, durability -> {});
                }
                return null;
            }
            RefusalReason reason = ((Storage.Refused) outcome).reason();
            if (reason != RefusalReason.OVERLOADED || attempt == 100_000) {
                return reason;
            }
            if (!fixture.store.loops.runOne()) {
                fixture.store.loops.advance(1_000);
            }
        }
    }

    /** The background budget grants nothing, and the writer never waits of its own accord. */
    @BeforeAll
    static void fillTheDisk() {
        ExpansionTest test = new ExpansionTest();
        test.fixture.throttle = (bytes, onAllowed) -> {};
        fullDisk = SimFiles.empty();
        fullDisk.setCapacity(VOLUME_BYTES);
        fullDisk.setOtherUsageBytes(OTHER_BYTES);
        test.open(fullDisk);
        keys = 0;
        while (test.write(WriteKind.ORDINARY, keys, value(keys)) == null) {
            keys++;
        }
        test.fixture.store.loops.settle();
        test.fixture.assertIntact();
    }

    private SimFiles openFullDisk() {
        open(fullDisk.crashImage(Crash.everything()));
        return fixture.store.files;
    }

    private void removeEvery(int step) {
        for (int number = 0; number < keys; number++) {
            if (number % step == 0) {
                assertThat(write(WriteKind.RECLAIM, number, null)).isNull();
            }
            fixture.values.put(NAMES.get(number), number % step == 0 ? null : value(number));
        }
    }

    @Test
    void writersAreRefusedOnlyWhenThePackedDataFillsTheDisk() {
        assertThat((long) keys * VALUE_BYTES).isGreaterThan(4L * (VOLUME_BYTES - OTHER_BYTES - WATERMARK_FREE_BYTES));
        assertThat(LogFiles.unpacked(fullDisk)).hasSizeLessThan(6);
    }

    @Test
    void deletesFreeAFullDiskAlthoughEachRelocationExpands() {
        SimFiles files = openFullDisk();
        fixture.compact();
        files.setOtherUsageBytes(OTHER_BYTES + files.space().freeBytes() - WATERMARK_FREE_BYTES + 20_000);
        fixture.store.loops.advance(2_000);
        assertThat(write(WriteKind.ORDINARY, keys, "new")).isEqualTo(RefusalReason.DISK_FULL);

        removeEvery(2);
        fixture.store.loops.advance(20_000);

        assertThat(write(WriteKind.ORDINARY, keys, "new")).isNull();
        fixture.assertIntact();
    }

    @Test
    void compactionGetsByWithRoomForOneAndAHalfSegments() {
        SimFiles files = openFullDisk();
        fixture.enabled = false;
        open(files.crash(Crash.everything()));
        removeEvery(4);
        fixture.store.flush();
        files = fixture.store.files.crash(Crash.everything());
        long floorBytes = 255 << 10;
        files.setOtherUsageBytes(OTHER_BYTES + files.space().freeBytes() - floorBytes - 3 * SEGMENT_BYTES / 2);
        long freeBytes = files.space().freeBytes();
        fixture.enabled = true;

        open(files);
        fixture.store.loops.advance(20_000);

        assertThat(files.space().freeBytes()).isGreaterThan(freeBytes + 200_000);
        fixture.assertIntact();
    }

    /** A tombstone and its index entry take about as much space as the packed value that they replace. */
    @Test
    void deletesOfPackedValuesGiveWayToCompactionLikeThoseOfSmallValues() {
        SimFiles files = openFullDisk();
        removeEvery(4);
        files.setOtherUsageBytes(OTHER_BYTES + files.space().freeBytes() - WATERMARK_FREE_BYTES / 2);
        Storage storage = fixture.store.engine.storage(0);
        fixture.store.engine.compact((segments, bytes) -> {});

        Storage.ReserveOutcome outcome = storage.reserve(WriteKind.RECLAIM, 100);
        while (outcome instanceof Storage.Reserved reserved && fixture.store.loops.runOne()) {
            storage.release(reserved.reservation());
            outcome = storage.reserve(WriteKind.RECLAIM, 100);
        }

        assertThat(outcome).isEqualTo(new Storage.Refused(RefusalReason.OVERLOADED));
        assertThat(storage.reserve(WriteKind.RECLAIM, 0)).isInstanceOf(Storage.Reserved.class);
    }

    @Test
    void aNodeThatDoesNotPackDoesNotExpandItsDataOnAFullDisk() {
        fixture.enabled = false;
        SimFiles files = openFullDisk();
        long logBytes = LogFiles.bytes(files);

        removeEvery(2);
        fixture.store.loops.advance(10_000);
        fixture.compact();

        assertThat(LogFiles.bytes(files)).isLessThan(logBytes + 3L * SEGMENT_BYTES);
        fixture.assertIntact();
    }

    @Test
    void compactionOfALargeDiskNeedsOnlyAFewSegmentsOfSpace() {
        SimFiles files = fullDisk.crashImage(Crash.everything());
        files.setCapacity(1L << 40);
        open(files);
        removeEvery(5);
        long logBytes = LogFiles.bytes(files);

        List<Long> result = fixture.startCompaction();
        long peakBytes = 0;
        for (int tasks = 0; fixture.store.loops.runOne(); tasks++) {
            peakBytes = tasks % 500 == 0 ? Math.max(peakBytes, LogFiles.bytes(files)) : peakBytes;
        }

        assertThat(result).singleElement().matches(bytes -> bytes < logBytes * 0.85);
        assertThat(peakBytes).isLessThan(logBytes + 5L * SEGMENT_BYTES);
        fixture.assertIntact();
    }

    /** Retirement writes like repair. */
    @Test
    void repairRefillsAnEmptyDiskWithoutReachingTheWatermark() {
        SimFiles files = SimFiles.empty();
        files.setCapacity(VOLUME_BYTES);
        files.setOtherUsageBytes(OTHER_BYTES);
        fixture.throttle = (bytes, onAllowed) -> {};
        open(files);

        for (int number = 0; number < keys * 4 / 5; number++) {
            assertThat(write(WriteKind.REPAIR, number, value(number))).isNull();
            assertThat(fixture.store.engine.storage(0).isDiskFull())
                    .as("key %s", number)
                    .isFalse();
            fixture.values.put(NAMES.get(number), value(number));
        }

        fixture.store.loops.settle();
        fixture.assertIntact();
    }
}
