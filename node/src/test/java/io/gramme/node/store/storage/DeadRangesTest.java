package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.DeadRanges.Range;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of scanning behind deleted and expired items, counted in steps of the cursor. */
@Tag("full")
class DeadRangesTest {
    private static final Partitions PARTITIONS = new Partitions(1);
    private static final Key QUEUE = Key.of("jobs", "queue");
    private static final NameRange ALL = NameRange.ofCollection(QUEUE, new byte[0], new byte[0], new byte[0]);
    private static final IndexEntry VALUE = IndexEntry.live(1, 0, 9, new Header(1, 0, 1, 0));
    private static final IndexEntry TOMBSTONE = IndexEntry.live(1, 0, 9, new Header(2, Header.TOMBSTONE, 2, 0));
    private static final IndexEntry EXPIRING = IndexEntry.live(1, 0, 9, new Header(3, 0, 3, 1_000));

    private IndexGroup index;
    private NameIndex names;

    private record ScanResult(List<Integer> items, int steps) {}

    @BeforeEach
    void open() throws IOException {
        SimFiles files = SimFiles.empty();
        files.createDirectories("index");
        index = IndexGroup.open(new MapDbRuns(files, "index"), MergePolicy.DEFAULT, List.of());
        names = new NameIndex(index, PARTITIONS);
    }

    @AfterEach
    void close() {
        index.close();
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void replace(int from, int to, IndexEntry old, IndexEntry entry) {
        for (int item = from; item < to; item++) {
            names.onReplaced(
                    IndexKey.of(PARTITIONS, KeySpace.LIVE, QUEUE.item(bytes(item))),
                    old == null ? IndexLookup.Missing.MISSING : new IndexLookup.Hit(old),
                    entry);
        }
    }

    /** Treats the items below {@code expiredBelow} as expired since the time 1,000. */
    private ScanResult scan(NameRange range, long nowMillis, int expiredBelow) {
        List<Integer> items = new ArrayList<>();
        int steps = 0;
        try (NameCursor cursor = names.scan(0, range, nowMillis, damage -> {})) {
            for (NameCursor.Step step = cursor.next(); step != NameCursor.Step.END; step = cursor.next()) {
                steps++;
                int item = step == NameCursor.Step.NAME
                        ? ByteBuffer.wrap(KeyNames.key(cursor.name()).sort()).getInt()
                        : -1;
                if (item >= expiredBelow) {
                    items.add(item);
                } else if (item >= 0) {
                    cursor.markExpired(1_000);
                }
            }
        }
        return new ScanResult(items, steps);
    }

    private ScanResult scan(NameRange range) {
        return scan(range, 0, 0);
    }

    @Test
    void aMillionDeletedItemsAreVisitedOnceEvenInManyShortScans() {
        replace(0, 1_000_000, VALUE, TOMBSTONE);
        replace(1_000_000, 1_000_001, null, VALUE);
        int scans = 0;
        for (byte[] position = ALL.start(); scans < 125; scans++) {
            try (NameCursor cursor = names.scan(0, ALL.remainderAfter(position), 0, damage -> {})) {
                for (int step = 0; step < 8_000; step++) {
                    assertThat(cursor.next() == NameCursor.Step.SKIPPED).isTrue();
                }
                position = cursor.position();
            }
        }

        assertThat(scan(ALL)).isEqualTo(new ScanResult(List.of(1_000_000), 2));
        assertThat(scan(ALL.reversed())).isEqualTo(new ScanResult(List.of(1_000_000), 2));
    }

    @Test
    void aQueuePollScansOnlyTheItemsConsumedSinceTheLastPoll() {
        replace(0, 100, VALUE, TOMBSTONE);
        scan(ALL);
        for (int item = 100; item < 300; item++) {
            replace(item, item + 1, null, VALUE);
            ScanResult poll = scan(ALL);
            assertThat(poll.items()).containsExactly(item);
            assertThat(poll.steps()).isLessThanOrEqualTo(3);
            replace(item, item + 1, VALUE, TOMBSTONE);
        }
    }

    @Test
    void aWriteIntoADeadRangeIsVisibleAndSplitsTheRange() {
        replace(0, 1_000, VALUE, TOMBSTONE);
        assertThat(scan(ALL.reversed()).steps()).isEqualTo(1_000);
        replace(400, 401, TOMBSTONE, VALUE);

        assertThat(scan(ALL)).isEqualTo(new ScanResult(List.of(400), 3));
        assertThat(scan(ALL.reversed())).isEqualTo(new ScanResult(List.of(400), 3));
    }

    @Test
    void expiredItemsAreSkippedUntilTheyAreOverwrittenOrTheClockIsSetBack() {
        replace(0, 100, null, EXPIRING);
        assertThat(scan(ALL, 1_000, 100)).isEqualTo(new ScanResult(List.of(), 100));
        assertThat(scan(ALL, 1_000, 100)).isEqualTo(new ScanResult(List.of(), 1));

        replace(99, 100, EXPIRING, VALUE);
        assertThat(scan(ALL, 1_000, 99)).isEqualTo(new ScanResult(List.of(99), 2));
        assertThat(scan(ALL, 999, 0).items()).hasSize(100);
    }

    @Test
    void evictsTheLeastRecentlyUsedRangeAtTheLimit() {
        DeadRanges deadRanges = new DeadRanges();
        for (int i = 0; i <= DeadRanges.MAX_RANGES; i++) {
            deadRanges.add(new Range(bytes(10 * i), bytes(10 * i + 5), 0));
            assertThat(deadRanges.findDead(bytes(0), 0)).isNotNull();
        }
        assertThat(deadRanges.size()).isEqualTo(DeadRanges.MAX_RANGES);
        assertThat(deadRanges.findDead(bytes(10), 0)).isNull();
        assertThat(deadRanges.findDead(bytes(20), 0)).isNotNull();
    }
}
