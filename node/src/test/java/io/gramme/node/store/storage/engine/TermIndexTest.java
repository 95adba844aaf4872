package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.TermFixture.BY_A;
import static io.gramme.node.store.storage.engine.TermFixture.BY_B;
import static io.gramme.node.store.storage.engine.TermFixture.item;
import static io.gramme.node.store.storage.engine.TermFixture.itemGroup;
import static io.gramme.node.store.storage.engine.TermFixture.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.IndexCursor;
import io.gramme.node.store.storage.IndexKey;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermIndex.State;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The entries of a secondary index through its fill, writes, restarts and drop. */
class TermIndexTest {
    private static final NameRange OVERFLOW = new NameRange(Terms.overflowTerm(), new byte[] {1}, false);

    private final TermFixture fixture = TermFixture.withLargeDeltas();

    /** Works without letting any write commit or any flush finish. */
    private void workWhileNothingElseRuns() {
        IntStream.range(0, 100).forEach(step -> fixture.terms().work(16 << 10));
    }

    private int termEntryCount() {
        int count = 0;
        for (GroupStore group : fixture.store.engine.groups()) {
            try (IndexCursor cursor = group.index().scan(new byte[] {5}, null)) {
                while (cursor.next() == IndexCursor.Step.ENTRY) {
                    count++;
                }
            }
        }
        return count;
    }

    private List<Key> overflowingItems() {
        return fixture.scan(itemGroup(), BY_A, OVERFLOW, 0).keys();
    }

    @Test
    void aStoreWithoutIndexesWritesNothingForThem() {
        fixture.store.fillNameIndex();
        fixture.putItems(20, "{'a':'x'}");
        long entriesBefore = fixture.store.engine.indexEntries();
        fixture.build();

        assertThat(fixture.store.engine.indexEntries()).isEqualTo(entriesBefore);
        assertThat(termEntryCount()).isZero();
        assertThat(fixture.store.engine.groups())
                .allMatch(group -> group.index().runs().isEmpty());
    }

    @Test
    void anIndexThatWasReadyStaysReadyAfterACrashOrACleanStop() {
        fixture.putItems(20, "{'a':'x'}");
        fixture.store.fillNameIndex();
        fixture.define(BY_A);
        workWhileNothingElseRuns();
        while (!fixture.isReady(BY_A)) {
            assertThat(fixture.store.loops.runOne()).isTrue();
        }
        fixture.crash();
        fixture.assertReadyAndExact(BY_A);

        fixture.store.close();
        assertThat(fixture.terms().isReady(0, BY_A.id())).isFalse();
        fixture.open(fixture.store.files);
        fixture.assertReadyAndExact(BY_A);
        assertThat(fixture.findItems(BY_A, "x")).hasSize(20);
    }

    @Test
    void aCrashUndoesTheProgressOfAFillTogetherWithItsEntries() {
        fixture.putItems(40, "{'a':'x'}");
        fixture.store.fillNameIndex();
        fixture.define(BY_A);
        fixture.store.flush();
        workWhileNothingElseRuns();
        fixture.crash();
        assertThat(fixture.itemIndex(BY_A).state()).isEqualTo(State.FILLING);

        fixture.build(BY_A);
        fixture.assertReadyAndExact(BY_A);
    }

    @Test
    void aFillContinuesWithinAPartitionThatAFlushInterrupted() {
        fixture.putItems(40, "{'a':'x'}");
        fixture.store.fillNameIndex();
        fixture.define(BY_A);
        while (termEntryCount() == IndexGroups.COUNT) {
            fixture.terms().work(4 << 10);
        }
        fixture.store.flush();
        fixture.crash();

        fixture.build(BY_A);
        assertThat(fixture.findItems(BY_A, "x")).hasSize(40);
    }

    @Test
    void aFillWaitsForAWriteThatBeganBeforeTheDefinition() {
        fixture.put(item(0), "{'a':'old'}");
        fixture.store.fillNameIndex();
        fixture.write(item(0), value("{'a':'new'}"));
        fixture.define(BY_A);
        workWhileNothingElseRuns();
        fixture.finishWork();

        fixture.assertReadyAndExact(BY_A);
    }

    @Test
    void aFillIgnoresAWriteThatACrashCanStillLose() {
        fixture.put(item(0), "{'a':'committed'}");
        fixture.store.fillNameIndex();
        fixture.define(BY_A);
        fixture.write(item(0), value("{'a':'pending'}"));
        workWhileNothingElseRuns();

        try (var entries = fixture.itemIndex(BY_A).scan(TermFixture.rangeOf(BY_A, "committed"), 0, damage -> {})) {
            assertThat(entries.next()).isEqualTo(NameCursor.Step.NAME);
        }
    }

    @Test
    void aReplayUpdatesTheEntries() {
        fixture.putItems(3, "{'a':'old'}");
        fixture.build(BY_A);
        fixture.put(item(0), "{'a':'between'}");
        fixture.put(item(0), "{'a':'new'}");
        fixture.store.remove(KeySpace.LIVE, item(1), durability -> {});
        fixture.settle();
        fixture.crash();

        fixture.assertReadyAndExact(BY_A);
        assertThat(fixture.findItems(BY_A, "new")).containsExactly(item(0));
        assertThat(fixture.findItems(BY_A, "old")).containsExactly(item(2));
    }

    @Test
    void aRenewalKeepsTheEntryVisible() {
        fixture.build(BY_A);
        fixture.write(item(0), value("{'a':'x'}").expiringAt(1_000));
        fixture.write(item(0), value("{'a':'x'}").expiringAt(2_000));
        fixture.settle();

        NameRange range = TermFixture.rangeOf(BY_A, "x");
        assertThat(fixture.scan(itemGroup(), BY_A, range, 1_999).keys()).containsExactly(item(0));
        assertThat(fixture.scan(itemGroup(), BY_A, range, 2_000).keys()).isEmpty();
    }

    @Test
    void aWriteThatKeepsItsTermsAddsNoEntry() {
        fixture.put(item(0), "{'a':'x','b':1}");
        fixture.build(BY_A);
        long entriesBefore = fixture.store.engine.indexEntries();
        fixture.put(item(0), "{'a':'x','b':2}");

        assertThat(fixture.store.engine.indexEntries()).isEqualTo(entriesBefore + 1);
    }

    @Test
    void aDropRemovesEveryEntryAndRecreatingWaitsForIt() {
        fixture.putItems(50, "{'a':'old','b':'x'}");
        fixture.build(BY_A, BY_B);
        fixture.store.setBackgroundPaused(true);
        fixture.define(BY_B);
        fixture.putItems(50, "{'a':'new','b':'x'}");
        fixture.define(BY_A, BY_B);
        assertThat(fixture.itemIndex(BY_A).isDropped()).isTrue();
        fixture.store.setBackgroundPaused(false);
        fixture.finishWork();
        fixture.assertReadyAndExact(BY_A);
        fixture.assertReadyAndExact(BY_B);

        fixture.build();
        fixture.crash();
        assertThat(termEntryCount()).isZero();
    }

    @Test
    void aDropWritesNoMarkerForItsEntries() {
        fixture.putItems(500, "{'a':'x'}");
        fixture.build(BY_A);
        long entriesBefore = fixture.store.engine.indexEntries();

        fixture.define();
        do {
            fixture.terms().work(16 << 10);
            assertThat(fixture.store.engine.indexEntries()).isLessThanOrEqualTo(entriesBefore + IndexGroups.COUNT);
        } while (fixture.store.loops.runOne());

        assertThat(termEntryCount()).isZero();
        assertThat(fixture.store.engine.indexEntries()).isLessThan(entriesBefore - 450);
    }

    @Test
    void aCrashAtAnyStepOfADropNeverLeavesAReadyIndexWithoutItsEntries() {
        fixture.putItems(20, "{'a':'x'}");
        fixture.build(BY_A);
        fixture.define();
        do {
            SimFiles image = fixture.store.files.crashImage(Crash.syncedOnly());
            TermFixture restarted = new TermFixture(image, EngineFixture.settings(1));
            if (restarted.terms().isReady(itemGroup(), BY_A.id())) {
                assertThat(restarted.findItems(BY_A, "x")).hasSize(20);
            }
        } while (fixture.store.loops.runOne());
    }

    @Test
    void aStoreWithoutRoomToFinishADropStartsAndFreesTheSpace() {
        fixture.putItems(300, "{'b':'x','a':" + IntStream.range(0, 100).boxed().toList() + "}");
        fixture.build(BY_A, BY_B);
        fixture.define(BY_B);
        while (fixture.itemIndex(BY_A).state() != State.DISCARDING) {
            assertThat(fixture.store.loops.runOne()).isTrue();
        }
        SimFiles full = fixture.store.files.crash(Crash.syncedOnly());
        full.setCapacity(full.space().totalBytes() - full.space().freeBytes());
        long termBytes = fixture.store.engine.termBytes(BY_A.id());

        fixture.open(full);

        assertThat(termBytes).isPositive();
        assertThat(full.space().freeBytes()).isGreaterThan(termBytes / 2);
        full.setCapacity(Long.MAX_VALUE);
        fixture.store.loops.advance(2_000);
        fixture.build(BY_B);
        assertThat(fixture.findItems(BY_B, "x")).hasSize(300);
    }

    /** Corrupts the newest frame of an item. */
    private void makeUnreadable(Key key) throws IOException {
        byte[] indexKey = IndexKey.of(EngineFixture.PARTITIONS, KeySpace.LIVE, key);
        var entry = GroupStore.entryOf(fixture.group(itemGroup()).lookup(indexKey));
        fixture.store.files.flipBit(SegmentFile.path(entry.segment()), entry.offset() + entry.length() - 1, 0);
    }

    @Test
    void anUnreadableRecordHasAnOverflowEntryUntilItIsReplaced() throws IOException {
        fixture.putItems(3, "{'a':'x'}");
        makeUnreadable(item(1));
        fixture.build(BY_A);
        assertThat(overflowingItems()).containsExactly(item(1));

        fixture.put(item(1), "{'a':'x'}");
        assertThat(overflowingItems()).isEmpty();
        fixture.assertReadyAndExact(BY_A);
    }

    @Test
    void anOversizedValueThatReplacesAnUnreadableRecordGetsItsOverflowEntry() throws IOException {
        fixture.put(item(0), "{'a':'x'}");
        fixture.build(BY_A);
        makeUnreadable(item(0));
        fixture.put(item(0), "{'a':" + IntStream.range(0, 1_025).boxed().toList() + "}");

        assertThat(overflowingItems()).containsExactly(item(0));
    }

    @Test
    void aReplayAddsAllTermsIfThePreviousRecordIsUnreadable() throws IOException {
        fixture.put(item(0), "{'a':['old','kept']}");
        fixture.build(BY_A);
        makeUnreadable(item(0));
        fixture.put(item(0), "{'a':['new','kept']}");
        fixture.open(fixture.store.files.crash(Crash.everything()));

        assertThat(fixture.audit(BY_A, true)).isEmpty();
        assertThat(fixture.audit(BY_A, false)).singleElement().asString().contains("surplus");
    }

    @Test
    void sortedRunsHoldTheLongestEntries() {
        Random random = new Random(1);
        byte[] bucket = "b".repeat(Key.MAX_BUCKET_BYTES).getBytes(UTF_8);
        String name = "n".repeat(IndexSpec.MAX_POINTER_BYTES - 2);
        IndexSpec longest = new IndexSpec(bucket, List.of("/a" + name, "/b" + name, "/c" + name));
        Key collection = Key.of(bucket, new byte[Key.MAX_KEY_BYTES - 7]);
        for (int i = 0; i < 100; i++) {
            String text = "'" + random.nextLong() + "x".repeat(200) + "'";
            fixture.write(
                    collection.item(String.valueOf(1_000_000 + i)),
                    value("{'a@:$,'b@:$,'c@:$}".replace("@", name + "'").replace("$", text)));
        }
        fixture.settle();
        fixture.build(longest);
        fixture.crash();

        fixture.assertReadyAndExact(longest);
        assertThat(termEntryCount()).isEqualTo(100 + IndexGroups.COUNT);
    }

    @Test
    void theFiltersOfSortedRunsHideNoEntry() {
        List<String> terms = List.of("", "\\u0000", "a", "aa", "b", "a".repeat(127), "a".repeat(128));
        for (int i = 0; i < 140; i++) {
            fixture.put(item(i), "{'a':'" + terms.get(i / 20) + "'}");
        }
        fixture.build(BY_A);

        assertThat(fixture.group(itemGroup()).index().deltaEntries()).isZero();
        for (String term : terms) {
            NameRange range = TermFixture.rangeOf(BY_A, term.replace("\\u0000", "\0"));
            assertThat(fixture.scan(itemGroup(), BY_A, range, 0).keys()).hasSize(20);
            assertThat(fixture.scan(itemGroup(), BY_A, range.reversed(), 0).keys())
                    .hasSize(20);
        }
        // This range begins with a term that no run holds, and continues into others.
        NameRange spanning = new NameRange(
                TermFixture.rangeOf(BY_A, "ab").from(),
                TermFixture.rangeOf(BY_A, "b").to(),
                false);
        assertThat(fixture.scan(itemGroup(), BY_A, spanning, 0).keys()).hasSize(20);
    }

    @Test
    void repeatedPollsJumpOverRemovedEntriesButNotOverANewOne() {
        fixture.build(BY_A);
        fixture.putItems(1_000, "{'a':'open'}");
        fixture.putItems(999, "{'a':'done'}");
        NameRange open = TermFixture.rangeOf(BY_A, "open");
        assertThat(fixture.scan(itemGroup(), BY_A, open, 0).steps()).isEqualTo(1_000);
        assertThat(fixture.scan(itemGroup(), BY_A, open, 0).steps()).isEqualTo(2);
        assertThat(fixture.scan(itemGroup(), BY_A, open.reversed(), 0).steps()).isEqualTo(2);

        fixture.put(item(500), "{'a':'open'}");
        assertThat(fixture.scan(itemGroup(), BY_A, open, 0))
                .isEqualTo(new TermFixture.Scan(List.of(item(500), item(999)), 4));
    }

    @Test
    void expiredEntriesReturnAfterARenewalOrIfTheClockIsSetBack() {
        fixture.build(BY_A);
        IntStream.range(0, 100)
                .forEach(i -> fixture.write(item(i), value("{'a':'x'}").expiringAt(1_000)));
        fixture.settle();
        NameRange range = TermFixture.rangeOf(BY_A, "x");
        fixture.scan(itemGroup(), BY_A, range, 1_000);
        assertThat(fixture.scan(itemGroup(), BY_A, range, 1_000).steps()).isEqualTo(1);

        fixture.put(item(50), "{'a':'x'}");
        assertThat(fixture.scan(itemGroup(), BY_A, range, 1_000).keys()).containsExactly(item(50));
        assertThat(fixture.scan(itemGroup(), BY_A, range, 999).keys()).hasSize(100);
    }
}
