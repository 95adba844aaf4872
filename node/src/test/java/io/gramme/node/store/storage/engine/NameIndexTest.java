package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineFixture.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ShardNameIndex;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The name index must equal the live keys that hold a value, after any crash, rebuild or fill. */
@Tag("full")
class NameIndexTest {
    private EngineFixture fixture = new EngineFixture(SimFiles.empty(), 1, EngineFixture.settings(1));

    private ShardNameIndex names() {
        return fixture.storage(0).names();
    }

    private void restart(Crash crash, long seed) {
        fixture = new EngineFixture(fixture.files.crash(crash), seed, EngineFixture.settings(1));
    }

    private void putPlainKeys(int count) {
        for (int i = 0; i < count; i++) {
            fixture.putValue(EngineFixture.key("k" + i));
        }
        fixture.loops.settle();
    }

    private void assertNamesMatch() {
        fixture.loops.settle();
        for (int partition = 0; partition < PARTITIONS.count(); partition++) {
            List<Key> live = fixture.keysWithValues(partition);
            List<Key> indexed = fixture.nameIndexKeys(partition);
            assertThat(indexed.stream().filter(Key::isItem))
                    .containsExactlyInAnyOrderElementsOf(
                            live.stream().filter(Key::isItem).toList());
            assertThat(live).containsAll(indexed);
            if (names().hasIndexedPlainKeys(partition)) {
                assertThat(indexed).hasSameSizeAs(live);
            }
        }
    }

    private void applyRandomChange(Randomness random) {
        Key plain = EngineFixture.key("k" + random.nextInt(300));
        // Runs of neighbouring items, so that deletes leave dead ranges that scans cache.
        int first = random.nextInt(120);
        int count = random.nextInt(8) == 0 ? 50 : 1;
        int kind = random.nextInt(6);
        for (int i = first; i < first + count; i++) {
            Key key =
                    count == 1 && kind % 2 == 0 ? plain : EngineFixture.key("c").item("s" + (1_000 + i));
            switch (count == 1 ? random.nextInt(6) : kind) {
                case 0, 1 -> fixture.putTombstone(key);
                case 2 -> fixture.remove(KeySpace.LIVE, key, durability -> {});
                case 3 -> fixture.put(KeySpace.HINT, key, new byte[1], durability -> {});
                default -> fixture.putValue(key);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void matchesTheLiveKeysThroughCrashesRebuildsAndTheFill(long seed) throws IOException {
        Randomness random = new SeededRandomness(seed);
        putPlainKeys(300);
        for (int restarts = 0; restarts < 8; restarts++) {
            for (int i = 0; i < 120; i++) {
                applyRandomChange(random);
                if (restarts > 0 && random.nextInt(4) == 0) {
                    names().backfill(1 + random.nextInt(8));
                }
                for (int tasks = random.nextInt(12); tasks > 0; tasks--) {
                    fixture.loops.runOne();
                }
                if (i % 40 == 20) {
                    assertNamesMatch();
                }
            }
            restart(Crash.arbitrary(random), seed + restarts);
            if (restarts == 4) {
                fixture.close();
                fixture.files.delete(Manifest.NAME);
                fixture = new EngineFixture(fixture.files, seed, EngineFixture.settings(1));
            }
            assertNamesMatch();
        }
        fixture.fillNameIndex();
        assertNamesMatch();
        assertThat(fixture.fatalErrors).isEmpty();
    }

    @Test
    void plainKeysAreNotIndexedBeforeTheFillForOlderReleases() {
        putPlainKeys(200);
        fixture.putTombstone(EngineFixture.key("k1"));
        fixture.loops.settle();
        fixture.flush();
        for (GroupStore group : fixture.engine.groups()) {
            try (IndexCursor cursor = group.index().scan(new byte[0], null)) {
                while (cursor.next() == IndexCursor.Step.ENTRY) {
                    assertThat(IndexKey.isName(cursor.key())).isFalse();
                }
            }
        }
        assertThat(fixture.engine.indexEntries()).isBetween(200L, 201L);
        assertThat(names().hasIndexedPlainKeys(0)).isFalse();
    }

    @Test
    void aKeyDeletedDuringTheFillIsNotIndexed() {
        putPlainKeys(200);
        for (int i = 0; !names().backfill(5).finished(); i++) {
            fixture.putTombstone(EngineFixture.key("k" + 2 * i));
            fixture.remove("k" + (2 * i + 1));
        }
        assertThat(names().hasIndexedPlainKeys(0)).isTrue();
        assertNamesMatch();
    }

    @Test
    void theFillResumesWhereItsLastFlushEnded() {
        putPlainKeys(400);
        int examinedBefore = names().backfill(250).examined();
        fixture.put("k0", "moves the log on, so that every group flushes");
        fixture.flush();
        restart(Crash.syncedOnly(), 2);

        assertThat(examinedBefore).isEqualTo(250);
        assertThat(fixture.fillNameIndex()).isEqualTo(150);
        assertNamesMatch();
    }

    @Test
    void anEmptyStoreIsFilledAtOnceAndStaysEmpty() {
        assertThat(names().backfill(1)).isEqualTo(new ShardNameIndex.BackfillStep(0, true));
        assertThat(fixture.engine.indexEntries()).isZero();

        putPlainKeys(400);
        fixture.flush();
        restart(Crash.syncedOnly(), 2);
        assertThat(names().hasIndexedPlainKeys(0)).isTrue();
        assertNamesMatch();
    }

    @Test
    void anOverwriteAddsNoIndexEntryForItsName() {
        fixture.fillNameIndex();
        Key key = EngineFixture.key("k");
        fixture.putValue(key);
        fixture.loops.settle();
        fixture.flush();
        long entriesBefore = fixture.engine.indexEntries();

        fixture.putValue(key);
        fixture.loops.settle();
        assertThat(fixture.engine.indexEntries()).isEqualTo(entriesBefore + 1);
    }

    @Test
    void theFillWaitsWhileFlushesAreBehind() {
        putPlainKeys(6_000);
        fixture.flush();
        ShardNameIndex.BackfillStep fill = names().backfill(10);
        // The background threads do not run, so no flush finishes.
        while (fill.examined() > 0) {
            fill = names().backfill(10);
        }
        assertThat(fill.finished()).isFalse();
        assertThat(fixture.engine.groups())
                .allSatisfy(group -> assertThat(group.index().deltaBytes()).isLessThan(10 << 10));

        fixture.fillNameIndex();
        assertNamesMatch();
    }

    @Test
    void theFillWaitsWhileTheDiskIsNearlyFull() {
        putPlainKeys(100);
        fixture.files.setCapacity(1L << 30);
        fixture.files.setOtherUsageBytes((1L << 30) - (8 << 20));
        fixture.loops.advance(2_000);
        fixture.put("k0", "clients can still write");
        assertThat(names().backfill(1_000)).isEqualTo(new ShardNameIndex.BackfillStep(0, false));

        fixture.files.setOtherUsageBytes(0);
        fixture.loops.advance(2_000);
        assertThat(names().backfill(1_000).finished()).isTrue();
    }

    @Test
    void aClosedStoreHasNoNameIndex() {
        fixture.fillNameIndex();
        fixture.close();
        assertThat(names().hasIndexedPlainKeys(0)).isFalse();
        assertThat(names().scan(0, NameRange.ofKeys(new byte[] {'b'}, new byte[0]), 0))
                .isNull();
    }
}
