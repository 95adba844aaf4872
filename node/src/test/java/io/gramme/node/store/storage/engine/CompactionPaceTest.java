package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disk use stays bounded under overwrites, regardless of the background budget and the speed of the writers. */
class CompactionPaceTest {
    private static final int SEGMENT_BYTES = 8 << 10;
    /** Eight segments correspond to the 512 MiB of a production node. */
    private static final int ALLOWED_EXTRA_BYTES = 8 * SEGMENT_BYTES;

    private static final BackgroundThrottle EXHAUSTED = (bytes, next) -> {};

    private final SimFiles files = SimFiles.empty();
    private final Randomness randomness = new SeededRandomness(1);
    private final List<StorageMetrics.Refusal> refusals = new ArrayList<>();
    private long compactionReadBytes;
    private long liveBytes;

    private EngineOnDisk open(BackgroundThrottle pace) {
        StorageMetrics metrics = new StorageMetrics() {
            @Override
            public void compacted(long bytesRead, long bytesWritten) {
                compactionReadBytes += bytesRead;
            }

            @Override
            public void refused(Refusal refusal) {
                refusals.add(refusal);
            }

            @Override
            public void stored(Kind kind, long bytes) {
                liveBytes = kind == Kind.LOG_LIVE ? bytes : liveBytes;
            }
        };
        EngineSettings settings = EngineOnDisk.settings(2);
        EngineSettings halfLive = new EngineSettings(
                settings.partitions(),
                settings.treeKey(),
                settings.shards(),
                settings.log(),
                settings.merge(),
                settings.deltaBytes(),
                4L * SEGMENT_BYTES,
                settings.stepEntries(),
                0.5);
        return new EngineOnDisk(files, 1, halfLive, pace, new EngineMeter(EngineMeter.NONE.clock(), () -> metrics));
    }

    private long logBytes() throws IOException {
        long bytes = 0;
        for (String name : files.list("log")) {
            bytes += files.size("log/" + name);
        }
        return bytes;
    }

    private long allowedBytes(EngineOnDisk disk) {
        disk.engine.reportSize();
        disk.loops.settle();
        return liveBytes * 5 / 2 + ALLOWED_EXTRA_BYTES;
    }

    @Test
    void dropsSegmentsWithoutLiveBytesUnread() throws IOException {
        EngineOnDisk disk = open(BackgroundThrottle.UNLIMITED);
        for (int i = 0; i < 300; i++) {
            disk.put("k", "x".repeat(1_000), () -> {});
            // Two writes commit together, so the newest value is never alone in a sealed segment.
            disk.put("k", "y".repeat(1_000));
        }
        assertThat(logBytes()).isLessThan(ALLOWED_EXTRA_BYTES);
        assertThat(compactionReadBytes).isZero();
        assertThat(disk.get("k")).isEqualTo("y".repeat(1_000));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_500})
    void keepsUpWithoutAnyBackgroundBudget(int valueBytes) throws IOException {
        EngineOnDisk disk = open(EXHAUSTED);
        int keys = 60_000 / (valueBytes + 60);
        long peak = 0;
        for (int i = 0; i < 6 * keys; i++) {
            disk.put("k" + randomness.nextInt(keys), "x".repeat(valueBytes));
            peak = Math.max(peak, logBytes());
        }
        assertThat(peak).isLessThanOrEqualTo(allowedBytes(disk));
        assertThat(refusals).as("refused writes").isEmpty();
    }

    @Test
    void waitsForTheBudgetWhileTheBacklogIsSmall() {
        EngineOnDisk disk = open(EXHAUSTED);
        for (int i = 0; i < 14; i++) {
            disk.put(i % 7 == 0 ? "kept" + i : "overwritten", "x".repeat(1_000));
        }
        disk.engine.compact((segments, bytes) -> {});
        disk.loops.settle();
        assertThat(compactionReadBytes).isZero();
    }

    @Test
    void limitsWritersThatOutrunCompactionAndNeverStopsThem() throws IOException {
        EngineOnDisk disk = open(BackgroundThrottle.UNLIMITED);
        long peak = 0;
        int accepted = 0;
        for (int attempt = 0; accepted < 1_000; attempt++) {
            assertThat(attempt).as("attempts").isLessThan(1_000_000);
            accepted += tryPut(disk, Storage.WriteKind.ORDINARY) ? 1 : 0;
            disk.loops.runSome(4);
            peak = Math.max(peak, logBytes());
        }
        assertThat(refusals).contains(StorageMetrics.Refusal.COMPACTION_BEHIND);
        assertThat(peak).isLessThanOrEqualTo(allowedBytes(disk));
        refusals.clear();
        for (int i = 0; i < 200; i++) {
            disk.put("k" + i % 100, "x".repeat(1_000));
        }
        assertThat(refusals).as("refused writes at a lower rate").isEmpty();
    }

    @Test
    void acceptsDeletesAndRepairWhileWritersAreLimited() {
        EngineOnDisk disk = open(BackgroundThrottle.UNLIMITED);
        for (int i = 0; i < 2_000 && tryPut(disk, Storage.WriteKind.ORDINARY); i++) {
            disk.loops.runSome(4);
        }
        assertThat(refusals).containsExactly(StorageMetrics.Refusal.COMPACTION_BEHIND);
        assertThat(tryPut(disk, Storage.WriteKind.RELIEF)).isTrue();
    }

    @Test
    void keepsLiveFramesThatADamagedIndexPageHides() throws IOException {
        EngineOnDisk disk = open(BackgroundThrottle.UNLIMITED);
        disk.put("kept", "value");
        for (int i = 0; i < 5; i++) {
            disk.put("overwritten", "x".repeat(1_000));
        }
        disk.flush();
        disk.close();
        int group = Groups.ofPartition(EngineOnDisk.PARTITIONS.of(EngineOnDisk.key("kept")));
        String directory = Groups.directory(group);
        for (String name : files.list(directory)) {
            if (name.endsWith(".run")) {
                files.flipBit(directory + "/" + name, 1_000, 1);
            }
        }
        EngineOnDisk damaged = new EngineOnDisk(files, 2);
        assertThat(damaged.read("kept")).isInstanceOf(Storage.Unreadable.class);
        damaged.engine.compact((segments, bytes) -> {});
        damaged.loops.settle();
        damaged.close();
        assertThat(new EngineOnDisk(files, 3).get("kept")).isEqualTo("value");
    }

    @Test
    void compactsAtFullSpeedAndLimitsWritersEarlierOnANearlyFullDisk() {
        long unit = 256;
        CompactionBacklog ampleSpace = new CompactionBacklog(300, 0, 10_000, 100_000, unit);
        assertThat(ampleSpace.isUrgent()).isFalse();
        assertThat(ampleSpace.limitsWriters()).isFalse();
        CompactionBacklog tight = new CompactionBacklog(300, 0, 10_000, 500, unit);
        assertThat(tight.isUrgent()).isTrue();
        assertThat(tight.limitsWriters()).isFalse();
        assertThat(new CompactionBacklog(300, 0, 10_000, 200, unit).limitsWriters())
                .isTrue();
        assertThat(new CompactionBacklog(100, 100, 10_000, 0, unit).limitsWriters())
                .as("a backlog that no flush would make available")
                .isFalse();
    }

    private boolean tryPut(EngineOnDisk disk, Storage.WriteKind kind) {
        Key key = EngineOnDisk.key("k" + randomness.nextInt(100));
        Storage storage = disk.storage(key);
        if (!(storage.reserve(kind, 1_000) instanceof Storage.Reserved room)) {
            return false;
        }
        storage.write(room.reservation(), Space.LIVE, key, EngineOnDisk.entry(new byte[1_000]), durability -> {});
        return true;
    }
}
