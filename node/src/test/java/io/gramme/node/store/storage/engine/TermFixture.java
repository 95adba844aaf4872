package io.gramme.node.store.storage.engine;

import static io.gramme.node.store.storage.engine.EngineFixture.PARTITIONS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameCursor;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.ShardTermIndexes;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.storage.TermIndex;
import io.gramme.node.store.storage.sim.TermAudit;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Match;
import io.gramme.node.store.terms.Scalar;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;

/** An engine with one shard, real records and secondary indexes. Its JSON has single quotes for double quotes. */
final class TermFixture {
    static final IndexSpec BY_A = index("/a");
    static final IndexSpec BY_B = index("/b");
    static final IndexSpec BY_A_AND_B = index("/a", "/b");

    private final EngineSettings settings;
    private long lastVersion;
    EngineFixture store;

    TermFixture(SimFiles files, EngineSettings settings) {
        this.settings = settings;
        this.store = new EngineFixture(files, 1, settings);
    }

    /** Its groups flush after a few writes. */
    static TermFixture withSmallDeltas() {
        return new TermFixture(SimFiles.empty(), EngineFixture.settings(1));
    }

    /** Its groups flush only when a test or an index requests it. */
    static TermFixture withLargeDeltas() {
        return new TermFixture(SimFiles.empty(), EngineFixture.settings(1).withFlush(8 << 20, 64 << 20));
    }

    static IndexSpec index(String... fields) {
        return new IndexSpec("b".getBytes(UTF_8), List.of(fields));
    }

    /** An item of one collection, so that all of these keys are in {@link #itemGroup}. */
    static Key item(int number) {
        return EngineFixture.key("c").item("s" + (10_000 + number));
    }

    static int itemGroup() {
        return IndexGroups.ofPartition(PARTITIONS.of(item(0)));
    }

    static Content value(String json) {
        return Content.value(ValueBytes.of(json.replace('\'', '"')), "", 0);
    }

    Storage storage() {
        return store.storage(0);
    }

    ShardTermIndexes terms() {
        return storage().terms();
    }

    void open(SimFiles files) {
        store = new EngineFixture(files, ++lastVersion, settings);
    }

    void crash() {
        open(store.files.crash(Crash.syncedOnly()));
    }

    Storage.Entry entry(List<Content> contents) {
        long version = ++lastVersion;
        List<Sibling> siblings = new ArrayList<>();
        CausalContext context = CausalContext.EMPTY;
        for (Content content : contents) {
            Dot dot = new Dot(siblings.size() + 1, version);
            siblings.add(new Sibling(dot, version, content, null, List.of()));
            context = context.union(CausalContext.through(dot, version));
        }
        KeyRecord record = new KeyRecord(context, siblings, SiblingsMode.KEEP, List.of());
        return new Storage.Entry(
                new Header(version, record.hasOnlyTombstones() ? Header.TOMBSTONE : 0, version, 0),
                RecordCodec.encodeStored(StoredRecord.unmarked(record)));
    }

    /** Begins a write without committing it. */
    void write(Key key, Content... siblings) {
        store.put(KeySpace.LIVE, key, entry(List.of(siblings)));
    }

    void put(Key key, String json) {
        write(key, value(json));
        settle();
    }

    void putItems(int count, String json) {
        IntStream.range(0, count).forEach(i -> write(item(i), value(json)));
        settle();
    }

    /** Runs all tasks and disk reads. */
    void settle() {
        store.loops.settle();
        while (!store.pendingReads.isEmpty()) {
            store.pendingReads.remove(0).run();
            store.loops.settle();
        }
    }

    void define(IndexSpec... indexes) {
        terms().define(new LinkedHashSet<>(List.of(indexes)));
    }

    /** Builds these indexes and drops all others. */
    void build(IndexSpec... indexes) {
        store.fillNameIndex();
        define(indexes);
        finishWork();
        assertThat(indexes).allMatch(this::isReady);
    }

    void finishWork() {
        boolean[] finished = {false};
        for (int steps = 0; !finished[0]; steps++) {
            assertThat(steps).as("the steps of the work").isLessThan(10_000);
            storage().prefetcher().read(() -> terms().work(16 << 10), step -> finished[0] = step.finished());
            settle();
        }
    }

    boolean isReady(IndexSpec index) {
        return IntStream.range(0, IndexGroups.COUNT).allMatch(group -> terms().isReady(group, index.id()));
    }

    GroupStore group(int number) {
        return store.engine.groups().get(number);
    }

    /** The index in the {@link #itemGroup}. */
    TermIndex itemIndex(IndexSpec index) {
        return group(itemGroup()).terms().get(index.id());
    }

    List<String> audit(IndexSpec index, boolean allowsLeftovers) {
        return IntStream.range(0, IndexGroups.COUNT)
                .mapToObj(group ->
                        new TermAudit(storage(), PARTITIONS, index, 0, allowsLeftovers).check(group, group % 2 == 0))
                .flatMap(List::stream)
                .toList();
    }

    void assertReadyAndExact(IndexSpec index) {
        assertThat(isReady(index)).as("%s is ready", index).isTrue();
        assertThat(audit(index, false)).isEmpty();
    }

    /** The entries whose first field is this string. */
    static NameRange rangeOf(IndexSpec index, String first) {
        Match match = new Match(index, List.of(Scalar.string(first)), Match.Range.ANY, false);
        return new NameRange(match.lowerBound(), match.upperBound(), false);
    }

    /** @param steps the number of times that the cursor moved */
    record Scan(List<Key> keys, int steps) {}

    /** Scans one group as a find does, which reports expired entries to the cursor. */
    Scan scan(int group, IndexSpec index, NameRange range, long nowMillis) {
        List<Key> keys = new ArrayList<>();
        int steps = 0;
        try (NameCursor cursor = terms().scan(group, index.id(), range, nowMillis)) {
            for (NameCursor.Step step = cursor.next(); step != NameCursor.Step.END; step = cursor.next(), steps++) {
                assertThat(step).isNotEqualTo(NameCursor.Step.DAMAGED);
                if (step == NameCursor.Step.NAME && cursor.header().isVisibleAt(nowMillis)) {
                    keys.add(TermEntry.key(index, cursor.name()));
                } else if (step == NameCursor.Step.NAME) {
                    cursor.markExpired(cursor.header().expiryMillis());
                }
            }
        }
        return new Scan(keys, steps);
    }

    List<Key> findItems(IndexSpec index, String first) {
        return scan(itemGroup(), index, rangeOf(index, first), 0).keys();
    }
}
