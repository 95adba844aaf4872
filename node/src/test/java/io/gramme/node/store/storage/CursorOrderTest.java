package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares bounded cursors with a sorted map, in both directions. Every key and every gap between keys serves as a
 * bound, which covers the boundaries of all nodes and pages.
 */
@Tag("full")
class CursorOrderTest {
    private final NavigableMap<byte[], IndexEntry> model = new TreeMap<>(IndexKey::compare);
    private final Random random = new Random(1);

    private static MapDbRuns newRunStore() throws IOException {
        SimFiles files = SimFiles.empty();
        files.createDirectories("index");
        return new MapDbRuns(files, "index");
    }

    private byte[] randomKey(int nameBytes) {
        byte[] name = new byte[nameBytes];
        random.nextBytes(name);
        return IndexKey.ofName(1, name);
    }

    private void fill(int entries, int nameBytes) {
        while (model.size() < entries) {
            model.put(randomKey(nameBytes), IndexKeys.entry(random));
        }
    }

    /** With the longest names, each node fills a page. */
    @ParameterizedTest
    @CsvSource({"1,8", "31,8", "32,8", "33,8", "64,8", "3000,8", "96,1291", "130,1291"})
    void sortedRunsMatchAtEveryBound(int entries, int nameBytes) throws IOException {
        fill(entries, nameBytes);
        try (IndexRun run = writeRun(newRunStore()).open("1")) {
            compareAtEveryBound(run::scan, run::scanDescending);
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "64", "65", "5000"})
    void deltasMatchAtEveryBound(int entries) {
        IndexDelta delta = new IndexDelta();
        while (model.size() < entries) {
            byte[] key = randomKey(3);
            IndexEntry entry = IndexKeys.entry(random);
            model.put(key, entry);
            delta.put(key, entry);
        }
        compareAtEveryBound(delta::scan, delta::scanDescending);
    }

    @Test
    void groupsReturnTheNewestEntryOfEachKeyAcrossRunsAndDeltas() throws IOException {
        try (IndexGroup group = IndexGroup.open(newRunStore(), MergePolicy.DEFAULT, List.of())) {
            for (int layer = 0; layer < 5; layer++) {
                for (int i = 0; i < 120; i++) {
                    byte[] key = randomKey(1);
                    IndexEntry entry = random.nextBoolean() ? IndexKeys.entry(random) : IndexKeys.removal(random);
                    model.put(key, entry);
                    group.put(key, entry);
                }
                // Three runs, a frozen delta and the current one.
                RunBuild flush = layer < 4 ? group.freeze() : null;
                if (layer < 3) {
                    flush.runToCompletion();
                    group.install(flush);
                }
            }
            compareAtEveryBound(
                    (from, to) -> group.scanWithRemovals(from, to, false),
                    (from, to) -> group.scanWithRemovals(from, to, true));
        }
    }

    /** The filter lets a scan skip a run, which must not hide a removal or a neighbouring bucket. */
    @Test
    void aRunIsReadOnlyForTheBucketsThatItHolds() throws IOException {
        byte[] emptyPrefix = {};
        for (Key key : List.of(Key.of("b", "k"), Key.of("c", "k").item("s"), Key.of("e", "k"))) {
            model.put(IndexKey.ofName(1, KeyNames.of(key)), IndexKeys.removal(random));
        }
        SimFiles files = SimFiles.empty();
        files.createDirectories("index");
        MapDbRuns store = writeRun(new MapDbRuns(files, "index"));
        try (IndexRun run = store.open("1")) {
            compareAtEveryBound(run::scan, run::scanDescending);
            for (byte bucket = 'a'; bucket <= 'f'; bucket++) {
                for (NameRange range : List.of(
                        NameRange.ofKeys(new byte[] {bucket}, emptyPrefix),
                        NameRange.ofItems(new byte[] {bucket}, emptyPrefix))) {
                    byte[] from = IndexKey.ofName(1, range.from());
                    byte[] to = IndexKey.ofName(1, range.to());
                    assertEntries(run.scan(from, to), model.subMap(from, to), "bucket " + bucket);
                }
            }
        }
        files.flipBit("index/1.run", 100, 0);
        try (IndexRun damaged = store.open("1")) {
            for (byte bucket : new byte[] {'b', 'd'}) {
                NameRange range = NameRange.ofKeys(new byte[] {bucket}, emptyPrefix);
                assertThat(damaged.scan(IndexKey.ofName(1, range.from()), IndexKey.ofName(1, range.to()))
                                .next())
                        .isEqualTo(bucket == 'b' ? IndexCursor.Step.DAMAGED : IndexCursor.Step.END);
            }
        }
    }

    private MapDbRuns writeRun(MapDbRuns store) throws IOException {
        try (RunStore.Writer writer = store.create("1", model.size())) {
            for (Map.Entry<byte[], IndexEntry> each : model.entrySet()) {
                writer.add(each.getKey(), each.getValue());
            }
            writer.finish();
        }
        return store;
    }

    private void compareAtEveryBound(
            BiFunction<byte[], byte[], IndexCursor> ascending, BiFunction<byte[], byte[], IndexCursor> descending) {
        List<byte[]> bounds = new ArrayList<>(List.of(IndexKey.ofName(0, new byte[0])));
        for (byte[] key : model.keySet()) {
            bounds.add(key);
            bounds.add(IndexKey.after(key));
        }
        bounds.add(IndexKey.ofName(2, new byte[0]));
        for (int low = 0; low < bounds.size(); low++) {
            for (int span : new int[] {0, 1, 2, 67, low == 0 ? bounds.size() : 3}) {
                byte[] from = bounds.get(low);
                byte[] to = bounds.get(Math.min(low + span, bounds.size() - 1));
                NavigableMap<byte[], IndexEntry> expected = model.subMap(from, true, to, false);
                assertEntries(ascending.apply(from, to), expected, "ascending from bound " + low);
                assertEntries(descending.apply(from, to), expected.descendingMap(), "descending to bound " + low);
            }
        }
    }

    private static void assertEntries(IndexCursor cursor, Map<byte[], IndexEntry> expected, String description) {
        Iterator<Map.Entry<byte[], IndexEntry>> remaining = expected.entrySet().iterator();
        try (cursor) {
            while (remaining.hasNext()) {
                Map.Entry<byte[], IndexEntry> next = remaining.next();
                if (cursor.next() != IndexCursor.Step.ENTRY
                        || !Arrays.equals(cursor.key(), next.getKey())
                        || !cursor.entry().equals(next.getValue())) {
                    throw new AssertionError(description + " misses one of " + expected.size() + " entries");
                }
            }
            assertThat(List.of(cursor.next(), cursor.next())).as(description).containsOnly(IndexCursor.Step.END);
        }
    }
}
