package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flips bits in every type of file. Corrupt data is never served, and never appears as a missing key without a report.
 */
@Tag("full")
class BitFlipTest {
    private static final int KEYS = 60;

    private static SimFiles populatedFiles(Map<String, String> expected) {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 11);
        for (int round = 0; round < 6; round++) {
            for (int i = 0; i < KEYS; i++) {
                String value = "a value of some length, round " + round + " of key " + i;
                fixture.put("k" + i, value);
                expected.put("k" + i, value);
            }
        }
        for (int i = 0; i < KEYS; i += 7) {
            fixture.remove("k" + i);
            expected.remove("k" + i);
        }
        return fixture.files;
    }

    private static List<String> filesIn(SimFiles files) {
        List<String> paths = new ArrayList<>(List.of("MANIFEST"));
        files.list("log").forEach(name -> paths.add("log/" + name));
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            String directory = IndexGroups.directory(group);
            files.list(directory).forEach(name -> paths.add(directory + "/" + name));
        }
        return paths;
    }

    @Test
    void aFlippedBitIsDetectedOrHarmless() throws IOException {
        Map<String, String> expected = new TreeMap<>();
        SimFiles intact = populatedFiles(expected);
        Randomness randomness = new SeededRandomness(12);
        int detected = 0;
        for (String path : filesIn(intact)) {
            for (int i = 0; i < (path.startsWith("log") ? 12 : 4); i++) {
                SimFiles corrupt = intact.crashImage(Crash.syncedOnly());
                long offset = (long) (randomness.nextDouble() * corrupt.size(path));
                corrupt.flipBit(path, offset, randomness.nextInt(8));
                EngineFixture fixture = new EngineFixture(corrupt, 13);
                detected += verifyAndCountDetected(fixture, expected, path + " at " + offset);
            }
        }
        assertThat(detected).isGreaterThan(20);
    }

    /** @return 1 if the damage was reported */
    private static int verifyAndCountDetected(EngineFixture fixture, Map<String, String> expected, String description) {
        List<String> mismatches = new ArrayList<>();
        boolean unreadable = false;
        for (int i = 0; i < KEYS; i++) {
            String key = "k" + i;
            Storage.ReadOutcome outcome = fixture.read(key);
            String expectedValue = expected.get(key);
            if (outcome instanceof Storage.Unreadable) {
                unreadable = true;
            } else if (!String.valueOf(expectedValue).equals(text(outcome))) {
                mismatches.add(key + " holds " + text(outcome) + " instead of " + expectedValue);
            }
        }
        fixture.loops.settle();
        boolean reported = !fixture.logDamage.isEmpty() || !fixture.indexDamage.isEmpty();
        if (!reported) {
            assertThat(mismatches).as(description).isEmpty();
        }
        // Even if a lost part of the log was reported, any value served is a version that was once acknowledged.
        mismatches.forEach(
                line -> assertThat(line).as(description).containsPattern("holds (null|a value of some length, round)"));
        return reported || unreadable ? 1 : 0;
    }

    /**
     * Lost trees are rebuilt from the index. A tree that omitted unreadable entries would eventually have a negative
     * count.
     */
    @Test
    void buildsNoPartialTreeFromACorruptIndex() throws IOException {
        Map<String, String> expected = new TreeMap<>();
        SimFiles intact = populatedFiles(expected);
        Map<Integer, Integer> keysPerPartition = new TreeMap<>();
        expected.keySet()
                .forEach(key ->
                        keysPerPartition.merge(EngineFixture.PARTITIONS.of(EngineFixture.key(key)), 1, Integer::sum));
        Randomness randomness = new SeededRandomness(16);
        int detected = 0;
        for (String path : filesIn(intact)) {
            for (int i = 0; path.endsWith(".run") && i < 6; i++) {
                SimFiles corrupt = intact.crashImage(Crash.syncedOnly());
                corrupt.delete(path.substring(0, path.lastIndexOf('/')) + "/trees");
                long offset = (long) (randomness.nextDouble() * corrupt.size(path));
                corrupt.flipBit(path, offset, randomness.nextInt(8));
                EngineFixture fixture = new EngineFixture(corrupt, 17);
                detected += fixture.indexDamage.size();
                keysPerPartition.forEach((partition, count) -> assertThat(fixture.engine
                                .trees(IndexGroups.shardOf(IndexGroups.ofPartition(partition), 2))
                                .tree(partition)
                                .keyCount())
                        .as("partition %s, %s at %s", partition, path, offset)
                        .isEqualTo(count));
            }
        }
        assertThat(detected).isGreaterThan(20);
    }

    private static String text(Storage.ReadOutcome outcome) {
        return outcome instanceof Storage.Found found
                ? new String(found.entry().payload(), StandardCharsets.UTF_8)
                : "null";
    }

    /**
     * A start after an unclean stop replays the log. One bad sector must not permanently prevent the node from
     * starting.
     */
    @Test
    void anUnreadableLogSectorIsDamageAndNotFatal() throws IOException {
        Map<String, String> expected = new TreeMap<>();
        SimFiles intact = populatedFiles(expected);
        List<String> segments =
                intact.list("log").stream().map(name -> "log/" + name).toList();
        for (String path : segments) {
            for (long offset = 0; offset < intact.size(path); offset += 4096) {
                long sectorStart = offset;
                SimFiles corrupt = intact.crashImage(Crash.syncedOnly());
                corrupt.inject(new DiskFaults() {
                    @Override
                    public boolean failsRead(String readPath, long position, long bytes) {
                        return readPath.equals(path) && position < sectorStart + 4096 && position + bytes > sectorStart;
                    }
                });
                EngineFixture fixture = new EngineFixture(corrupt, 18);
                verifyAndCountDetected(fixture, expected, path + " without the sector at " + offset);
                assertThat(fixture.fatalErrors).isEmpty();
            }
        }
    }

    @Test
    void anUnreadableSectorLosesNoRecordsOfTheNextOne() throws IOException {
        EngineSettings settings = EngineSettings.of(
                EngineFixture.PARTITIONS, EngineFixture.settings(2).treeKey(), 2);
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 19, settings);
        List<String> keysOutsideSector = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            long sizeBefore = fixture.files.size("log/0000000001.seg");
            fixture.put("k" + i, "v".repeat(100));
            if (sizeBefore < 8192 || sizeBefore >= 12288) {
                keysOutsideSector.add("k" + i);
            }
        }
        SimFiles corrupt = fixture.files.crash(Crash.syncedOnly());
        corrupt.inject(new DiskFaults() {
            @Override
            public boolean failsRead(String readPath, long position, long bytes) {
                return readPath.startsWith("log/") && position < 12288 && position + bytes > 8192;
            }
        });
        EngineFixture restarted = new EngineFixture(corrupt, 20, settings);
        assertThat(restarted.logDamage).isNotEmpty();
        corrupt.inject(DiskFaults.NONE);
        // One record may begin before the sector and extend into it.
        assertThat(keysOutsideSector.stream().filter(key -> restarted.get(key) == null))
                .hasSizeLessThan(2);
    }

    @Test
    void aBadLastBatchOfASealedSegmentIsDamageNotATornTail() throws IOException {
        EngineFixture fixture = new EngineFixture(SimFiles.empty(), 14);
        int[] lastKeyIndex = new int[1];
        for (int i = 0; fixture.files.list("log").size() < 2; i++) {
            fixture.put("k" + i, "a value that fills the first segment, number " + i);
            lastKeyIndex[0] = i;
        }
        String lastSealedKey = "k" + (lastKeyIndex[0] - 1);
        assertThat(fixture.get(lastSealedKey)).isNotNull();
        // The seal is the last frame of the file; the last record lies just before it.
        fixture.files.flipBit("log/0000000001.seg", fixture.files.size("log/0000000001.seg") - 40, 5);
        EngineFixture restarted = new EngineFixture(fixture.files.crash(Crash.syncedOnly()), 15);
        assertThat(restarted.logDamage).isNotEmpty();
    }
}
