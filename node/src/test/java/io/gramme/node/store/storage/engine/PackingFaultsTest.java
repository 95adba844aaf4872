package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.PackingFixture.AGE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.log.BlockCodec;
import io.gramme.node.store.storage.log.LogSettings;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.sim.LogFiles;
import io.gramme.node.store.storage.zstd.ZstdCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crashes and disk faults while a segment is packed, and damage to the result. */
@Tag("full")
class PackingFaultsTest {
    private final PackingFixture fixture = new PackingFixture();

    /** Leaves one sealed segment, which takes several steps to pack. */
    private SimFiles writeLargeSegment() {
        LogSettings log = fixture.settings.log();
        fixture.settings = fixture.settings.withLog(
                new LogSettings(log.sync(), 1 << 20, log.batchBytes(), 1 << 20, 1 << 20, 10, false, log.disk()));
        fixture.open(SimFiles.recording()).fill(300);
        fixture.store.engine.compact((segments, bytes) -> {});
        fixture.store.loops.settle();
        return fixture.store.files;
    }

    @Test
    void aCrashAtEveryStepLeavesOneCompleteSegment() {
        SimFiles files = writeLargeSegment();
        int first = files.history().size();
        fixture.store.loops.advance(AGE_MILLIS);
        assertThat(LogFiles.packed(files)).containsExactly(1);

        for (int prefix = first; prefix <= files.history().size(); prefix++) {
            for (int seed = 0; seed < 6; seed++) {
                Crash crash = seed == 0
                        ? Crash.everything()
                        : seed == 1 ? Crash.syncedOnly() : Crash.arbitrary(new SeededRandomness(31L * prefix + seed));
                fixture.open(files.atPrefix(prefix).crashImage(crash)).assertIntact();
                assertThat(fixture.store.files.exists(Packing.TEMPORARY_FILE)).isFalse();
            }
        }
    }

    /** Fails one operation in the log's directory. */
    private static final class NthOperation implements DiskFaults {
        int remaining;

        NthOperation(int number) {
            remaining = number;
        }

        private boolean fails(String path) {
            return path.startsWith(SegmentFile.DIRECTORY) && remaining-- == 0;
        }

        @Override
        public int bytesAppended(String path, int bytes) {
            return fails(path) ? bytes / 2 : bytes;
        }

        @Override
        public boolean failsForce(String path) {
            return fails(path);
        }

        @Override
        public boolean failsNameChange(String path) {
            return fails(path);
        }

        @Override
        public boolean failsLookup(String path) {
            return fails(path);
        }

        @Override
        public boolean failsRead(String path, long position, long bytes) {
            return bytes > 64 << 10 && fails(path);
        }
    }

    @Test
    void aFaultAtEveryStepLosesNothingAndPackingIsRepeated() {
        SimFiles start = writeLargeSegment();
        int stops = 0;
        int operation = 0;
        for (boolean hasFailed = true; hasFailed; operation++) {
            SimFiles files = fixture.open(start.crashImage(Crash.everything())).store.files;
            NthOperation fault = new NthOperation(operation);
            files.inject(fault);
            fixture.store.loops.advance(2 * AGE_MILLIS);
            hasFailed = fault.remaining < 0;
            files.inject(DiskFaults.NONE);

            if (fixture.store.fatalErrors.isEmpty()) {
                fixture.assertIntact();
                assertThat(LogFiles.packed(files)).as("operation %s", operation).contains(1);
                assertThat(files.exists(Packing.TEMPORARY_FILE)).isFalse();
            } else {
                stops++;
            }
            fixture.open(files.crash(Crash.syncedOnly())).assertIntact();
        }
        assertThat(operation).isGreaterThan(12);
        assertThat(stops).as("only the steps after the rename stop the node").isBetween(1, 5);
    }

    @Test
    void aDiskThatFillsUpAtEveryStepDelaysPackingAndStopsNothing() {
        SimFiles start = writeLargeSegment();
        for (int steps = 0; steps < 6; steps++) {
            int[] remainingSteps = {steps};
            SimFiles files = start.crashImage(Crash.everything());
            files.setCapacity(1L << 30);
            fixture.throttle = (bytes, onAllowed) -> {
                files.setOtherUsageBytes(remainingSteps[0]-- == 0 ? 1L << 30 : 0);
                onAllowed.run();
            };
            fixture.open(files).store.loops.advance(AGE_MILLIS);
            fixture.assertIntact();
            assertThat(files.exists(Packing.TEMPORARY_FILE)).isFalse();

            files.setOtherUsageBytes(0);
            fixture.store.loops.advance(AGE_MILLIS / 10);
            assertThat(LogFiles.packed(files)).contains(1);
        }
    }

    @Test
    void aSegmentIsKeptIfItsPackedFormDecodesToOtherBytes() throws IOException {
        BlockCodec zstd = ZstdCodec.load();
        fixture.codec = () -> new BlockCodec() {
            @Override
            public byte[] train(List<byte[]> samples, int maxBytes) {
                return zstd.train(samples, maxBytes);
            }

            @Override
            public List<byte[]> compress(List<byte[]> blocks, byte[] dictionary) throws IOException {
                blocks.get(0)[100] ^= 1;
                return zstd.compress(blocks, dictionary);
            }

            @Override
            public Decoder decoder(byte[] dictionary) throws IOException {
                return zstd.decoder(dictionary);
            }
        };
        SimFiles files = writeLargeSegment();

        fixture.store.loops.advance(3 * AGE_MILLIS);
        fixture.compact();

        assertThat(fixture.store.engine.packingObstacle()).contains("segment 1 failed", "differs from the original");
        assertThat(LogFiles.packed(files)).isEmpty();
        fixture.assertIntact();
    }

    /** Returns the number of unreadable keys, after checking that all others have their value. */
    private int countUnreadable() {
        int unreadable = 0;
        for (String name : fixture.values.keySet()) {
            Storage.ReadOutcome outcome = fixture.store.read(name);
            if (outcome instanceof Storage.Found found) {
                assertThat(new String(found.entry().payload(), StandardCharsets.UTF_8))
                        .isEqualTo(fixture.values.get(name));
            } else {
                assertThat(outcome).as(name).isInstanceOfSatisfying(Storage.Unreadable.class, damage -> {
                    assertThat(damage.corrupt()).isTrue();
                });
                unreadable++;
            }
        }
        return unreadable;
    }

    @Test
    void aDamagedBlockIsUnreadableAndARebuildContinuesAfterIt() throws IOException {
        SimFiles files = writeLargeSegment();
        fixture.store.loops.advance(AGE_MILLIS);
        files.flipBit(SegmentFile.path(1), files.size(SegmentFile.path(1)) / 2, 0);

        int unreadable = countUnreadable();
        assertThat(unreadable).isBetween(3, 6);
        fixture.store.engine.scrub(() -> {});
        fixture.store.loops.settle();
        assertThat(fixture.store.logDamage).hasSize(1);

        fixture.open(CrashPropertyTest.withoutRuns(files.crash(Crash.everything())));
        assertThat(fixture.store.logDamage).hasSize(1);
        assertThat(fixture.values.keySet().stream().filter(name -> fixture.store.read(name) instanceof Storage.Found))
                .hasSize(300 - unreadable);
    }

    @Test
    void aNodeStartsAlthoughEveryBlockOfASegmentIsDamaged() throws IOException {
        SimFiles files = writeLargeSegment();
        fixture.store.loops.advance(AGE_MILLIS);
        for (long offset = 50; offset < files.size(SegmentFile.path(1)) - 50; offset += 100) {
            files.flipBit(SegmentFile.path(1), offset, 0);
        }
        assertThat(countUnreadable()).isEqualTo(300);

        fixture.open(CrashPropertyTest.withoutRuns(files.crash(Crash.everything())));

        assertThat(fixture.store.logDamage).hasSize(1);
    }

    @Test
    void changedBytesNeverGiveOtherDataOrAbsence() throws IOException {
        fixture.open(SimFiles.empty()).fill(30).compact();
        SimFiles start = fixture.store.files;
        List<Integer> packed = LogFiles.packed(start);
        int harmed = 0;
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            SimFiles files = start.crashImage(Crash.everything());
            String path = SegmentFile.path(packed.get(random.nextInt(packed.size())));
            int size = (int) files.size(path);
            for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
                int nearAnEnd = Math.floorMod(random.nextInt(80) - 50, size);
                files.flipBit(path, seed % 3 == 0 ? random.nextInt(size) : nearAnEnd, random.nextInt(8));
            }

            fixture.open(files);
            boolean isHarmed = countUnreadable() > 0;
            fixture.store.engine.scrub(() -> {});
            fixture.compact();

            assertThat(fixture.store.logDamage.isEmpty()).as("seed %s", seed).isNotEqualTo(isHarmed);
            assertThat(countUnreadable() > 0).as("seed %s", seed).isEqualTo(isHarmed);
            harmed += isHarmed ? 1 : 0;
        }
        assertThat(harmed).isBetween(10, 50);
    }
}
