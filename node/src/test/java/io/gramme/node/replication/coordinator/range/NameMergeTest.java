package io.gramme.node.replication.coordinator.range;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.range.NameMerge.Candidate;
import io.gramme.node.replication.coordinator.range.NamePage.Entry;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The merge of owners' pages, compared with a model that sees the owners' whole contents. */
class NameMergeTest {
    private static final Key ROOM = Key.of("chat", "room7");
    private static final byte[] NONE = {};
    private static final NameRange ALL = NameRange.ofCollection(ROOM, NONE, NONE, NONE);

    /** Includes names that are prefixes of each other, and names without a possible name between them. */
    private static final List<String> SORT_KEYS =
            List.of("\0", "a", "a\0", "a\0\0", "aa", "b", "b\0", "bb", "c", "d", "e", "f");

    private static byte[] name(String sortKey) {
        return KeyNames.of(ROOM.item(sortKey));
    }

    private static Entry entry(String sortKey, long version, boolean withRecord) {
        return new Entry(name(sortKey), version, 10, true, withRecord ? new byte[] {(byte) version} : null);
    }

    private static NamePage page(byte[] position, String... sortKeys) {
        return new NamePage(
                Arrays.stream(sortKeys).map(sortKey -> entry(sortKey, 1, false)).toList(), position);
    }

    private static List<String> describe(NameMerge merge) {
        List<String> lines = new ArrayList<>();
        for (Candidate candidate : merge.candidates()) {
            Entry agreed = candidate.agreed();
            String sortKey = new String(KeyNames.key(candidate.name()).sort(), UTF_8);
            lines.add(sortKey + (agreed == null ? " differs" : " is " + agreed.versionHash()));
        }
        return lines;
    }

    @Test
    void aNameThatIsAbsentFromOnePageNeedsARead() {
        NameMerge merge = NameMerge.of(ALL, List.of(page(ALL.end(), "w", "x"), page(ALL.end(), "w")));

        assertThat(describe(merge)).containsExactly("w is 1", "x differs");
    }

    @Test
    void endsAtThePositionOfTheOwnerThatScannedLeast() {
        NameMerge merge = NameMerge.of(ALL, List.of(page(name("bb"), "a", "b"), page(ALL.end(), "bb", "c", "d")));

        assertThat(describe(merge)).containsExactly("a differs", "b differs");
        assertThat(merge.position()).isEqualTo(name("bb"));
    }

    @Test
    void successiveMergesYieldEveryNameOnceAndAgreeOnlyIfAllOwnersDo() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            List<Map<String, Long>> owners = randomOwners(random);
            NameRange range = random.nextBoolean() ? ALL : ALL.reversed();
            List<String> order = new ArrayList<>(SORT_KEYS);
            order.sort(range.reverse() ? Comparator.reverseOrder() : Comparator.naturalOrder());

            List<String> merged = new ArrayList<>();
            for (NameRange remaining = range; !remaining.isEmpty(); ) {
                int recordSender = random.nextInt(owners.size());
                List<NamePage> pages = new ArrayList<>();
                for (Map<String, Long> owner : owners) {
                    pages.add(scan(owner, order, remaining, 1 + random.nextInt(8), pages.size() == recordSender));
                }
                NameMerge merge = NameMerge.of(remaining, pages);
                assertThat(merge.candidates())
                        .allMatch(each -> each.agreed() == null || each.agreed().record() != null);
                assertThat(remaining.compare(remaining.start(), merge.position()))
                        .isNegative();
                merged.addAll(describe(merge));
                remaining = remaining.remainderAfter(merge.position());
            }
            assertThat(merged).as("seed %d", seed).isEqualTo(model(owners, order));
        }
    }

    /** The version of each item on each of one to four owners. */
    private static List<Map<String, Long>> randomOwners(Random random) {
        List<Map<String, Long>> owners = new ArrayList<>();
        for (int remaining = 1 + random.nextInt(4); remaining > 0; remaining--) {
            Map<String, Long> items = new HashMap<>();
            for (String sortKey : SORT_KEYS) {
                if (random.nextInt(4) > 0) {
                    items.put(sortKey, random.nextInt(6) == 0 ? 2L : 1L);
                }
            }
            owners.add(items);
        }
        return owners;
    }

    /** Passes some names, present or not, and stops on either side of the gap that follows them. */
    private static NamePage scan(
            Map<String, Long> owner, List<String> order, NameRange range, int maxNames, boolean withRecords) {
        List<String> remaining = order.stream()
                .filter(candidate -> range.contains(name(candidate)))
                .toList();
        List<Entry> entries = remaining.stream()
                .limit(maxNames)
                .filter(owner::containsKey)
                .map(sortKey -> entry(sortKey, owner.get(sortKey), withRecords))
                .toList();
        if (remaining.size() <= maxNames) {
            return new NamePage(entries, range.end());
        }
        return new NamePage(
                entries,
                maxNames % 2 == 0
                        ? range.before(name(remaining.get(maxNames)))
                        : range.after(name(remaining.get(maxNames - 1))));
    }

    private static List<String> model(List<Map<String, Long>> owners, List<String> order) {
        List<String> lines = new ArrayList<>();
        for (String sortKey : order) {
            List<Long> versions = owners.stream()
                    .map(owner -> owner.getOrDefault(sortKey, 0L))
                    .distinct()
                    .toList();
            if (!versions.equals(List.of(0L))) {
                lines.add(sortKey + (versions.size() > 1 ? " differs" : " is " + versions.get(0)));
            }
        }
        return lines;
    }
}
