package io.gramme.node.replication.find;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Match;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares pages with a naive model, in which a row is ten times its term plus its key. */
class RowPageTest {
    private static final IndexSpec INDEX = new IndexSpec(new byte[] {'b'}, List.of("/n"));
    private static final int KEYS = 10;
    private static final int END = 90;

    private static Key key(int row) {
        return Key.of("b", "k" + row % KEYS);
    }

    private static LiveView view(List<Integer> terms) {
        Content content = Content.value(ValueBytes.of("{\"n\":" + terms + "}"), "text/plain", 1);
        return new LiveView(List.of(new Sibling(new Dot(1, 1), 1, content, null, List.of())), CausalContext.EMPTY);
    }

    private static byte[] entry(Match match, int row) {
        return TermEntry.of(match.firstTerm(view(List.of(row / KEYS))).encoded(), key(row));
    }

    @Test
    void placesEachCandidateAtItsCurrentFirstTermWithinTheScannedRange() {
        for (int seed = 0; seed < 1_000; seed++) {
            checkPage(new Random(seed), seed % 2 == 0);
        }
    }

    private static void checkPage(Random random, boolean reverse) {
        Match match = new Match(INDEX, List.of(), Match.Range.ANY, reverse);
        NameRange range = new NameRange(match.lowerBound(), match.upperBound(), reverse);
        List<Integer> order = IntStream.range(0, END)
                .mapToObj(row -> reverse ? END - 1 - row : row)
                .toList();
        int first = random.nextInt(END);
        List<Integer> scanned = order.subList(first, first + 1 + random.nextInt(END - first));
        List<List<Integer>> current = Stream.generate(() ->
                        random.ints(random.nextInt(3), 0, END / KEYS).boxed().toList())
                .limit(KEYS)
                .toList();
        List<Integer> candidates =
                scanned.stream().filter(row -> random.nextInt(4) == 0).toList();
        int limit = 1 + random.nextInt(5);
        byte[] scannedTo = range.after(entry(match, scanned.get(scanned.size() - 1)));

        RowPage page = new RowPage(new FindRequest(
                match, range.before(entry(match, scanned.get(0))), limit, true, null, 1_000, "find", ""));
        for (int row : candidates) {
            page.add(key(row), view(current.get(row % KEYS)), scannedTo);
            page.advanceTo(range.after(entry(match, row)));
        }
        page.advanceTo(scannedTo);
        FindResult.Page result = page.finish(Epoch.NONE);

        List<Integer> expected = candidates.stream()
                .flatMap(candidate -> order.stream()
                        .filter(row -> row % KEYS == candidate % KEYS
                                && current.get(row % KEYS).contains(row / KEYS))
                        .limit(1))
                .filter(scanned::contains)
                .distinct()
                .sorted(Comparator.comparing(order::indexOf))
                .toList();
        assertThat(result.rows())
                .extracting(row -> row.term().get(0).text() + " " + row.listed().key())
                .isEqualTo(expected.stream()
                        .limit(limit)
                        .map(row -> row / KEYS + " " + key(row))
                        .toList());
        assertThat(result.next())
                .isEqualTo(expected.size() > limit ? range.before(entry(match, expected.get(limit))) : scannedTo);
    }

    /** A value of half the bytes of a page. */
    private static LiveView largeView() {
        String json = "{\"n\":1}" + " ".repeat(RowPage.MAX_BYTES / 2);
        Sibling half =
                new Sibling(new Dot(1, 1), 1, Content.value(ValueBytes.of(json), "text/plain", 1), null, List.of());
        return new LiveView(List.of(half), CausalContext.EMPTY);
    }

    @Test
    void largeValuesFillAPageBeforeItsLimit() {
        Match match = new Match(INDEX, List.of(), Match.Range.ANY, false);
        RowPage page = new RowPage(new FindRequest(match, null, 1_000, true, null, 1_000, "find", ""));

        page.add(key(0), largeView(), match.upperBound());
        page.add(key(1), largeView(), match.upperBound());
        page.advanceTo(entry(match, 11));
        assertThat(page.isFull()).isFalse();
        page.advanceTo(entry(match, 12));
        assertThat(page.isFull()).isTrue();
    }

    /** Overflow keys are read first and in any order, and they are the largest. */
    @Test
    void leavesTheRowsBeyondItsBytesToTheNextPage() {
        Match match = new Match(INDEX, List.of(), Match.Range.ANY, false);
        RowPage page = new RowPage(new FindRequest(match, null, 1_000, true, null, 1_000, "find", ""));

        for (int n : List.of(4, 3, 0, 2, 1, 5)) {
            page.add(key(n), largeView(), match.upperBound());
        }
        page.advanceTo(match.upperBound());
        FindResult.Page result = page.finish(Epoch.NONE);

        assertThat(result.rows()).extracting(row -> row.listed().key()).containsExactly(key(0), key(1));
        assertThat(result.next()).isEqualTo(entry(match, 12));
    }
}
