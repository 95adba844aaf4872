package io.gramme.node.store.document;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.ActorIdentity;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.CounterRangeAllocator;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.LocalWriteResult;
import io.gramme.node.store.causality.ShardActorNumbers;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.causality.Write;
import io.gramme.node.store.causality.WriteApplier;
import io.gramme.node.store.document.DocumentEditor.Edit;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A find proposes a key only through its replicas' terms, so these must cover every value that a read returns. */
class TermCoverageTest {
    private static final List<IndexSpec> SINGLES = Stream.of("/a", "/b", "/n", "/s", "/t", "/a/n", "/a/s", "/s/b")
            .map(TermCoverageTest::index)
            .toList();
    private static final List<IndexSpec> COMPOUNDS =
            List.of(index("/t", "/n"), index("/s", "/t", "/a/n"), index("/a", "/b"), index("/n", "/a", "/a/b"));
    private static final List<IndexSpec> POSITIONS = List.of(index("/s/0"), index("/s/1"), index("/a/0/b"));

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final Random random = new Random(1);
    private int coveredTerms;

    private static IndexSpec index(String... fields) {
        return new IndexSpec("b".getBytes(UTF_8), List.of(fields));
    }

    /** Asserts that each term of the view has an unexpired entry on one of the replicas. */
    private void assertCovered(IndexSpec index, LiveView view, long nowMillis, KeyRecord... replicas) {
        for (Sibling visible : view.siblings()) {
            KeyRecord alone = new KeyRecord(view.context(), List.of(visible), SiblingsMode.KEEP, List.of());
            for (byte[] term : Terms.of(index, alone).encoded()) {
                coveredTerms++;
                assertThat(Stream.of(replicas)
                                .map(replica -> Terms.of(index, replica))
                                .anyMatch(terms -> terms.encoded().contains(term)
                                        && (terms.expiryMillis() == 0 || nowMillis < terms.expiryMillis())))
                        .as(() -> index + " of "
                                + new String(visible.content().value().toByteArray(), UTF_8) + " in "
                                + List.of(replicas))
                        .isTrue();
            }
        }
    }

    /** A time in each period between the record's expiries. */
    private static TreeSet<Long> timesOf(KeyRecord record) {
        TreeSet<Long> times = new TreeSet<>(List.of(0L));
        record.siblings().forEach(sibling -> times.add(sibling.content().expiryMillis()));
        return times;
    }

    private void assertDocumentCovered(List<IndexSpec> indexes, KeyRecord merged, KeyRecord... replicas) {
        for (long nowMillis : timesOf(merged)) {
            LiveView view = DocumentRenderer.view(merged, nowMillis);
            indexes.forEach(index -> assertCovered(index, view, nowMillis, replicas));
        }
    }

    private static boolean isCounter(IndexSpec index, KeyRecord record) {
        return record.siblings().stream()
                .anyMatch(sibling -> sibling.entry() instanceof DocumentEntry.Share share
                        && index.fields().contains("/" + String.join("/", share.path())));
    }

    private String randomObject() {
        List<String> values = List.of(
                "1",
                "2",
                "'x'",
                "null",
                "[]",
                "['p','q']",
                "{}",
                "{'b':3}",
                "{'n':4,'s':['r']}",
                "[{'b':5,'n':6},{'b':7}]");
        return Stream.of("a", "b", "n", "s", "t")
                .filter(name -> random.nextInt(4) > 0)
                .map(name -> "'" + name + "':" + values.get(random.nextInt(values.size())))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private long randomExpiry() {
        return random.nextBoolean() ? 0 : clock.millis + 1_000 * (1 + random.nextInt(4));
    }

    /** Lets three replicas change and exchange a document, and passes two of their records on after each step. */
    private void runDocumentHistory(
            int plainValues, Function<Integer, Patch> patches, BiConsumer<KeyRecord, KeyRecord> check) {
        List<DocumentReplica> replicas = IntStream.range(0, 3)
                .mapToObj(i -> new DocumentReplica(i, clock))
                .toList();
        for (int step = 0; step < 25; step++) {
            DocumentReplica replica = replicas.get(random.nextInt(3));
            DocumentReplica other = replicas.get(random.nextInt(3));
            if (step < plainValues) {
                replica.putPlain(randomObject());
            } else if (random.nextInt(3) == 0) {
                replica.receive(other);
            } else {
                replica.apply(new Edit(patches.apply(step), null, null, randomExpiry(), DocumentReplica.MAX_BYTES));
            }
            check.accept(replica.record(), other.record());
        }
    }

    @Test
    void oneOfTwoReplicasHasEachTermOfAFieldThatIsNoCounter() {
        for (int round = 0; round < 60; round++) {
            boolean mixesKinds = round % 2 == 0;
            runDocumentHistory(round % 3, step -> new RandomPatch(random, step, mixesKinds).patch, (first, second) -> {
                KeyRecord merged = KeyRecord.merge(first, second);
                assertDocumentCovered(
                        SINGLES.stream()
                                .filter(index -> !isCounter(index, merged))
                                .toList(),
                        merged,
                        first,
                        second);
            });
        }
        assertThat(coveredTerms).isGreaterThan(2_000);
    }

    @Test
    void oneOfTwoReplicasHasEachCombinationOfFieldsThatAreSetTogether() {
        for (int round = 0; round < 30; round++) {
            runDocumentHistory(
                    0,
                    step -> DocumentReplica.parse(Patch.Format.MERGE, "{'t':'v" + step + "','n':" + step + "}"),
                    (first, second) -> assertDocumentCovered(
                            COMPOUNDS.subList(0, 1), KeyRecord.merge(first, second), first, second));
        }
        assertThat(coveredTerms).isGreaterThan(500);
    }

    @Test
    void aConvergedDocumentHasEachTermOfItsViewAtEveryTime() {
        for (int round = 0; round < 40; round++) {
            boolean mixesKinds = round % 2 == 0;
            runDocumentHistory(round % 5, step -> new RandomPatch(random, step, mixesKinds).patch, (first, second) -> {
                KeyRecord merged = KeyRecord.merge(first, second);
                assertDocumentCovered(SINGLES, merged, merged);
                assertDocumentCovered(COMPOUNDS, merged, merged);
                assertDocumentCovered(POSITIONS, merged, merged);
            });
        }
        assertThat(coveredTerms).isGreaterThan(2_000);
    }

    @Test
    void aConcurrentValueThatLosesHasItsTerm() {
        DocumentReplica loser = new DocumentReplica(0, clock).mergePatch("{'a':'Y'}");
        DocumentReplica winner = new DocumentReplica(1, clock).mergePatch("{'a':'X'}");
        loser.receive(winner);
        winner.mergePatch("{'a':null}");
        KeyRecord merged = KeyRecord.merge(loser.record(), winner.record());

        assertThat(loser.get()).isEqualTo("{'a':'X'}");
        assertThat(DocumentReplica.view(merged, 0)).isEqualTo("{'a':'Y'}");
        assertDocumentCovered(SINGLES, merged, loser.record(), winner.record());
    }

    @Test
    void aPositionHasTheTermOfTheElementThatAPatchMovedThere() {
        DocumentReplica replica = new DocumentReplica(0, clock).mergePatch("{'s':['p','q','r']}");
        Patch removal = DocumentReplica.parse(Patch.Format.OPERATIONS, "{'remove':{'/s':['p']}}");
        replica.apply(new Edit(removal, null, null, 0, DocumentReplica.MAX_BYTES));

        assertThat(replica.get()).isEqualTo("{'s':['q','r']}");
        assertDocumentCovered(POSITIONS, replica.record(), replica.record());
    }

    @Test
    void aSiblingWithoutTheFirstFieldCanStillMakeALaterFieldNull() {
        DocumentReplica replica =
                new DocumentReplica(0, clock).putPlain("{'a':1,'b':2}").putPlain("{'b':[]}");

        assertThat(replica.get()).isEqualTo("{'a':1,'b':[]}");
        assertDocumentCovered(COMPOUNDS, replica.record(), replica.record());
    }

    private StoredRecord write(WriteApplier applier, StoredRecord stored, SiblingsMode mode, long timestamp) {
        Content content = random.nextInt(6) == 0
                ? Content.deletion(0)
                : Content.value(ValueBytes.of(randomObject().replace('\'', '"')), "", 0)
                        .expiringAt(randomExpiry());
        CausalContext context = random.nextBoolean() ? stored.record().context() : CausalContext.EMPTY;
        return applier.write(stored, new Write(content, context, null, mode), timestamp)
                        instanceof LocalWriteResult.Accepted accepted
                ? accepted.stored()
                : stored;
    }

    /** The bucket's setting may change, so each record is read in every way. */
    @Test
    void oneOfTwoReplicasHasEachTermOfAPlainValue() {
        List<IndexSpec> indexes = List.of(index("/a"), index("/a", "/b"), index("/s", "/t", "/a/n"));
        for (int round = 0; round < 30; round++) {
            ShardActorNumbers numbers = new ShardActorNumbers();
            numbers.refill(new CounterRangeAllocator.Granted(1, 1_000));
            StoredRecord empty = StoredRecord.unmarked(KeyRecord.empty(SiblingsMode.KEEP));
            StoredRecord[] replicas = {empty, empty};
            for (int step = 1; step < 20; step++) {
                int i = random.nextInt(2);
                ActorIdentity identity = new ActorIdentity(i, 0, 0);
                SiblingsMode mode = random.nextInt(2) < round % 3 ? SiblingsMode.LWW : SiblingsMode.KEEP;
                replicas[i] = random.nextInt(4) == 0
                        ? replicas[i].receive(replicas[1 - i].record(), identity)
                        : write(new WriteApplier(identity, numbers), replicas[i], mode, step);
                KeyRecord[] records = {replicas[0].record(), replicas[1].record()};
                KeyRecord merged = KeyRecord.merge(records[0], records[1]);
                for (long nowMillis : timesOf(merged)) {
                    for (IndexSpec index : indexes) {
                        assertCovered(index, merged.liveAt(nowMillis, SiblingsMode.KEEP), nowMillis, records);
                        assertCovered(index, merged.liveAt(nowMillis, SiblingsMode.LWW), nowMillis, records);
                    }
                }
                assertDocumentCovered(indexes.subList(0, 1), merged, records);
                assertDocumentCovered(indexes, merged, merged);
            }
        }
        assertThat(coveredTerms).isGreaterThan(2_000);
    }
}
