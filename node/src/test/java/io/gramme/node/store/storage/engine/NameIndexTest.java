package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineOnDisk.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Names;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The name index must equal the live keys that hold a value, after any crash, rebuild or fill. */
class NameIndexTest {
    private EngineOnDisk disk = new EngineOnDisk(SimFiles.empty(), 1, EngineOnDisk.settings(1));

    private Names names() {
        return disk.storage(0).names();
    }

    private void restart(Crash crash, long seed) {
        disk = new EngineOnDisk(disk.files.crash(crash), seed, EngineOnDisk.settings(1));
    }

    private void putPlainKeys(int count) {
        for (int i = 0; i < count; i++) {
            disk.putValue(EngineOnDisk.key("k" + i));
        }
        disk.loops.settle();
    }

    private void requireNamesMatch() {
        disk.loops.settle();
        for (int partition = 0; partition < PARTITIONS.count(); partition++) {
            List<Key> live = disk.keysWithValues(partition);
            List<Key> named = disk.namedKeys(partition);
            assertThat(named.stream().filter(Key::isItem))
                    .containsExactlyInAnyOrderElementsOf(
                            live.stream().filter(Key::isItem).toList());
            assertThat(live).containsAll(named);
            if (names().hasPlainKeys(partition)) {
                assertThat(named).hasSameSizeAs(live);
            }
        }
    }

    private void change(Randomness random) {
        Key plain = EngineOnDisk.key("k" + random.nextInt(300));
        // Runs of neighbouring items, so that deletes leave stretches that scans remember.
        int first = random.nextInt(120);
        int count = random.nextInt(8) == 0 ? 50 : 1;
        int kind = random.nextInt(6);
        for (int i = first; i < first + count; i++) {
            Key key =
                    count == 1 && kind % 2 == 0 ? plain : EngineOnDisk.key("c").item("s" + (1_000 + i));
            switch (count == 1 ? random.nextInt(6) : kind) {
                case 0, 1 -> disk.putTombstone(key);
                case 2 -> disk.remove(Space.LIVE, key, durability -> {});
                case 3 -> disk.put(Space.HINT, key, new byte[1], durability -> {});
                default -> disk.putValue(key);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void matchesTheLiveKeysThroughCrashesRebuildsAndTheFill(long seed) throws IOException {
        Randomness random = new SeededRandomness(seed);
        putPlainKeys(300);
        for (int life = 0; life < 8; life++) {
            for (int i = 0; i < 120; i++) {
                change(random);
                if (life > 0 && random.nextInt(4) == 0) {
                    names().fill(1 + random.nextInt(8));
                }
                for (int turns = random.nextInt(12); turns > 0; turns--) {
                    disk.loops.runOne();
                }
                if (i % 40 == 20) {
                    requireNamesMatch();
                }
            }
            restart(Crash.arbitrary(random), seed + life);
            if (life == 4) {
                disk.close();
                disk.files.delete(Manifest.NAME);
                disk = new EngineOnDisk(disk.files, seed, EngineOnDisk.settings(1));
            }
            requireNamesMatch();
        }
        disk.fillNames();
        requireNamesMatch();
        assertThat(disk.fatal).isEmpty();
    }

    @Test
    void plainKeysGetNoNamesBeforeTheFillBecauseOlderReleasesCannotReadThem() {
        putPlainKeys(200);
        disk.putTombstone(EngineOnDisk.key("k1"));
        disk.loops.settle();
        disk.flush();
        for (GroupStore group : disk.engine.groups()) {
            try (IndexCursor cursor = group.index().scan(new byte[0], null)) {
                while (cursor.next() == IndexCursor.Step.ENTRY) {
                    assertThat(IndexKey.isName(cursor.key())).isFalse();
                }
            }
        }
        assertThat(disk.engine.indexEntries()).isBetween(200L, 201L);
        assertThat(names().hasPlainKeys(0)).isFalse();
    }

    @Test
    void aKeyThatIsDeletedDuringTheFillKeepsNoName() {
        putPlainKeys(200);
        for (int i = 0; !names().fill(5).finished(); i++) {
            disk.putTombstone(EngineOnDisk.key("k" + 2 * i));
            disk.remove("k" + (2 * i + 1));
        }
        assertThat(names().hasPlainKeys(0)).isTrue();
        requireNamesMatch();
    }

    @Test
    void theFillResumesWhereItsLastFlushEnded() {
        putPlainKeys(400);
        int before = names().fill(250).examined();
        disk.put("k0", "moves the log on, so that every group flushes");
        disk.flush();
        restart(Crash.syncedOnly(), 2);

        assertThat(before).isEqualTo(250);
        assertThat(disk.fillNames()).isEqualTo(150);
        requireNamesMatch();
    }

    @Test
    void anEmptyStoreIsFilledAtOnceAndStaysEmpty() {
        assertThat(names().fill(1)).isEqualTo(new Names.Fill(0, true));
        assertThat(disk.engine.indexEntries()).isZero();

        putPlainKeys(400);
        disk.flush();
        restart(Crash.syncedOnly(), 2);
        assertThat(names().hasPlainKeys(0)).isTrue();
        requireNamesMatch();
    }

    @Test
    void anOverwriteAddsNoIndexEntryForItsName() {
        disk.fillNames();
        Key key = EngineOnDisk.key("k");
        disk.putValue(key);
        disk.loops.settle();
        disk.flush();
        long before = disk.engine.indexEntries();

        disk.putValue(key);
        disk.loops.settle();
        assertThat(disk.engine.indexEntries()).isEqualTo(before + 1);
    }

    @Test
    void theFillWaitsWhileFlushesAreBehind() {
        putPlainKeys(6_000);
        disk.flush();
        Names.Fill fill = names().fill(10);
        // The background threads get no turn, so no flush finishes.
        while (fill.examined() > 0) {
            fill = names().fill(10);
        }
        assertThat(fill.finished()).isFalse();
        assertThat(disk.engine.groups())
                .allSatisfy(group -> assertThat(group.index().deltaBytes()).isLessThan(10 << 10));

        disk.fillNames();
        requireNamesMatch();
    }

    @Test
    void theFillWaitsWhileTheDiskIsNearlyFull() {
        putPlainKeys(100);
        disk.files.capacity(1L << 30);
        disk.files.setOthersBytes((1L << 30) - (8 << 20));
        disk.loops.pass(2_000);
        disk.put("k0", "clients can still write");
        assertThat(names().fill(1_000)).isEqualTo(new Names.Fill(0, false));

        disk.files.setOthersBytes(0);
        disk.loops.pass(2_000);
        assertThat(names().fill(1_000).finished()).isTrue();
    }

    @Test
    void aClosedStoreHasNoNames() {
        disk.fillNames();
        disk.close();
        assertThat(names().hasPlainKeys(0)).isFalse();
        assertThat(names().scan(0, NameRange.ofKeys(new byte[] {'b'}, new byte[0]), 0))
                .isNull();
    }
}
