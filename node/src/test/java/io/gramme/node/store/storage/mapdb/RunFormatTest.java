package io.gramme.node.store.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.IndexKeys;
import io.gramme.node.store.storage.IndexLookup;
import io.gramme.node.store.storage.IndexRun;
import io.gramme.node.store.storage.MergePolicy;
import io.gramme.node.store.storage.RunBuild;
import io.gramme.node.store.storage.RunStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares sorted runs with and without masked entries with a sorted map, and fixes the bytes of both formats. */
class RunFormatTest {
    private final SimFiles files = SimFiles.empty();
    private boolean masked = true;
    private final RunStore store = new MapDbRuns(files, "index", () -> masked);

    @BeforeEach
    void createDirectory() throws IOException {
        files.createDirectories("index");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void matchesASortedMapWhicheverBytesVary(boolean masksEntries) throws IOException {
        masked = masksEntries;
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            byte[] common = randomBytes(random);
            long varying = seed < 2 ? -seed : random.nextLong() & random.nextLong();
            int changeOdds = seed % 2 == 0 ? 40 : 1;
            NavigableMap<byte[], IndexEntry> model = entries(1 + random.nextInt(seed < 4 ? 3_000 : 100), i -> {
                byte[] bytes = randomBytes(random);
                for (int position = 0; position < bytes.length; position++) {
                    if ((varying >>> position & 1) == 0 || random.nextInt(changeOdds) > 0) {
                        bytes[position] = common[position];
                    }
                }
                return IndexEntry.decode(ByteBuffer.wrap(bytes), 0);
            });
            assertMatches(model, "seed" + seed);
        }
    }

    @Test
    void keepsASingleDifferentBitOfAnyEntryAndPosition() throws IOException {
        int node = RunFormat.NODE_ENTRIES;
        assertMatches(
                entries(IndexEntry.BYTES * node * node, i -> {
                    byte[] bytes = new byte[IndexEntry.BYTES];
                    bytes[i / node / node] = (byte) (i % node == i / node % node ? 0x80 : 0);
                    return IndexEntry.decode(ByteBuffer.wrap(bytes), 0);
                }),
                "bits");
    }

    @Test
    void mergesRunsOfBothFormats() throws IOException {
        NavigableMap<byte[], IndexEntry> model = new TreeMap<>(IndexKey::compare);
        Random random = new Random(1);
        try (IndexGroup group = IndexGroup.open(store, MergePolicy.DEFAULT, List.of())) {
            for (int layer = 0; layer < 4; layer++) {
                masked = layer % 2 == 1;
                for (int i = 0; i < 200; i++) {
                    byte[] key = key(random.nextInt(500));
                    model.put(key, random.nextBoolean() ? IndexKeys.entry(random) : IndexKeys.removal(random));
                    group.put(key, model.get(key));
                }
                install(group, group.freeze());
            }
            install(group, group.planFullMerge(RunBuild.RemovalFilter.KEEP_ALL));

            assertEntries(group.scanWithRemovals(key(0), key(500), false), model, "merged");
        }
    }

    /** The checksums of the plain format are those of the files that release 0.5.0 writes for these entries. */
    @ParameterizedTest
    @CsvSource({"false,7,1605883380,1071827268", "true,3,930008149,482582806"})
    void storedBytesDoNotChange(boolean masksEntries, int pages, int runChecksum, int sideChecksum) throws IOException {
        masked = masksEntries;
        Random random = new Random(1);
        write(entries(10_000, i -> IndexEntry.live(7, 1_000 * i, 1_000, new Header(random.nextLong(), 0, i, 0))), "1");

        assertThat(files.size("index/1.run")).isEqualTo((long) pages * RunFormat.PAGE_BYTES);
        assertThat(List.of(checksum("index/1.run"), checksum("index/1.side")))
                .containsExactly(runChecksum, sideChecksum);
    }

    /** Omits the last four bytes, because all files that end with their own checksum would have equal results. */
    private int checksum(String path) throws IOException {
        try (Files.ReadFile file = files.open(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size() - Integer.BYTES);
            file.read(0, bytes);
            return RunFormat.crc(bytes.flip());
        }
    }

    private static void install(IndexGroup group, RunBuild build) {
        assertThat(IndexKeys.runToCompletion(build)).isEqualTo(new RunBuild.Done());
        group.install(build);
    }

    private static byte[] randomBytes(Random random) {
        byte[] bytes = new byte[IndexEntry.BYTES];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(IndexKey.PREFIX_BYTES)
                .putInt(IndexKey.PREFIX_BYTES - Integer.BYTES, number)
                .array();
    }

    private static NavigableMap<byte[], IndexEntry> entries(int count, IntFunction<IndexEntry> entryOf) {
        NavigableMap<byte[], IndexEntry> entries = new TreeMap<>(IndexKey::compare);
        for (int i = 0; i < count; i++) {
            entries.put(key(i), entryOf.apply(i));
        }
        return entries;
    }

    private void write(NavigableMap<byte[], IndexEntry> entries, String name) throws IOException {
        try (RunStore.Writer writer = store.create(name, entries.size())) {
            for (Map.Entry<byte[], IndexEntry> each : entries.entrySet()) {
                writer.add(each.getKey(), each.getValue());
            }
            writer.finish();
        }
    }

    private void assertMatches(NavigableMap<byte[], IndexEntry> model, String name) throws IOException {
        write(model, name);
        try (IndexRun run = store.open(name)) {
            assertThat(model.keySet().stream().map(run::get).toList())
                    .as(name)
                    .isEqualTo(model.values().stream().map(IndexLookup::of).toList());
            assertEntries(run.scan(key(0), null), model, name);
            assertEntries(run.scanDescending(key(0), key(model.size())), model.descendingMap(), name);
        }
    }

    private static void assertEntries(IndexCursor cursor, Map<byte[], IndexEntry> expected, String description) {
        List<IndexEntry> actual = new ArrayList<>();
        try (cursor) {
            while (cursor.next() == IndexCursor.Step.ENTRY) {
                actual.add(cursor.entry());
            }
        }
        assertThat(actual).as(description).isEqualTo(List.copyOf(expected.values()));
    }
}
