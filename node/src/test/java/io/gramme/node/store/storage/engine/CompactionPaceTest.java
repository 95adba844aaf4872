package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disk use stays bounded under overwrites, regardless of the background budget and the speed of the writers. */
@Tag("full")
class CompactionPaceTest {
    private static final int SEGMENT_BYTES = 8 << 10;
    /** Eight segments correspond to the 512 MiB of a production node. */
    private static final int ALLOWED_EXTRA_BYTES = 8 * SEGMENT_BYTES;

    private static final BackgroundThrottle EXHAUSTED = (bytes, next) -> {};

    private final SimFiles files = SimFiles.empty();
    private final Randomness randomness = new SeededRandomness(1);
    private final List<StorageMetrics.RefusalReason> refusals = new ArrayList<>();
    private long compactionReadBytes;
    private long liveBytes;

    private EngineFixture open(BackgroundThrottle throttle) {
        StorageMetrics metrics = new StorageMetrics() {
            @Override
            public void compacted(long bytesRead, long bytesWritten) {
                compactionReadBytes += bytesRead;
            }

            @Override
            public void refused(RefusalReason refusal) {
                refusals.add(refusal);
            }

            @Override
            public void diskUsage(Kind kind, long bytes) {
                liveBytes = kind == Kind.LOG_LIVE ? bytes : liveBytes;
            }
        };
        EngineSettings settings = EngineFixture.settings(2);
        EngineSettings halfLiveSettings = new EngineSettings(
                settings.partitions(),
                settings.treeKey(),
                settings.shards(),
                settings.log(),
                settings.mergePolicy(),
                settings.deltaBytes(),
                4L * SEGMENT_BYTES,
                settings.stepEntries(),
                0.5,
                600_000);
        return new EngineFixture(
                files, 1, halfLiveSettings, throttle, new EngineMeter(EngineMeter.NONE.clock(), () -> metrics));
    }

    private long logBytes() throws IOException {
        long bytes = 0;
        for (String name : files.list("log")) {
            bytes += files.size("log/" + name);
        }
        return bytes;
    }

    private long allowedBytes(EngineFixture fixture) {
        fixture.engine.reportSize();
        fixture.loops.settle();
        return liveBytes * 5 / 2 + ALLOWED_EXTRA_BYTES;
    }

    @Test
    void dropsDeadSegmentsWithoutReadingThem() throws IOException {
        EngineFixture fixture = open(BackgroundThrottle.UNLIMITED);
        for (int i = 0; i < 300; i++) {
            fixture.put("k", "x".repeat(1_000), () -> {});
            // Two writes commit together, so the newest value is never alone in a sealed segment.
            fixture.put("k", "y".repeat(1_000));
        }
        assertThat(logBytes()).isLessThan(ALLOWED_EXTRA_BYTES);
        assertThat(compactionReadBytes).isZero();
        assertThat(fixture.get("k")).isEqualTo("y".repeat(1_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_500})
    void keepsUpWithoutAnyBackgroundBudget(int valueBytes) throws IOException {
        EngineFixture fixture = open(EXHAUSTED);
        int keys = 60_000 / (valueBytes + 60);
        long peakBytes = 0;
        for (int i = 0; i < 6 * keys; i++) {
            fixture.put("k" + randomness.nextInt(keys), "x".repeat(valueBytes));
            peakBytes = Math.max(peakBytes, logBytes());
        }
        assertThat(peakBytes).isLessThanOrEqualTo(allowedBytes(fixture));
        assertThat(refusals).as("refused writes").isEmpty();
    }

    @Test
    void waitsForTheBudgetWhileTheBacklogIsSmall() {
        EngineFixture fixture = open(EXHAUSTED);
        for (int i = 0; i < 14; i++) {
            fixture.put(i % 7 == 0 ? "kept" + i : "overwritten", "x".repeat(1_000));
        }
        fixture.engine.compact((segments, bytes) -> {});
        fixture.loops.settle();
        assertThat(compactionReadBytes).isZero();
    }

    @Test
    void limitsWritersThatOutrunCompactionAndNeverStopsThem() throws IOException {
        EngineFixture fixture = open(BackgroundThrottle.UNLIMITED);
        long peakBytes = 0;
        int accepted = 0;
        for (int attempt = 0; accepted < 1_000; attempt++) {
            assertThat(attempt).as("attempts").isLessThan(1_000_000);
            accepted += tryPut(fixture, Storage.WriteKind.ORDINARY) ? 1 : 0;
            fixture.loops.runSome(4);
            peakBytes = Math.max(peakBytes, logBytes());
        }
        assertThat(refusals).contains(StorageMetrics.RefusalReason.COMPACTION_BEHIND);
        assertThat(peakBytes).isLessThanOrEqualTo(allowedBytes(fixture));
        refusals.clear();
        for (int i = 0; i < 200; i++) {
            fixture.put("k" + i % 100, "x".repeat(1_000));
        }
        assertThat(refusals).as("refused writes at a lower rate").isEmpty();
    }

    @Test
    void acceptsDeletesAndRepairWhileWritersAreLimited() {
        EngineFixture fixture = open(BackgroundThrottle.UNLIMITED);
        for (int i = 0; i < 2_000 && tryPut(fixture, Storage.WriteKind.ORDINARY); i++) {
            fixture.loops.runSome(4);
        }
        assertThat(refusals).containsExactly(StorageMetrics.RefusalReason.COMPACTION_BEHIND);
        assertThat(tryPut(fixture, Storage.WriteKind.RELIEF)).isTrue();
    }

    @Test
    void keepsLiveFramesThatADamagedIndexPageHides() throws IOException {
        EngineFixture fixture = open(BackgroundThrottle.UNLIMITED);
        fixture.put("kept", "value");
        for (int i = 0; i < 5; i++) {
            fixture.put("overwritten", "x".repeat(1_000));
        }
        fixture.flush();
        fixture.close();
        int group = IndexGroups.ofPartition(EngineFixture.PARTITIONS.of(EngineFixture.key("kept")));
        String directory = IndexGroups.directory(group);
        for (String name : files.list(directory)) {
            if (name.endsWith(".run")) {
                files.flipBit(directory + "/" + name, 1_000, 1);
            }
        }
        EngineFixture damaged = new EngineFixture(files, 2);
        assertThat(damaged.read("kept")).isInstanceOf(Storage.Unreadable.class);
        damaged.engine.compact((segments, bytes) -> {});
        damaged.loops.settle();
        damaged.close();
        assertThat(new EngineFixture(files, 3).get("kept")).isEqualTo("value");
    }

    @Test
    void compactsAtFullSpeedAndLimitsWritersEarlierOnANearlyFullDisk() {
        long unitBytes = 256;
        CompactionBacklog ampleSpace = new CompactionBacklog(300, 0, 10_000, 100_000, unitBytes);
        assertThat(ampleSpace.isUrgent()).isFalse();
        assertThat(ampleSpace.limitsWriters()).isFalse();
        CompactionBacklog lowSpace = new CompactionBacklog(300, 0, 10_000, 500, unitBytes);
        assertThat(lowSpace.isUrgent()).isTrue();
        assertThat(lowSpace.limitsWriters()).isFalse();
        assertThat(new CompactionBacklog(300, 0, 10_000, 200, unitBytes).limitsWriters())
                .isTrue();
        assertThat(new CompactionBacklog(100, 100, 10_000, 0, unitBytes).limitsWriters())
                .as("a backlog that no flush would make available")
                .isFalse();
    }

    private boolean tryPut(EngineFixture fixture, Storage.WriteKind kind) {
        Key key = EngineFixture.key("k" + randomness.nextInt(100));
        Storage storage = fixture.storage(key);
        if (!(storage.reserve(kind, 1_000) instanceof Storage.Reserved reserved)) {
            return false;
        }
        storage.write(
                reserved.reservation(), KeySpace.LIVE, key, EngineFixture.entry(new byte[1_000]), durability -> {});
        return true;
    }
}
