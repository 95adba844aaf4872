package io.gramme.node.replication.find;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TermPageTest {
    private static final IndexSpec INDEX = new IndexSpec(new byte[] {'b'}, List.of("/n"));
    private static final NameRange RANGE = new NameRange(entry(10), entry(90), false);

    private static byte[] entry(int term) {
        return TermEntry.of(new byte[] {(byte) term, 0}, Key.of("b", "k"));
    }

    private static byte[] overflowEntry(int key) {
        return TermEntry.of(Terms.overflowTerm(), Key.of("b", "k" + key));
    }

    private static TermPage page(int partition, byte[] position, int... terms) {
        BitSet partitions = new BitSet();
        partitions.set(partition);
        return new TermPage(
                partitions,
                false,
                position,
                Arrays.stream(terms).mapToObj(TermPageTest::entry).toList(),
                List.of());
    }

    @Test
    void aMergeEndsAtTheLeastAdvancedPosition() {
        TermPage merged =
                TermPage.merge(RANGE, List.of(page(1, RANGE.end(), 20, 30, 40), page(2, entry(40), 20, 25)), 10);

        assertThat(merged.entries()).containsExactly(entry(20), entry(25), entry(30));
        assertThat(merged.position()).isEqualTo(entry(40));
        assertThat(merged.partitions().stream()).containsExactly(1, 2);
    }

    @Test
    void aMergeInReverseIncludesTheEntryAtThePosition() {
        TermPage merged =
                TermPage.merge(RANGE.reversed(), List.of(page(1, entry(10), 60, 40, 30), page(2, entry(40), 50)), 10);

        assertThat(merged.entries()).containsExactly(entry(60), entry(50), entry(40));
        assertThat(merged.position()).isEqualTo(entry(40));
    }

    @Test
    void theLimitEndsAMergeBeforeTheFirstSurplusEntry() {
        List<TermPage> pages = List.of(page(1, RANGE.end(), 20, 30), page(2, RANGE.end(), 20, 40));

        assertThat(TermPage.merge(RANGE, pages, 2).position()).isEqualTo(entry(40));
        assertThat(TermPage.merge(RANGE, pages, 3).position()).isEqualTo(RANGE.end());
    }

    @Test
    void aDeclinedPageHoldsNothingBack() {
        TermPage merged = TermPage.merge(RANGE, List.of(TermPage.declined(RANGE, true), page(2, entry(80), 70)), 10);

        assertThat(merged.entries()).containsExactly(entry(70));
        assertThat(merged.partitions().stream()).containsExactly(2);
        assertThat(merged.building()).isTrue();
    }

    private static TermPage overflowPage(int from, int to) {
        return new TermPage(
                new BitSet(),
                true,
                entry(50),
                List.of(entry(20)),
                IntStream.range(from, to).mapToObj(TermPageTest::overflowEntry).toList());
    }

    @Test
    void aMergeCountsEachOverflowKeyOnceUpToOneAboveTheLimit() {
        assertThat(TermPage.merge(RANGE, List.of(overflowPage(0, 16), overflowPage(0, 16)), 1)
                        .overflow())
                .hasSize(16);
        assertThat(TermPage.merge(RANGE, List.of(overflowPage(0, 16), overflowPage(9, 25)), 1)
                        .overflow())
                .hasSize(17);
    }

    @Test
    void decodesItsEncoding() throws MalformedRecordException {
        TermPage page = TermPage.merge(RANGE, List.of(overflowPage(0, 2), page(200, entry(60), 30)), 10);

        assertThat(TermPage.decode(page.encode(), INDEX, RANGE))
                .usingRecursiveComparison()
                .withEqualsForType(BitSet::equals, BitSet.class)
                .isEqualTo(page);
    }

    @Test
    void rejectsMalformedPages() {
        byte[] valid = overflowPage(0, 2).encode();
        byte[] otherVersion = valid.clone();
        otherVersion[0]++;
        List<byte[]> malformed = new ArrayList<>(List.of(
                otherVersion,
                Arrays.copyOf(valid, valid.length + 1),
                page(1, RANGE.start()).encode(),
                page(1, RANGE.end(), 5).encode(),
                new TermPage(new BitSet(), false, RANGE.end(), List.of(new byte[] {20}), List.of()).encode()));
        IntStream.range(0, valid.length).forEach(length -> malformed.add(Arrays.copyOf(valid, length)));

        assertThat(malformed)
                .allSatisfy(body -> assertThatThrownBy(() -> TermPage.decode(body, INDEX, RANGE))
                        .isInstanceOf(MalformedRecordException.class));
    }
}
