package io.gramme.node.store.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexKeys;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.IndexRun;
import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.RunScrub;
import io.gramme.node.store.storage.RunStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A changed byte in a run is detected: no wrong entry, no false miss, nothing skipped in a scan. */
@Tag("full")
class RunDamageTest {
    private static final String RUN = "00000000";
    private static final String RUN_FILE = "index/00000000.run";
    private static final String SIDE_FILE = "index/00000000.side";

    private final Random random = new Random(11);
    private final NavigableMap<byte[], IndexEntry> expected = new TreeMap<>(IndexKey::compare);
    private SimFiles pristine;

    @BeforeEach
    void buildARunOfSeveralPages() throws Exception {
        pristine = SimFiles.empty();
        pristine.createDirectories("index");
        pristine.forceDirectory("");
        IndexGroup group = IndexGroup.open(runStore(pristine), MergePolicy.DEFAULT, List.of());
        for (byte[] key : IndexKeys.pool(random, 2_000)) {
            IndexEntry entry = IndexKeys.entry(random);
            group.put(key, entry);
            expected.put(key, entry);
        }
        RunBuild flush = group.freeze();
        assertThat(IndexKeys.runToCompletion(flush)).isEqualTo(new RunBuild.Done());
        group.install(flush);
        assertThat(group.runs()).containsExactly(RUN);
        group.close();
        assertThat(pristine.size(RUN_FILE)).isGreaterThan(3 * RunFormat.PAGE_BYTES);
    }

    @Test
    void detectsAFlippedBitAnywhereInThePages() throws Exception {
        long size = pristine.size(RUN_FILE);
        for (int trial = 0; trial < 120; trial++) {
            long offset = trial < 80 ? trial : (long) (random.nextDouble() * size);
            IndexDamage damage = assertDetected(RUN_FILE, offset, trial % 8);
            assertThat(damage.page()).isEqualTo((int) (offset / RunFormat.PAGE_BYTES));
        }
    }

    @Test
    void detectsAFlippedBitAnywhereInTheSideFile() throws Exception {
        long size = pristine.size(SIDE_FILE);
        for (int trial = 0; trial < 120; trial++) {
            long offset = trial < 60 ? trial : trial < 80 ? size - 1 - (trial - 60) : random.nextInt((int) size);
            IndexDamage damage = assertDetected(SIDE_FILE, offset, trial % 8);
            assertThat(damage.page()).isEqualTo(IndexDamage.WHOLE_RUN);
        }
    }

    /**
     * Every key yields its correct entry or a damage report, and at least one yields a report, in gets, scans and the
     * scrub.
     */
    private IndexDamage assertDetected(String path, long offset, int bit) throws Exception {
        SimFiles files = pristine.crashImage(Crash.everything());
        files.flipBit(path, offset, bit);
        IndexGroup group = IndexGroup.open(runStore(files), MergePolicy.DEFAULT, List.of(RUN));
        IndexDamage damage = null;
        for (Map.Entry<byte[], IndexEntry> entry : expected.entrySet()) {
            IndexLookup found = group.get(entry.getKey());
            if (found instanceof IndexLookup.Damaged damaged) {
                damage = damaged.damage();
            } else {
                assertThat(found).isEqualTo(new IndexLookup.Hit(entry.getValue()));
            }
        }
        assertThat(damage).as("flip of bit %s at %s of %s", bit, offset, path).isNotNull();
        assertScanStops(group);
        assertScrubFinds(group, damage);
        assertMergeFails(group);
        group.close();
        return damage;
    }

    private void assertScanStops(IndexGroup group) {
        try (IndexCursor cursor = group.scan(new byte[0], null)) {
            var remaining = expected.entrySet().iterator();
            while (cursor.next() == IndexCursor.Step.ENTRY) {
                Map.Entry<byte[], IndexEntry> next = remaining.next();
                assertThat(cursor.key()).isEqualTo(next.getKey());
                assertThat(cursor.entry()).isEqualTo(next.getValue());
            }
            assertThat(cursor.next()).isEqualTo(IndexCursor.Step.DAMAGED);
            assertThat(cursor.damage().run()).isEqualTo(RUN);
        }
    }

    private static void assertScrubFinds(IndexGroup group, IndexDamage damage) {
        try (RunScrub scrub = group.scrub()) {
            while (scrub.step(2)) {
                assertThat(scrub.damages()).hasSizeLessThan(2);
            }
            assertThat(scrub.damages()).containsExactly(damage);
        }
    }

    private void assertMergeFails(IndexGroup group) {
        group.put(expected.firstKey(), expected.get(expected.firstKey()));
        RunBuild flush = group.freeze();
        IndexKeys.runToCompletion(flush);
        group.install(flush);
        RunBuild merge = group.planFullMerge(RunBuild.RemovalFilter.KEEP_ALL);
        assertThat(IndexKeys.runToCompletion(merge)).isInstanceOf(RunBuild.InputDamaged.class);
        group.abandon(merge);
        assertThat(group.runs()).hasSize(2);
    }

    @Test
    void aMissingOrTruncatedFileMakesOnlyItsRunUnreadable() throws Exception {
        for (String path : List.of(RUN_FILE, SIDE_FILE)) {
            for (boolean truncate : new boolean[] {false, true}) {
                SimFiles files = pristine.crashImage(Crash.everything());
                if (truncate) {
                    files.truncate(path, files.size(path) - 1);
                } else {
                    files.delete(path);
                }
                IndexGroup group = IndexGroup.open(runStore(files), MergePolicy.DEFAULT, List.of(RUN));
                byte[] overwritten = expected.firstKey();
                IndexEntry newer = IndexKeys.entry(random);
                group.put(overwritten, newer);
                assertThat(group.get(overwritten)).isEqualTo(new IndexLookup.Hit(newer));
                assertThat(group.get(expected.lastKey())).isInstanceOf(IndexLookup.Damaged.class);
                assertThat(group.unreadableRuns()).hasSize(1);
                group.close();
            }
        }
    }

    @Test
    void verifiesAPageAgainWhenAReaderThreadHasLoadedIt() throws Exception {
        SimFiles files = pristine.crashImage(Crash.everything());
        IndexRun run = runStore(files).open(RUN);
        assertThat(run.get(expected.firstKey())).isInstanceOf(IndexLookup.Hit.class);
        files.flipBit(RUN_FILE, 100, 0);
        run.readThrough((file, position, length, isScan) -> {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            file.read(position, bytes);
            return bytes.flip();
        });

        assertThat(run.get(expected.firstKey())).isInstanceOf(IndexLookup.Damaged.class);
        run.close();
    }

    @Test
    void doesNotReadACorruptPageAgainForASearch() throws Exception {
        SimFiles files = pristine.crashImage(Crash.everything());
        files.flipBit(RUN_FILE, 100, 0);
        IndexRun run = runStore(files).open(RUN);
        assertThat(run.get(expected.firstKey())).isInstanceOf(IndexLookup.Damaged.class);
        List<Long> positions = new ArrayList<>();
        run.readThrough((file, position, length, isScan) -> {
            positions.add(position);
            return null;
        });

        assertThat(run.get(expected.firstKey())).isInstanceOf(IndexLookup.Damaged.class);
        assertThat(positions).doesNotContain(0L);
        run.close();
    }

    @Test
    void openingReadsNoPage() throws Exception {
        SimFiles files = pristine.crashImage(Crash.everything());
        for (int page = 0; page < files.size(RUN_FILE) / RunFormat.PAGE_BYTES; page++) {
            files.flipBit(RUN_FILE, (long) page * RunFormat.PAGE_BYTES + 100, 0);
        }
        IndexRun run = runStore(files).open(RUN);
        assertThat(run.entryCount()).isEqualTo(expected.size());
        assertThat(run.get(expected.firstKey())).isInstanceOf(IndexLookup.Damaged.class);
        run.close();
    }

    @Test
    void nodesOfLongestKeysFitAPage() throws Exception {
        SimFiles files = SimFiles.empty();
        files.createDirectories("index");
        RunStore store = runStore(files);
        byte[] key = new byte[IndexKey.MAX_BYTES];
        try (RunStore.Writer writer = store.create("1", 200)) {
            for (int i = 0; i < 200; i++) {
                key[0] = (byte) i;
                writer.add(
                        key.clone(),
                        IndexEntry.live(
                                i, i, i, expected.firstEntry().getValue().header()));
            }
            writer.finish();
        }
        IndexRun run = store.open("1");
        for (int i = 0; i < 200; i++) {
            key[0] = (byte) i;
            assertThat(run.get(key))
                    .isInstanceOfSatisfying(
                            IndexLookup.Hit.class,
                            hit -> assertThat(hit.entry().segment()).isEqualTo(key[0] & 0xff));
        }
        run.close();
    }

    private static RunStore runStore(SimFiles files) {
        return new MapDbRuns(files, "index");
    }
}
