package io.gramme.node.store.document;

import static io.gramme.node.store.causality.KeyRecord.merge;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.document.DocumentHistory.Event;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks documents against {@link ReferenceDocument} and the merge laws, over seeded histories. Use {@code
 * -Dgramme.model.seeds=N} for a longer search, and {@code -Dgramme.model.steps=N} for shorter counterexamples.
 */
@Tag("full")
class DocumentModelTest {
    private static final int SEEDS = Integer.getInteger("gramme.model.seeds", 50);
    private static final int STEPS = Integer.getInteger("gramme.model.steps", 80);
    private static final SipHash VERSION_HASH_KEY = SipHash.withKey(1, 2);

    static Stream<Set<Event>> events() {
        return Stream.of(
                EnumSet.of(Event.CRASH, Event.PATCH_WITH_CONTEXT),
                EnumSet.of(Event.CRASH, Event.RETRY, Event.PATCH_AFTER_FULL_READ),
                EnumSet.of(Event.CRASH, Event.FOLD, Event.TRIM_VERSION_VECTOR),
                EnumSet.of(Event.CRASH, Event.RETRY, Event.FOLD),
                EnumSet.of(Event.CRASH, Event.RETRY, Event.PATCH_AFTER_FULL_READ, Event.FOLD_DURING_PATCHES),
                EnumSet.of(Event.EXPIRY, Event.FOLD, Event.PURGE),
                EnumSet.complementOf(EnumSet.of(Event.COLLISION, Event.EXPIRY)),
                EnumSet.complementOf(EnumSet.of(Event.COLLISION)));
    }

    @ParameterizedTest
    @MethodSource("events")
    void everyReplicaMatchesItsReferenceDocument(Set<Event> events) {
        assertThat(eventsThatOccurred(events)).containsAll(events);
    }

    @Test
    void replicasConvergeAndFoldingKeepsTheValueWhenFieldTypesAndExpiryTimesConflict() {
        assertThat(eventsThatOccurred(EnumSet.allOf(Event.class))).contains(Event.COLLISION, Event.RETRY, Event.FOLD);
    }

    private static Set<Event> eventsThatOccurred(Set<Event> events) {
        Set<Event> occurred = EnumSet.noneOf(Event.class);
        for (int seed = 0; seed < SEEDS; seed++) {
            occurred.addAll(new DocumentHistory(seed, events).run(STEPS).occurredEvents);
        }
        return occurred;
    }

    /** A trimmed or purged record is only ever merged together with its ledger entry, so these histories have none. */
    @Test
    void mergeIsCommutativeAssociativeAndIdempotent() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Set<Event> events = EnumSet.complementOf(EnumSet.of(Event.TRIM_VERSION_VECTOR, Event.PURGE));
            List<KeyRecord> records = new DocumentHistory(seed, events).run(STEPS).records;
            Random random = new Random(seed);
            for (int i = 0; i < 40; i++) {
                KeyRecord x = records.get(random.nextInt(records.size()));
                KeyRecord y = records.get(random.nextInt(records.size()));
                KeyRecord z = records.get(random.nextInt(records.size()));
                KeyRecord mergedAll = merge(merge(x, y), z);
                assertThat(merge(x, DocumentReplica.decode(RecordCodec.encode(x))))
                        .as("seed %d", seed)
                        .isEqualTo(x);
                assertThat(merge(x, y)).as("seed %d", seed).isEqualTo(merge(y, x));
                assertThat(merge(x, merge(y, z))).as("seed %d", seed).isEqualTo(mergedAll);
                assertThat(merge(mergedAll, y)).as("seed %d", seed).isEqualTo(mergedAll);
                assertThat(KeyRecord.mergeWithCounts(x, y).duplicateDots())
                        .as("seed %d", seed)
                        .isZero();
            }
        }
    }

    @Test
    void recordsSurviveTheCodecAndEqualVersionHashesImplyEqualRecords() {
        for (int seed = 0; seed < SEEDS; seed++) {
            DocumentHistory history = new DocumentHistory(seed, EnumSet.allOf(Event.class)).run(STEPS);
            Map<Long, KeyRecord> byHash = new HashMap<>();
            for (KeyRecord record : history.records) {
                byte[] wire = RecordCodec.encode(record);
                KeyRecord decoded = DocumentReplica.decode(wire);
                assertThat(decoded).as("seed %d", seed).isEqualTo(record);
                assertThat(RecordCodec.encode(decoded)).isEqualTo(wire);
                assertThat((long) wire.length).isLessThanOrEqualTo(RecordCodec.sizeBound(record));

                KeyRecord first = byHash.computeIfAbsent(record.versionHash(VERSION_HASH_KEY), hash -> record);
                assertThat(record.siblings()).as("seed %d", seed).isEqualTo(first.siblings());
                assertThat(record.hasSameVersions(first)).isTrue();
            }
        }
    }
}
