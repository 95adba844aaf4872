package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the laws of the merge on triples of reachable records of one key, with tags and aliases. It is a join while
 * no record has forgotten a request id. Beyond that, the order of merges decides only whether a retry of a replaced
 * write survives.
 */
@Tag("full")
class LatticeLawsPropertyTest {
    private static final int LONG_HISTORIES = 3_000;

    @ParameterizedTest
    @EnumSource(SiblingsMode.class)
    void mergeIsAJoinWithinTheRememberedIds(SiblingsMode mode) {
        for (int seed = 0; seed < 6_000; seed++) {
            List<KeyRecord> records = randomRecords(new Random(seed), mode);
            KeyRecord x = records.get(0);
            KeyRecord y = records.get(1);
            KeyRecord z = records.get(2);
            assertThat(KeyRecord.merge(x, x)).isEqualTo(x);
            assertThat(KeyRecord.merge(x, y)).as("seed %d", seed).isEqualTo(KeyRecord.merge(y, x));
            KeyRecord left = KeyRecord.merge(KeyRecord.merge(x, y), z);
            assertThat(left).as("seed %d", seed).isEqualTo(KeyRecord.merge(x, KeyRecord.merge(y, z)));
            assertThat(KeyRecord.merge(left, y)).as("seed %d", seed).isEqualTo(left);
        }
    }

    @ParameterizedTest
    @EnumSource(SiblingsMode.class)
    void mergeIsCommutativeAndIdempotentBeyondTheRememberedIds(SiblingsMode mode) throws MalformedRecordException {
        for (int seed = 0; seed < LONG_HISTORIES; seed++) {
            List<KeyRecord> records = new LongHistory(seed, mode, false).records();
            KeyRecord merged = KeyRecord.merge(records.get(0), records.get(1));
            assertThat(merged).as("seed %d", seed).isEqualTo(KeyRecord.merge(records.get(1), records.get(0)));
            KeyRecord copy = RecordCodec.decode(RecordCodec.encode(merged));
            assertThat(KeyRecord.merge(merged, copy)).as("seed %d", seed).isEqualTo(merged);
        }
    }

    @Test
    void theOrderOfMergesDecidesOnlyWhetherAForgottenRetrySurvives() {
        int orderMattered = 0;
        for (int seed = 0; seed < LONG_HISTORIES; seed++) {
            LongHistory history = new LongHistory(seed, SiblingsMode.KEEP, false);
            List<KeyRecord> results = mergeInEveryOrder(history.records());
            for (KeyRecord result : results) {
                assertThat(result.context())
                        .as("seed %d", seed)
                        .isEqualTo(results.get(0).context());
                assertThat(ScenarioNode.values(result)).as("seed %d", seed).containsAll(history.unreplacedValues());
                assertThat(result.siblings())
                        .as("seed %d", seed)
                        .noneMatch(sibling -> history.isReplaced(sibling.dot()));
            }
            orderMattered += results.stream().allMatch(results.get(0)::hasSameVersions) ? 0 : 1;
        }
        assertThat(orderMattered).as("histories that pass the bound").isGreaterThan(20);
    }

    @Test
    void theLastWriterWinsInEveryOrderBeyondTheRememberedIds() {
        for (int seed = 0; seed < LONG_HISTORIES; seed++) {
            List<KeyRecord> results = mergeInEveryOrder(new LongHistory(seed, SiblingsMode.LWW, false).records());
            assertThat(results).as("seed %d", seed).allMatch(results.get(0)::hasSameVersions);
        }
    }

    /** Like the store, a replica keeps its own record, with its remembered ids, unless a merge changes the versions. */
    @ParameterizedTest
    @CsvSource({"KEEP, false", "KEEP, true", "LWW, false", "LWW, true"})
    void replicasConvergeBeyondTheRememberedIds(SiblingsMode mode, boolean retriesReadAgain) {
        for (int seed = 0; seed < LONG_HISTORIES; seed++) {
            List<KeyRecord> replicas = new ArrayList<>(new LongHistory(seed, mode, retriesReadAgain).records());
            Random random = new Random(seed);
            List<Integer> pairs = new ArrayList<>(IntStream.range(0, 9).boxed().toList());
            for (int round = 0; round < 4; round++) {
                Collections.shuffle(pairs, random);
                for (int pair : pairs) {
                    KeyRecord local = replicas.get(pair / 3);
                    KeyRecord merged = KeyRecord.merge(local, replicas.get(pair % 3));
                    replicas.set(pair / 3, merged.hasSameVersions(local) ? local : merged);
                }
            }
            assertThat(replicas).as("seed %d", seed).allMatch(replicas.get(0)::hasSameVersions);
            assertThat(replicas.get(0).siblings()).as("seed %d", seed).isNotEmpty();
        }
    }

    /** Given commutativity, three records can be merged in three ways. */
    private static List<KeyRecord> mergeInEveryOrder(List<KeyRecord> records) {
        return IntStream.range(0, 3)
                .mapToObj(last -> KeyRecord.merge(
                        KeyRecord.merge(records.get((last + 1) % 3), records.get((last + 2) % 3)), records.get(last)))
                .toList();
    }

    @ParameterizedTest
    @EnumSource(SiblingsMode.class)
    void recordsSurviveARoundTripWithIdenticalBytes(SiblingsMode mode) throws MalformedRecordException {
        for (int seed = 0; seed < 2_000; seed++) {
            for (KeyRecord record : randomRecords(new Random(seed), mode)) {
                byte[] bytes = RecordCodec.encode(record);
                assertThat((long) bytes.length).isLessThanOrEqualTo(RecordCodec.sizeBound(record));
                KeyRecord decoded = RecordCodec.decode(bytes);
                assertThat(decoded).isEqualTo(record);
                assertThat(RecordCodec.encode(decoded)).isEqualTo(bytes);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(SiblingsMode.class)
    void anOutlineIsOlderOnlyIfItsRecordChangesNothing(SiblingsMode mode) throws MalformedRecordException {
        int olderCount = 0;
        int recognizedCount = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            List<KeyRecord> records = randomRecords(new Random(seed), mode);
            KeyRecord offered = records.get(0);
            RecordOutline outline =
                    RecordOutline.decode(RecordOutline.of(offered).encode());
            for (KeyRecord stored : List.of(records.get(1), KeyRecord.merge(offered, records.get(2)))) {
                boolean unchanged = KeyRecord.merge(stored, offered).hasSameVersions(stored);
                assertThat(unchanged || !outline.isOlderThan(stored))
                        .as("seed %d", seed)
                        .isTrue();
                olderCount += unchanged && !offered.context().covers(stored.context()) ? 1 : 0;
                recognizedCount += outline.isOlderThan(stored) ? 1 : 0;
            }
        }
        assertThat(recognizedCount).isGreaterThan(1_000).isGreaterThan(olderCount * 8 / 10);
    }

    @Test
    void anOutlineWithAHigherRevisionIsNotOlder() {
        Dot share = new Dot(1, 1);
        CausalContext context = CausalContext.of(share, 1);
        List<KeyRecord> byRevision = IntStream.range(0, 2)
                .mapToObj(revision -> Sibling.of(share, 1, new DocumentEntry.Share(List.of("n"), 1, 5, revision), 1, 0))
                .map(entry -> new KeyRecord(context, List.of(entry), SiblingsMode.KEEP, List.of()))
                .toList();
        KeyRecord later = new KeyRecord(
                context.with(new Dot(2, 1), 2), byRevision.get(0).siblings(), SiblingsMode.KEEP, List.of());

        assertThat(RecordOutline.of(byRevision.get(0)).isOlderThan(later)).isTrue();
        assertThat(RecordOutline.of(byRevision.get(1)).isOlderThan(later)).isFalse();
    }

    private static List<KeyRecord> randomRecords(Random random, SiblingsMode mode) {
        List<ScenarioNode> nodes = new ArrayList<>();
        List<CausalContext> contexts = new ArrayList<>(List.of(CausalContext.EMPTY));
        for (int i = 1; i <= 3; i++) {
            nodes.add(new ScenarioNode(i, mode));
        }
        CausalContext[] retryContexts = new CausalContext[3];
        for (int step = 0; step < 14; step++) {
            ScenarioNode node = nodes.get(random.nextInt(3)).at(1_000 + random.nextInt(50));
            CausalContext context = contexts.get(random.nextInt(contexts.size()));
            int roll = random.nextInt(10);
            if (roll < 4) {
                contexts.add(node.put("v" + step, context).context());
            } else if (roll < 6) {
                int number = random.nextInt(3);
                CausalContext firstContext = retryContexts[number] == null ? context : retryContexts[number];
                retryContexts[number] = firstContext;
                node.write("t" + number, firstContext, new RequestId(0, number));
            } else if (roll < 7) {
                contexts.add(node.delete(node.get()).context());
            } else if (roll < 8) {
                contexts.add(node.get());
            } else {
                node.receive(nodes.get(random.nextInt(3)));
            }
        }
        return nodes.stream().map(ScenarioNode::record).toList();
    }
}
